/** Drives real instances through seeded restarts, failures, fallbacks and rollouts, and compares the pages with what they run. */
import { expect, onTestFinished, vi } from 'vitest';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import type { Snapshot } from '../../lib/client/view/state.ts';
import type { View } from '../../lib/client/view/view.ts';
import type { PermitRequest } from '../../lib/contract/schemas/restarts.ts';
import { Subscribers } from '../../server/services/streams/subscribers.ts';
import { modelSeeds } from '../../testing/harness/seeds.ts';
import { Random } from '../../testing/sim/random.ts';
import { paths } from '../shell/paths.ts';
import { program } from '../testing/actors.ts';
import { type Backend, send } from '../testing/backend.ts';
import { consoleTest } from '../testing/console-test.ts';
import { THREE_NODES } from '../testing/faults.ts';
import { all, click, eventually, expectText, main, the } from '../testing/page.ts';
import { first } from '../testing/steps.ts';

const test = consoleTest({ ...THREE_NODES, runsJobs: true });

const BAD = 'bad';

/** What an instance does with a bad value: refuses it and falls back, refuses it, or takes it and fails its own check. */
const KINDS = { 'web-1': 'falls back', 'web-2': 'refuses', 'web-3': 'takes' } as const;

interface Instance {
  readonly name: keyof typeof KINDS;
  view: View | null;
  state: 'running' | 'stopped' | 'crashed';
  /** What its program really has. */
  snapshot: Snapshot | null;
}

class Fleet {
  readonly instances = Object.keys(KINDS).map((name): Instance => ({
    name: name as Instance['name'],
    view: null,
    state: 'stopped',
    snapshot: null,
  }));
  value = '';
  /** The latest request, and the state of its rollout while that is under way. */
  request: RequestName | null = null;
  rollout: 'running' | 'paused' | null = null;
  readonly #api: Backend;
  readonly #namespace: string;
  #writes = 0;
  /** Instances whose latest start the cluster knows. */
  readonly #started = new Set<Instance>();

