/** The activities that repeat throughout a soak, also during its outages. Each checks its own results. */
import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { must } from '../../lib/kernel/assert.ts';
import { Load } from '../cluster/load.ts';
import type { Applications } from './applications.ts';
import { CONSUMER, COUNTER, PLAIN, RELEASE_KEYS, SOURCE, STAGES } from './layout.ts';
import { MOVES_PER_CYCLE, type Production } from './production.ts';

/** Prints a line. With `ok`, it is the result of a check. */
export type Report = (text: string, ok?: boolean) => void;

/** Every so many rollouts, the value is bad. */
const BAD_EVERY = 3;
const WRITERS = 2;
const WRITER_PAUSE_MS = 700;
/** The default of `history-keep`. */
const REVISIONS_KEPT = 100;
/** Large values make a run write many times what a node may keep. */
const BULK_BYTES = 256 * 1024;
/** Enough to fill the log's tail and caches, whose limits are 64 MiB. */
const WARM_UP_BYTES = 96 * 2 ** 20;

export class Workload {
  readonly #production: Production;
  readonly #applications: Applications;
  readonly #report: Report;
  readonly #ended = new AbortController();
  readonly #runs: Promise<void>[] = [];
  readonly #reportedViolations = new Set<string>();
  #load: Load | null = null;

  constructor(production: Production, applications: Applications, report: Report) {
    this.#production = production;
    this.#applications = applications;
    this.#report = report;
  }

  async warmUp(): Promise<void> {
    for (let bytes = 0; bytes < WARM_UP_BYTES; bytes += BULK_BYTES) await this.#writeBulk();
  }

  begin(): void {
    this.#load = Load.begin(this.#production.cluster, WRITERS);
    this.#load.pauseMs = WRITER_PAUSE_MS;
    this.#repeat('reads of the agents', 500, async () => this.#reportViolations());
    this.#repeat(`writes of ${BULK_BYTES / 1024} KiB`, 1_000, async () => this.#writeBulk());
    this.#repeat('changes for all subscribers', 10_000, async (round) => this.#count(round + 1));
    this.#repeat('rollouts', 10_000, async (round) => this.#rollOut(round), BAD_EVERY * RELEASE_KEYS.length);
    if (this.#production.hasGroups) this.#repeat('moves', 45_000, async (round) => this.#production.move(round), MOVES_PER_CYCLE);
  }

  /** Lets each activity finish its round, and checks what the nodes have stored. */
  async end(): Promise<void> {
    const load = must(this.#load, 'the workload has begun');
    this.#ended.abort();
    await Promise.all([load.end(), ...this.#runs]);
    await this.#reportViolations();
    // A restarted node has only the keys of the file, and nothing in its caches.
    const node = load.cluster.node('n1');
    await node.terminate();
    node.start();
    await load.cluster.ready();
    const wrong = await wrongHistories(load);
    this.#report(`${load.acknowledged} writes acknowledged, ${wrong} histories differ from them`, load.acknowledged > 0 && wrong === 0);
  }

  /** Reads with a token that have succeeded at the nodes. */
  get tokenReads(): number {
    return this.#load?.readBack ?? 0;
  }

  async #reportViolations(): Promise<void> {
    for (const text of [...(this.#load?.violations ?? []), ...(await this.#applications.survey()).violations]) {
      if (!this.#reportedViolations.has(text)) this.#report(text, false);
      this.#reportedViolations.add(text);
    }
  }

  /** @param roundsMin the number of rounds after which every variant has run */
  #repeat(name: string, pauseMs: number, step: (round: number) => Promise<unknown>, roundsMin = 1): void {
    const { signal } = this.#ended;
    const run = async (): Promise<void> => {
      let round = 0;
      for (; !signal.aborted || round < roundsMin; round++) {
        await step(round).catch((error: unknown) => this.#report(`${name}: ${String(error)}`, false));
        await pause(pauseMs, undefined, { signal }).catch(() => undefined);
      }
      this.#report(`${round} ${name}`);
    };
    this.#runs.push(run());
  }

  async #writeBulk(): Promise<void> {
    await this.#production.admin.config.put('bulk', 'value', { value: randomBytes(0.75 * BULK_BYTES).toString('base64') });
  }

  async #count(counter: number): Promise<void> {
    for (const [written, namespace] of [
      [SOURCE, CONSUMER],
      [PLAIN, PLAIN],
    ] as const) {
      const { meta } = await this.#production.admin.config.put(written, COUNTER, { value: String(counter) });
      await this.#applications.readAt({ namespace, counter, token: must(meta.token, 'a write has a token') });
    }
    await this.#production.until(`all have ${counter}`, async () => (await this.#applications.survey()).lowestCounter === counter);
  }

  /** A bad value has to be rejected. No outage or move may stop a good one. */
  async #rollOut(round: number): Promise<void> {
    const production = this.#production;
    const { changeRequests, config } = production.admin;
    const [namespace, key] = must(RELEASE_KEYS[round % RELEASE_KEYS.length], 'there are release keys');
    const isBad = (round + 1) % BAD_EVERY === 0;
    const value = `${isBad ? 'bad' : 'good'}-${round}`;
    // A rollout covers only the instances that are connected.
    await production.until('all are connected', async () => (await this.#applications.survey()).stale === 0);
    const { data: request } = await changeRequests.create(namespace, { title: value, operations: [{ op: 'put', key, value }] });
    await changeRequests.publish(request, { iteration: 1, rollout: { stages: [...STAGES], bake: '5s' } });
    const { id, state, cause, status } = await production.until(`the rollout of ${value} ends`, async () => {
      await this.#applications.survey();
      const { data } = await changeRequests.rollout(request, { consistency: 'linearizable' });
      if (data.state === 'running') throw new Error(data.status);
      return data;
    });
    if (state === 'paused') await changeRequests.controlRollout(request, { id, action: 'rollback' });
    if (isBad ? cause !== 'rejected' : state !== 'published') throw new Error(`${value} in ${namespace}: ${status}`);
    const published = await Promise.all(RELEASE_KEYS.map(async ([its, name]) => (await config.get(its, name)).data.value));
    if (published.includes(value) === isBad) throw new Error(`${value} is ${state}, but the values are ${published.join()}`);
    await production.until(`all run ${published.join()}`, async () => {
      const { releases } = await this.#applications.survey();
      if (!isDeepStrictEqual(new Set(releases), new Set(published))) throw new Error(releases.join());
      return true;
    });
  }
}

/** Counts the keys, on each node, whose retained history is not the newest acknowledged writes under their revisions. */
async function wrongHistories(load: Load): Promise<number> {
  let wrong = 0;
  for (const { namespace, key, written } of load.entries())
    for (const node of load.cluster.nodes) {
      const headers = { 'x-confman-min-version': written.at(-1)?.token ?? '', 'x-confman-max-wait': '20s' };
      const { items } = await load.cluster.history(node, namespace, key, headers);
      const found = items.map(({ value, version, revision }) => [value, version, revision]).toReversed();
      const expected = written.map(({ value, version }, at) => [value, version, at + 1]);
      if (!isDeepStrictEqual(found, expected.slice(-Math.max(found.length, REVISIONS_KEPT)))) wrong += 1;
    }
  return wrong;
}
