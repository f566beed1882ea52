/** Clients of all kinds, which continue during all faults until they are told to end. */
import type { RecordedRead } from '../../testing/history/record.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { SeededRandom } from '../cluster/seeded-random.ts';
import { Consumer } from './consumer.ts';
import type { Recorder, WatchFilter } from './recorder.ts';
import { Session } from './session.ts';

export const SHARED = 'nemesis/shared';
export const OWN = 'nemesis/own';
const SHARED_KEYS = ['s0', 's1', 's2', 's3', 's4'];
const MODES: readonly RecordedRead['mode'][] = ['eventual', 'read-your-writes', 'linearizable', 'linearizable'];
/** Longest pause of a client. The long one leaves the processors to nodes that recover. */
const PAUSE_MS_MAX = { faults: 60, healing: 600 };
/** What the consumers watch. Each kind starts with one consumer on each node, and equal ones share their events there. */
const FILTERS: readonly (WatchFilter | undefined)[] = [
  undefined,
  { namespace: SHARED, prefix: '', values: true },
  { namespace: SHARED, prefix: '', values: true },
  { namespace: SHARED, prefix: 's1', values: false },
  { namespace: OWN, prefix: '', values: true },
  { namespace: 'nemesis/idle', prefix: '', values: true },
];
const NODES = 3;

type Script = (session: Session) => Promise<void>;

/** Puts, deletes, and compares and swaps keys to which all clients write. */
const contend: Script = async (session) => {
  const key = session.seeded.pick(SHARED_KEYS);
  const known = session.known(SHARED, key);
  const turn = session.seeded.below(10);
  // Two of three clients repeat a write whose result is unknown. The others leave it unknown.
  const repeat = session.seeded.below(3) > 0;
  const base = { namespace: SHARED, key };
  if (turn < 3) await session.write({ ...base, value: session.freshValue() }, repeat);
  else if (turn < 7 && typeof known === 'string') await session.write({ ...base, value: session.freshValue(), ifMatch: known }, repeat);
  else if (turn < 7) await session.write({ ...base, value: session.freshValue(), ifNoneMatch: known === null }, repeat);
  else if (turn < 8) await session.write({ ...base, value: null }, repeat);
  else await session.read(SHARED, key, 'linearizable', false);
};

/** Writes only its own key, repeats each write until it is acknowledged, and reads the key from any node. */
const writeOwnKey: Script = async (session) => {
  await session.write({ namespace: OWN, key: session.name, value: session.freshValue() }, true);
  await session.read(OWN, session.name, 'read-your-writes', true);
};

/** Writes several keys in one command. Other clients write the same keys. */
const writeBatch: Script = async (session) => {
  const first = session.seeded.below(SHARED_KEYS.length);
  const keys = [0, 1, 2].map((step) => SHARED_KEYS[(first + step) % SHARED_KEYS.length] as string);
  const [conditionKey = ''] = keys;
  const known = session.known(SHARED, conditionKey);
  const ifMatch: Record<string, string> = typeof known === 'string' && session.seeded.below(2) === 0 ? { [conditionKey]: known } : {};
  await session.batch(SHARED, keys, ifMatch, session.seeded.below(2) === 0);
  await session.read(SHARED, conditionKey, 'read-your-writes', true);
};

/** Reads in every mode, from every node, with and without a token, and sometimes with the token of another client. */
function readAnywhere(recorder: Recorder): Script {
  return async (session) => {
    if (session.seeded.below(3) === 0) session.adoptToken(recorder.sharedToken);
    const mode = session.seeded.pick(MODES);
    await session.read(SHARED, session.seeded.pick(SHARED_KEYS), mode, session.seeded.below(2) === 0);
  };
}

/** Sends the same request to several nodes at once, with one idempotency key, like a client that repeats requests carelessly. */
const writeToAll: Script = async (session) => {
  await session.writeToAll(OWN, session.name);
  await session.read(OWN, session.name, 'linearizable', session.seeded.below(2) === 0);
};

export class Workload {
  readonly recorder: Recorder;
  readonly #sessions: readonly Promise<void>[];
  readonly #consumers: readonly Consumer[];
  #isRunning = true;
  #pauseMsMax = PAUSE_MS_MAX.faults;

  private constructor(cluster: RealCluster, recorder: Recorder, seed: number, since: string) {
    this.recorder = recorder;
    const scripts: readonly (readonly [string, Script, number])[] = [
      ['contend', contend, 3],
      ['insist', writeOwnKey, 2],
      ['bundle', writeBatch, 1],
      ['look', readAnywhere(recorder), 3],
      ['stutter', writeToAll, 1],
    ];
    this.#sessions = scripts.flatMap(([name, script, count], kind) =>
      Array.from({ length: count }, async (_, at) => {
        const options = { name: `${name}${at}`, cluster, recorder, isRunning: () => this.#isRunning };
        const session = new Session({ ...options, seeded: new SeededRandom(seed * 1_000 + kind * 10 + at) });
        while (this.#isRunning) {
          await script(session);
          await session.pause(session.seeded.below(this.#pauseMsMax));
        }
      }),
    );
    this.#consumers = Array.from({ length: FILTERS.length * NODES }, (_, at) => {
      return Consumer.start({
        name: `consumer${at}`,
        cluster,
        recorder,
        seeded: new SeededRandom(seed * 1_000 + 900 + at),
        since,
        first: at,
        filter: FILTERS[Math.floor(at / NODES)],
      });
    });
  }

  /** @param since token after which the consumers start. It comes from an earlier write */
  static start(cluster: RealCluster, recorder: Recorder, seed: number, since: string): Workload {
    return new Workload(cluster, recorder, seed, since);
  }

  /** Makes the clients pause longer, once no more faults begin. */
  slowDown(): void {
    this.#pauseMsMax = PAUSE_MS_MAX.healing;
  }

  /** Lets every client finish its current operation. */
  async end(): Promise<void> {
    this.#isRunning = false;
    await Promise.all(this.#sessions);
  }

  /** Ends each consumer when it has seen this version. @returns errors of the consumers that have never seen it */
  async endConsumers(version: string): Promise<readonly string[]> {
    const ends = await Promise.allSettled(this.#consumers.map(async (consumer) => consumer.end(version)));
    return ends.flatMap((end) => (end.status === 'rejected' ? [String(end.reason)] : []));
  }

  /** Ends consumers that are still waiting. */
  abandon(): void {
    this.#isRunning = false;
    for (const consumer of this.#consumers) consumer.abandon();
  }
}