  constructor(api: Backend, namespace: string) {
    [this.#api, this.#namespace] = [api, namespace];
    onTestFinished(() => this.instances.forEach(({ view }) => view?.close()));
  }

  get running(): readonly Instance[] {
    return this.instances.filter(({ state }) => state === 'running');
  }

  async write(value = `good ${++this.#writes}`): Promise<void> {
    this.value = value;
    await this.#api.client.config.put(this.#namespace, 'mode', { value });
    for (const instance of this.running) {
      const { name, view, snapshot: before } = instance;
      const expected = value === BAD && KINDS[name] !== 'takes' ? valueOf(before) : value;
      await expect.poll(() => valueOf(instance.snapshot)).toBe(expected);
      if (KINDS[name] === 'takes') view?.setFailing(value === BAD ? { source: 'health-function' } : null);
    }
  }

  async startAll(): Promise<void> {
    for (const instance of this.instances.filter(({ state }) => state !== 'running')) {
      const kind = KINDS[instance.name];
      const apply = (snapshot: Snapshot): void => {
        if (valueOf(snapshot) === BAD && kind !== 'takes') throw new Error('unusable');
        instance.snapshot = snapshot;
      };
      const options = { service: 'web', apply, fallback: kind === 'falls back', onError: () => undefined };
      this.#started.delete(instance);
      instance.view = await program(instance.name, this.#networkOf(instance)).subscribe(this.#namespace, options);
      instance.state = 'running';
    }
    // A start that is reported after the exit of a peer counts as its replacement.
    await expect.poll(() => this.#started.size).toBe(this.instances.length);
  }

  /** Notes the report of a start, and delivers that of an exit even if the instance has stopped waiting for it. */
  #networkOf(instance: Instance): typeof send {
    return async (address, init = {}) => {
      const { status } = address.endsWith('/permits') ? (JSON.parse(init.body as string) as PermitRequest) : {};
      const response = await send(address, status === 'stopped' ? { ...init, signal: null } : init);
      if (status === 'proven') this.#started.add(instance);
      return response;
    };
  }

  async end(instance: Instance, state: 'stopped' | 'crashed'): Promise<void> {
    const failed = state === 'crashed';
    await instance.view?.leave({ failed });
    instance.view?.close({ failed });
    instance.state = state;
  }

  async startRollout(): Promise<void> {
    const { changeRequests } = this.#api.client;
    const operations = [{ op: 'put', key: 'mode', value: 'confidential' } as const];
    this.request = (await changeRequests.create(this.#namespace, { title: 'Try', operations })).data;
    await changeRequests.publish(this.request, { iteration: 1, whenApproved: true, rollout: { bake: 'manual' } });
    await expect.poll(() => this.running.filter(({ snapshot }) => snapshot?.rollout !== undefined)).toHaveLength(1);
    this.rollout = 'running';
  }

  async control(action: 'pause' | 'rollback' | 'publish'): Promise<void> {
    const { changeRequests } = this.#api.client;
    const { id } = (await changeRequests.get(this.request!)).data.rollout!;
    await changeRequests.controlRollout(this.request!, { id, action });
    this.rollout = action === 'pause' ? 'paused' : null;
    if (action === 'publish') this.value = 'confidential';
    const isBack = ({ snapshot }: Instance): boolean => snapshot?.rollout === undefined && valueOf(snapshot) === this.value;
    if (action !== 'pause') await expect.poll(() => this.running.every(isBack)).toBe(true);
  }

  /** The label of an instance's status, and what it has in use. */
  truthOf({ name, state, snapshot }: Instance): readonly [status: string, inUse: string] {
    const revision = `revision ${(snapshot?.rollout?.published ?? snapshot)?.entries.get('mode')?.revision}`;
    if (state === 'crashed') return ['exited', 'nothing'];
    if (state === 'stopped') return ['disconnected', `unknown, last ${revision}`];
    if (snapshot?.rollout !== undefined) return ['running a candidate', `${revision} with the changes of #${this.request?.number}`];
    return [this.value !== BAD ? 'up to date' : KINDS[name] === 'falls back' ? 'on last known good values' : 'failing', revision];
  }
}

function valueOf(snapshot: Snapshot | null): string | undefined {
  return snapshot?.entries.get('mode')?.value;
}

for (const seed of modelSeeds(1, 4))
  test(`the pages say what the instances really run: seed ${seed}`, async ({ as, api, namespace }) => {
    const prod = `${namespace}/prod`;
    const [random, fleet] = [new Random(seed), new Fleet(api, prod)];
    const keyOf = async (role: 'viewer' | 'editor'): Promise<{ key: string }> => ({
      key: (await api.client.keys.create({ name: `${role}-${seed}`, role, scope: [namespace] })).data.secret!,
    });
    const [viewer, editor] = [await keyOf('viewer'), await keyOf('editor')];

    async function comparePages(): Promise<void> {
      const truths = fleet.instances.map((one) => [one.name, ...fleet.truthOf(one)] as const);
      const count = (...labels: readonly string[]): number => truths.filter(([, status]) => labels.includes(status)).length;
      const expectCounts = async (): Promise<void> =>
        eventually(() => {
          const [counts = '', rollout] = first('[data-testid=readers]')()
            .textContent.replaceAll(/ \(.*?\)/g, '')
            .split('; ');
          expect(new Set(counts.split(', '))).toEqual(new Set(truths.map(([, status]) => `${count(status)} ${status}`)));
          expect(rollout).toBe(fleet.rollout === null ? undefined : `the rollout of #${fleet.request?.number} is ${fleet.rollout}`);
        });

      const tab = await as(viewer, paths.clients(prod, 'mode'));
      const rows = (): unknown[][] =>
        all('row', undefined, the('table', 'Clients'))
          .slice(1)
          .map((row) => [...row.children].slice(0, 3).map(({ textContent }) => textContent))
          .toSorted(([a = ''], [b = '']) => a.localeCompare(b));
      const expectedRows = truths.map(([name, status, inUse]): unknown[] => [
        name,
        expect.stringMatching(`^${status.replace(' a ', ' the ')}`),
        inUse,
      ]);
      await eventually(() => expect(rows()).toEqual(expectedRows));
      await expectCounts();
      if (fleet.rollout !== null) expect(main()).not.toHaveTextContent('confidential');

      await tab.visit(paths.home);
      const [failing, stopped] = [count('exited', 'failing', 'on last known good values'), count('disconnected')];
      const share = (some: number): string => (some === 3 ? '3' : `${some} of 3`);
      const health = failing > 0 ? `${share(failing)} failing` : stopped > 0 ? `${share(stopped)} disconnected` : '3 healthy';
      const label = fleet.rollout === null ? '' : { running: 'Rolling out', paused: 'Rollout paused' }[fleet.rollout];
      await expectText(
        first(`a[href="${paths.namespace(prod)}"]`, the('list', 'Services')),
        new RegExp(`^prod${health}${label}(?:\\d stops?)?$`),
      );
      if (failing > 0) await expectText(the('list', 'Needs attention'), `${prod}${failing} failing instance`);

      // A request shows its clients once it is published, or if some need attention.
      if (fleet.request === null || (failing === 0 && fleet.value !== 'confidential')) return;
      await as(editor, paths.request(fleet.request));
      await expectCounts();
    }

    const step = async (action: Promise<void>): Promise<void> => action.then(comparePages);
    const rollOut = async (): Promise<void> => {
      await step(fleet.startRollout());
      await step(fleet.control('pause'));
      await step(fleet.control(random.pick(['rollback', 'publish'])));
      // Otherwise a failure would be blamed on the rollout's values, and hold the others back.
      await step(fleet.write());
    };
    const writeBadValue = async (): Promise<void> => {
      await step(fleet.write(BAD));
      await step(fleet.write());
    };
    const restart = async (): Promise<void> => {
      await fleet.end(random.pick(fleet.running), 'stopped');
      await step(fleet.write());
      await step(fleet.end(random.pick(fleet.running), 'crashed'));
      await step(fleet.startAll());
    };
    await fleet.write();
    await step(fleet.startAll());
    for (const episode of random.shuffle([rollOut, writeBadValue, restart])) await episode();
  });

test('crashed instances stay listed for as long as the home page counts them', async ({ as, api, namespace }) => {
  const fleet = new Fleet(api, namespace);
  await fleet.write();
  await fleet.startAll();
  for (const instance of fleet.instances) await fleet.end(instance, 'crashed');
  await expect.poll(async () => (await api.client.readers.list(namespace)).data.statuses).toEqual({ exited: 3 });
  // The nodes forget a client 30 s after its stream has ended.
  const forgetting = vi.spyOn(Subscribers.prototype, 'followersOf').mockReturnValue([]);
  onTestFinished(() => forgetting.mockRestore());
  await as('viewer', paths.home);
  await click(the('link', new RegExp(`^${namespace} ?3 failing instances`), the('list', 'Needs attention')));
  await expectText(the('table', 'Clients'), /(?:web-\dexited: the program failednothing){3}$/);
});
