/**
 * Runs random operations on three nodes with two groups, and compares every reader at the last node with the reference model. During an
 * operation one group lags there, or the operation happens in the middle of a read. The same seed makes the same choices.
 */
import { isDeepStrictEqual } from 'node:util';
import { onTestFinished } from 'vitest';
import { SeededRandom } from '../../../../../e2e/cluster/seeded-random.ts';
import { until } from '../../../../../testing/harness/until.ts';
import { valuesOf } from '../../../../features/inheritance/testing/acceptance.ts';
import type { ShardsFixture } from '../../../../features/shards/testing/shards-fixture.ts';
import { TestWorkspace } from '../../../testing/test-io.ts';
import { startAgent } from '../../applications/agent/testing/test-agent.ts';
import { OPERATIONS, type Operation, UNDO_OPERATIONS, type World, savePolicy } from './operations.ts';
import { type Reader, allKeys, clientAt, newReaders, resolvedAt } from './readers.ts';
import { KEYS, NAMESPACES, PROD, Reference, SECRET, STAGING, type Values } from './reference.ts';

const GROUPS = ['default', 'g'];
const ALL = { prefix: '', values: true, after: null, asOf: null, rowsMax: 100, bytesMax: 1024 * 1024 } as const;

/** What each reader has got. */
type Observations = [reader: string, values: Values | null][];

class Run {
  readonly violations: string[] = [];
  readonly #fixture: ShardsFixture;
  readonly #workspace = new TestWorkspace();
  readonly #world: World;
  readonly #groups = new Map<string, string>();
  readonly #readers: Readonly<Record<string, Reader>>;
  readonly #followers: Record<string, Reader> = {};
  /** The states of the leader since the step began. */
  #states: Reference[] = [];
  #observations: Observations = [];
  #step = 'start';
  #wasRestricted = false;

