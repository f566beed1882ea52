/** What a script can do and see in a simulated fleet: it acts as an operator and as a supervisor, while the guarantees are checked. */
import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import { OVERLOAD_LINGER_MS } from '../../../lib/contract/cluster-health.ts';
import type { Condition } from '../../../lib/contract/restarts.ts';
import type { ChangeRequest } from '../../../lib/contract/schemas/change-requests.ts';
import type { Rollout } from '../../../lib/contract/schemas/rollouts.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { clients } from '../../../server/cli/commands/rollouts/restarts.ts';
import { control, start } from '../../../server/cli/commands/rollouts/rollouts.ts';
import { status } from '../../../server/cli/commands/rollouts/status.ts';
import type { Run } from '../../../server/cli/declaration.ts';
import { exitCodeOf, explain } from '../../../server/cli/exit.ts';
import { ENDPOINTS } from './cluster.ts';
import type { Deployment } from './deployment.ts';
import type { Fleet, Guarantees } from './guarantees.ts';
import { commandOf } from './instance.ts';
import type { Pod } from './program.ts';
import { put } from '../../../server/cli/commands/entries/put.ts';
import { type Disturbance, FIRST_VALUE, type Harm, KEYS } from './scenario.ts';
import { kernel } from './system/kernel.ts';
import { containers, healthUrls } from './system/modules.ts';

const COMMANDS = {
  put,
  start,
  status,
  clients,
  rollback: control('rollback'),
  resume: control('resume'),
  advance: control('advance'),
};
const POLL_MS = 250;
/** Pause of a client after many failed attempts. */
const BACKOFF_MS = 25_000;
const DEADLINE_MS = 600_000;

type CliResult = Readonly<{ code: number; out: string; err: string }>;

/** By default, a change is to the first key of `shop`, and does no harm. */
interface Details {
  readonly namespace?: string;
  readonly key?: string;
  /** By default, it makes every pod of `web` return errors at once. */
  readonly harm?: Partial<Harm>;
}

export class Director {
  readonly client: ConfmanClient;
  readonly #fleet: Fleet;
  readonly #guarantees: Guarantees;
  #request = { namespace: 'shop', number: 0 };

  constructor(fleet: Fleet, guarantees: Guarantees, client: ConfmanClient) {
    this.#fleet = fleet;
    this.#guarantees = guarantees;
    this.client = client;
    const fetch = fleet.network.fetchOf({ process: kernel().world, cutUntilMs: 0 });
    const refuse = (): never => must<never>(undefined, 'an operator runs no program');
    containers.set(kernel().world, { fetch, check: refuse, reload: refuse, spawn: refuse, listen: refuse });
  }

  get nowMs(): number {
    return kernel().nowMs;
  }