  constructor(fixture: ShardsFixture, seed: number) {
    const { urls, apis } = fixture;
    const env = { CONFMAN_ENDPOINT: urls[0] ?? '', CONFMAN_KEY: apis.adminKey };
    this.#fixture = fixture;
    this.#readers = newReaders(this.#workspace, urls[2] ?? '', apis.adminKey);
    this.#world = {
      random: new SeededRandom(seed),
      client: clientAt(urls[0] ?? '', apis.adminKey),
      cwd: this.#workspace.cwd,
      cli: async (...words) => this.#workspace.run(words, { env }),
      model: new Reference(),
      writes: [],
      stored: () => this.#stored(),
      check: (what, actual, expected) => void (isDeepStrictEqual(actual, expected) || this.#recordViolation(what, actual, expected)),
    };
    onTestFinished(() => this.#workspace.remove());
  }

  async start(): Promise<void> {
    const { random, client, model, cwd } = this.#world;
    const { apis, urls } = this.#fixture;
    await this.#fixture.group('g');
    for (const namespace of NAMESPACES) {
      this.#groups.set(namespace, random.pick(GROUPS));
      if (this.#groups.get(namespace) === 'g') await this.#fixture.routed(namespace, 'g');
      await client.namespaces.put(namespace, {});
      for (const key of KEYS.filter(() => random.below(2) === 0)) {
        model.set(namespace, key, `v${random.below(100)}`);
        await client.config.put(namespace, key, { value: model.entries.get(`${namespace} ${key}`) ?? '' });
      }
    }
    for (const namespace of NAMESPACES) await savePolicy(client, model, namespace);
    for (const group of GROUPS) apis.cluster.engine('n1').onApplied(group, () => this.#states.push(this.#stored()));

    const view = await clientAt(urls[2] ?? '', apis.adminKey).subscribe(PROD, { restricted: 'omit' });
    view.onChange(() => this.#observations.push(['a running view', allKeys(valuesOf(view.snapshot()))]));
    const env = { CONFMAN_ENDPOINT: urls[2] ?? '', CONFMAN_KEY: apis.adminKey };
    const agent = await startAgent(cwd, env, ['-n', PROD, '--skip-restricted', '--no-state']);
    const readAgent = resolvedAt(agent.url, apis.adminKey);
    this.#followers['the agent'] = async (requirement) => {
      const values = await readAgent(requirement);
      // New links wait for a permit, which delays no read with a token. The next step reads without one.
      if (requirement.token !== undefined)
        await until('the agent has switched', async () => isDeepStrictEqual(await readAgent({}), await readAgent(requirement)));
      return values;
    };
    this.#followers['a running view'] = async ({ token }) => {
      if (token !== undefined) await view.atLeast(token, { timeoutMs: 30_000 });
      return allKeys(valuesOf(view.snapshot()));
    };
    onTestFinished(async () => {
      view.close();
      await agent.stop();
    });
  }

  async step(number: number, operations: readonly Operation[]): Promise<void> {
    const { random, model, check } = this.#world;
    const before = model.copy();
    [this.#states, this.#observations] = [[before], []];
    const [name, operate] = random.pick(operations)(this.#world);
    const disturbance = random.pick([...GROUPS, 'race']);
    this.#step = `step ${number} (${name}; ${disturbance})`;
    this.#wasRestricted ||= model.restrictedIn !== null;
    await (disturbance === 'race' ? this.#race(operate) : this.#lag(disturbance, operate));

    const stored = this.#stored();
    check('the stored entries', stored.entries, model.entries);
    // Later steps can find further violations.
    model.entries = stored.entries;
    if (/^(?:apply|undo)/.test(name)) this.#checkOrder(before);
    const during = this.#observations;
    const settled = await this.#readAll({ token: await this.#token() }, number % 4 === 0);
    for (const [reader, values] of during) this.#compare(`rule 1: ${reader}`, values ?? {}, [...this.#states, model]);
    for (const [reader, values] of settled) this.#compare(reader, values ?? { failed: 'to read' }, [model]);
  }

  /** Reads while a group of the lagging node has none of the operation. */
  async #lag(group: string, operate: () => Promise<unknown>): Promise<void> {
    const lagging = this.#fixture.apis.cluster.engine('n3');
    lagging.pauseApply(true, group);
    await operate();
    this.#observations.push(...(await this.#readAll({ maxWaitMs: 20 }, false)));
    lagging.pauseApply(false, group);
  }

  /** Carries out the whole operation after one of the first lists of a reader. */
  async #race(operate: () => Promise<unknown>): Promise<void> {
    const { random } = this.#world;
    const lagging = this.#fixture.apis.cluster.engine('n3');
    const [[name, reader], scan] = [random.pick(Object.entries(this.#readers)), lagging.scan.bind(lagging)];
    let lists = 1 + random.below(2);
    // A write clears the lists in the read cache.
    for (const namespace of NAMESPACES) await this.#world.client.namespaces.put(namespace, {});
    let operated: Promise<unknown> | undefined;
    lagging.scan = async (group, query) => {
      const result = await scan(group, query);
      if (query.type === 'entries' && --lists === 0) await (operated = operate());
      return result;
    };
    const values = await reader({});
    lagging.scan = scan;
    await (operated ?? operate());
    this.#observations.push([name, values]);
  }

  async #readAll(requirement: Parameters<Reader>[0], withRun: boolean): Promise<Observations> {
    const readers = Object.entries({ ...this.#readers, ...this.#followers }).filter(([name]) => withRun || name !== 'run');
    return Promise.all(readers.map(async ([name, reader]) => [name, await reader(requirement)]));
  }

  /** Each key has to have the value that it has in one of the states. */
  #compare(reader: string, values: Values, states: readonly Reference[]): void {
    for (const [key, value] of Object.entries(values)) {
      // A reader learns of a restriction, and of its end, only with the next write.
      const isLenient = key === SECRET && this.#wasRestricted && (states.length > 1 || Object.hasOwn(this.#followers, reader));
      const allowed = isLenient ? [undefined, ...states.map((one) => one.resolved()[key])] : states.map((one) => one.visible()[key]);
      if (!allowed.includes(value)) this.#recordViolation(`${reader} has ${key}`, value, allowed);
    }
  }

  /** At no point of an `apply` or an undo may a key that stays be absent, or have a third value. */
  #checkOrder(before: Reference): void {
    for (const consumer of [PROD, STAGING]) {
      for (const key of KEYS) {
        const ends = [before, this.#world.model].map((one) => one.resolved(consumer)[key]);
        const between = this.#states.map((one) => one.resolved(consumer)[key]).filter((value) => !ends.includes(value));
        if (!ends.includes(undefined) && between.length > 0)
          this.#recordViolation(`rule 1: during apply, ${consumer} has ${key}`, between, ends);
      }
    }
  }

  #stored(): Reference {
    const leader = this.#fixture.apis.cluster.engine('n1');
    const state = Object.assign(this.#world.model.copy(), { entries: new Map<string, string>() });
    for (const [namespace, group] of this.#groups)
      for (const { key, value } of leader.read(group, { type: 'entries', namespace, ...ALL }).data.rows) state.set(namespace, key, value);
    return state;
  }

  /** A token of everything that has been written. */
  async #token(): Promise<string> {
    return (await this.#world.client.namespaces.list({ consistency: 'linearizable' }).page()).meta.token ?? '';
  }

  #recordViolation(what: string, actual: unknown, expected: unknown): void {
    const [actualText, expectedText] = [actual, expected].map((one) => JSON.stringify(one instanceof Map ? [...one] : (one ?? null)));
    this.violations.push(`${what}: ${actualText} instead of ${expectedText}, in ${this.#step}`);
  }
}

/** @returns the violations that were found */
export async function runModel(fixture: ShardsFixture, seed: number, steps: number): Promise<readonly string[]> {
  const run = new Run(fixture, seed);
  await run.start();
  for (let number = 1; number <= steps; number++) await run.step(number, OPERATIONS);
  for (let number = 1; number <= steps / 2; number++) await run.step(steps + number, UNDO_OPERATIONS);
  return run.violations;
}