  /** The first service. */
  get web(): Deployment {
    return must(this.#fleet.deployments[0], 'there is a service');
  }

  /** The pods of all services, including deleted ones. */
  get pods(): readonly Pod[] {
    return this.#fleet.deployments.flatMap(({ allPods }) => allPods);
  }

  /** For each pod, the values of `mode` that its program has got. */
  get starts(): readonly string[] {
    return this.pods.map(({ taken }) => taken.map(({ mode }) => mode).join(' '));
  }

  reachedBy(value: string): readonly Pod[] {
    return this.pods.filter(({ taken }) => taken.some((values) => Object.values(values).includes(value)));
  }

  /** From now on, programs fail when they start with the value. */
  harm(value: string, harm: Partial<Harm>): void {
    this.#guarantees.addHarm(value, { service: 'web', effect: 'errors', afterMs: 0, pod: null, ...harm });
  }

  /** Tells the checks that instances may switch without permits from now on. */
  liftLimit(): void {
    this.#guarantees.forcedMs = Infinity;
  }

  async write(value: string, details: Details = {}): Promise<void> {
    const { namespace, key } = this.#prepare(value, details);
    await this.client.config.put(namespace, key, { value });
  }

  /** Opens a change request, and runs `rollout start` with these options. */
  async start(value: string, details: Details = {}, options: Run['options'] = { detach: true }): Promise<CliResult> {
    const { namespace, key } = this.#prepare(value, details);
    const { data } = await this.client.changeRequests.create(namespace, { title: value, operations: [{ op: 'put', key, value }] });
    this.#request = { namespace, number: data.number };
    return this.cli('start', options);
  }

  /** Publishes a value of `mode` to all instances at once, and then requires rollouts. The scenario must not pace writes. */
  async breakWith(value: string, harm: Partial<Harm>): Promise<void> {
    const { plan } = this.#fleet.scenario;
    this.liftLimit();
    await this.write(value, { harm });
    await this.client.policies.put('shop', { rollout: { ...plan, stages: [...plan.stages], required: true } });
  }

  /** Returns `mode` to its first value, as `revert --when-approved` does. */
  async undo(): Promise<void> {
    const { changeRequests } = this.client;
    const operations = [{ op: 'put', key: 'mode', value: FIRST_VALUE, revertsTo: 1 } as const];
    const { data } = await changeRequests.create('shop', { title: 'Undo', operations });
    this.#request = { namespace: 'shop', number: data.number };
    await changeRequests.publish(data, { iteration: 1, rollout: {}, whenApproved: true });
  }

  /** Waits until the latest request is published, or its rollout is rolled back. */
  async outcome(): Promise<ChangeRequest> {
    return this.until(
      'the request ends',
      async () => {
        const { data } = await this.client.changeRequests.get(this.#request, { consistency: 'linearizable' });
        return (data.state !== 'open' || data.rollout?.state === 'rolled-back') && data;
      },
      2000,
    );
  }

  /** Sets the status with which the plan's `healthUrl` responds. */
  setHealthUrl(statusOf: () => number): void {
    healthUrls.set(kernel().world, statusOf);
  }

  /** Has a node fail, or take the lead. It does not wait. */
  disturb(disturbance: Exclude<Disturbance, { type: 'loss' }>): void {
    const { cluster, network } = this.#fleet;
    network.disturbed(disturbance.forMs);
    kernel().after(0, cluster.process, () => cluster.disturb(disturbance));
  }

  /** Runs a command in the namespace of the latest `start`. */
  async cli(command: keyof typeof COMMANDS, options: Run['options'] = {}, ...rest: string[]): Promise<CliResult> {
    const { namespace, number } = this.#request;
    const result = { code: 0, out: '', err: '' };
    const run = commandOf(options, ENDPOINTS, new AbortController().signal, (stream, text) => (result[stream] += text));
    const args = command === 'start' ? [namespace, String(number)] : [namespace, ...rest];
    if (options['immediate'] === true) this.liftLimit();
    await COMMANDS[command]({ ...run, flags: { ...run.flags, output: 'table' } }, args).catch((error: unknown) =>
      Object.assign(result, { code: exitCodeOf(error), err: result.err + explain(error) }),
    );
    for (const connection of run.connections) await connection.close();
    return result;
  }

  /** Waits until the rollout of the latest `start` matches, or is no longer running. */
  async rollout(matches: (rollout: Rollout) => boolean = () => false): Promise<Rollout> {
    return this.until('the rollout gets there', async () => {
      const { data } = await this.client.changeRequests.rollout(this.#request, { consistency: 'linearizable' });
      return (data.state !== 'running' || matches(data)) && data;
    });
  }

  async accepted(count: number): Promise<Rollout> {
    return this.rollout(({ counts }) => counts.accepted === count);
  }

  /** Starts a rollout, and waits until its canary has accepted. */
  async canaryOf(value: string, details?: Details): Promise<Pod> {
    await this.start(value, details);
    await this.accepted(1);
    return must(this.reachedBy(value)[0], 'an instance has the value');
  }

  async connected(count: number): Promise<void> {
    await this.until(
      `${count} are connected`,
      async () => (await this.client.changeRequests.previewRollout('shop')).data.instances === count,
    );
  }

  /** Waits until every pod has reported that a revision of `mode` works. */
  async confirmed(revision: number): Promise<void> {
    await this.until(`all have confirmed revision ${revision}`, async () => {
      const { readers } = (await this.client.readers.list('shop', { key: 'mode' })).data;
      return readers.filter((reader) => reader.revision === revision).length === this.pods.length;
    });
  }

  /** Waits until the status of `shop` lists so many instances with a condition. */
  async listed(condition: Condition, count: number): Promise<void> {
    const countOf = async (): Promise<number> => (await this.client.restarts.status({ namespace: 'shop' })).data.counts[condition];
    await this.until(`${count} are listed as ${condition}`, async () => (await countOf()) === count);
  }

  /** Waits until the programs of these pods serve with a value of `mode`. */
  async serve(value: string, pods = this.pods): Promise<void> {
    await this.until(`all serve ${value}`, () => {
      const programs = this.#fleet.deployments.flatMap((deployment) => deployment.programs);
      return pods.every((pod) => programs.some((one) => one.pod === pod && one.isServing && one.values?.['mode'] === value));
    });
  }

  /** Cuts a pod of the first service off from the cluster, and waits until that ends. */
  async disconnect(pod: Pod, forMs: number): Promise<void> {
    must(this.web.instanceOf(pod), 'the pod has a process').cutUntilMs = kernel().nowMs + forMs;
    this.#fleet.network.disturbed(forMs);
    await kernel().sleep(forMs + 1);
  }

  /** Has a node shed the connections of some pods, and waits until it no longer reports that. The checks excuse nothing for it. */
  async overload(node: string, shed: readonly Pod[], forMs: number): Promise<void> {
    const { overloaded } = this.#fleet.cluster.log;
    for (const pod of shed) must(this.web.instanceOf(pod), 'the pod has a process').cutUntilMs = kernel().nowMs + forMs + BACKOFF_MS;
    overloaded.add(node);
    await kernel().sleep(forMs + OVERLOAD_LINGER_MS);
    overloaded.delete(node);
  }

  /** Lets virtual time pass, to show that something does not happen. */
  async pass(ms: number): Promise<void> {
    await kernel().sleep(ms);
  }

  /** Leaves the cluster without a leader, and waits until it has one again. */
  async outage(forMs: number): Promise<void> {
    const { cluster, network } = this.#fleet;
    network.disturbed(forMs);
    kernel().after(0, cluster.process, () => cluster.elect('n2', forMs));
    await kernel().sleep(forMs + 1);
  }

  async until<T>(what: string, check: () => T | false | undefined | Promise<T | false>, pollMs = POLL_MS): Promise<T> {
    for (const endMs = kernel().nowMs + DEADLINE_MS; kernel().nowMs < endMs; await kernel().sleep(pollMs)) {
      const found = await check();
      if (found !== false && found !== undefined) return found;
    }
    throw new Error(`this does not happen: ${what}`);
  }

  #prepare(value: string, { namespace = 'shop', key = KEYS[namespace]?.[0] ?? '', harm }: Details): Record<'namespace' | 'key', string> {
    if (harm !== undefined) this.harm(value, harm);
    return { namespace, key };
  }
}
