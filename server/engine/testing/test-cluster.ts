/**
 * The logs that all replicas of a test cluster share. An entry is committed when it is proposed, and every replica applies it unless
 * applying is paused there.
 */
import { FIRST_KEY_ID } from '../../../lib/contract/names.ts';
import { hashSecret } from '../../auth/secret.ts';
import { type ClockValue, HybridClock } from '../../clock/hlc.ts';
import { SYSTEM_TIMERS, type Timers } from '../timers.ts';
import type { Entry } from '../../raft/types.ts';
import { encodeCommand } from '../../state/codec.ts';
import type { Genesis } from '../../state/genesis.ts';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import type { Command, Lineage, Stamp } from '../../state/types.ts';
import { TestEngine } from './test-engine.ts';

export interface TestClusterOptions {
  readonly nodes?: readonly string[] | undefined;
  readonly clusterId?: string | undefined;
  readonly lineages?: readonly Lineage[] | undefined;
  /** Term of the first entries. */
  readonly term?: number | undefined;
  /** Command level at which the cluster begins; by default the highest. */
  readonly level?: number | undefined;
  readonly adminSecret?: string | undefined;
  readonly lab?: boolean | undefined;
  /** Whether the first key is left out, as in a cluster that has its first state but no entry of a leader yet. */
  readonly unseeded?: boolean | undefined;
  /** For the timeouts of the engines. */
  readonly timers?: Timers | undefined;
}

export const TEST_ADMIN_SECRET = 'confman_test-admin-0123456789abcdefghijklmnop';
const GROUP = 'default';

/** What happens to a proposal. */
export type ProposalFate = 'commit' | 'twice' | 'lose-answer' | 'lose' | 'storage-full' | 'too-busy' | 'too-large' | 'not-ready';

export class TestCluster {
  readonly log: Entry[] = [];
  /** Logs of the groups other than `default`. A group has one as soon as it is in the registry. */
  readonly logs = new Map<string, Entry[]>();
  readonly engines: readonly TestEngine[];
  readonly timers: Timers;
  /** Name of the leader, or null. */
  leader: string | null;
  /** Whether a quorum confirms the leader's read index. */
  quorum = true;
  /** Fates of the next proposals, in order. Proposals after them are committed. */
  readonly fates: ProposalFate[] = [];
  /** Names of nodes that no other node reaches. */
  readonly partitioned = new Set<string>();
  /** Names of nodes that the status reports as overloaded. */
  readonly overloaded = new Set<string>();
  /** Names of nodes whose responses to relayed requests are lost. */
  readonly mute = new Set<string>();
  /** Number of read index requests, including those without a response. */
  readIndexRequests = 0;
  /** Delays read index responses until it resolves. */
  readIndexDelay: Promise<void> | null = null;
  #term: number;
  readonly #clock = new HybridClock();
  readonly #genesis: Genesis;

  constructor(options: TestClusterOptions = {}) {
    const names = options.nodes ?? ['n1'];
    const genesis: Genesis = {
      identity: {
        group: GROUP,
        clusterId: options.clusterId ?? '0a0b0c0d',
        lineages: options.lineages ?? [{ id: '00000001', forkIndex: null }],
      },
      confState: { voters: names.map((name) => `${name}@1`), learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false },
      members: names.map((name) => ({ id: `${name}@1`, name, incarnation: '1', peer: `${name}:1`, url: `http://${name}.invalid` })),
      level: options.level ?? COMMAND_LEVEL_MAX,
    };
    this.#genesis = genesis;
    this.timers = options.timers ?? SYSTEM_TIMERS;
    this.#term = options.term ?? 1;
    this.leader = names[0] ?? null;
    this.engines = names.map((name) => new TestEngine(this, name, genesis, options.lab ?? false));
    if (options.unseeded !== true) this.seed(options.adminSecret ?? TEST_ADMIN_SECRET);
  }

  /** Commits the first key. */
  seed(secret: string): void {
    this.append({
      level: 1,
      actor: { keyId: '', name: 'confman' },
      requestId: 'seed',
      idempotency: null,
      body: { type: 'seed', keyId: FIRST_KEY_ID, name: 'admin', secretHash: hashSecret(secret) },
    });
  }

  /** Raises the level of the commands, as happens when every member runs this program. */
  raiseLevel(level: number = COMMAND_LEVEL_MAX): void {
    const body = { type: 'raise-level', level } as const;
    this.append({ level: 1, actor: { keyId: '', name: 'confman' }, requestId: 'level', idempotency: null, body });
  }

  get term(): number {
    return this.#term;
  }

  get commitIndex(): number {
    return this.log.length;
  }

  /** Returns the log of a group; undefined if there is no such group. */
  logOf(group: string): Entry[] | undefined {
    return group === GROUP ? this.log : this.logs.get(group);
  }

  /** Begins a group, or returns its first state if it has begun. That state is the same on every node. */
  begin(group: string, level: number): Genesis {
    if (!this.logs.has(group)) this.logs.set(group, []);
    return { ...this.#genesis, identity: { ...this.#genesis.identity, group }, level };
  }

  engine(name: string): TestEngine {
    const engine = this.engines.find((one) => one.nodeId === name);
    if (engine === undefined) throw new TypeError(`there is no ${name} in this test cluster`);
    return engine;
  }

  /** Commits a command. */
  append(command: Command, after: ClockValue | null = null, group = GROUP): number {
    if (after !== null) this.#clock.merge(after, Date.now());
    return this.#commit((stamp) => encodeCommand(command, stamp), group);
  }

  /** Begins a new term with an empty entry, as a new leader does. */
  newTerm(term = this.#term + 1): number {
    this.#term = term;
    return this.#commit(() => new Uint8Array());
  }

  #commit(data: (stamp: Stamp) => Uint8Array, group = GROUP): number {
    const log = this.logOf(group);
    if (log === undefined) throw new TypeError(`there is no group ${group} in this test cluster`);
    const index = log.length + 1;
    log.push({ term: this.#term, index, type: 'normal', data: data({ ...this.#clock.stamp(Date.now()), node: this.leader ?? 'n1' }) });
    for (const engine of this.engines) engine.catchUp();
    return index;
  }

  close(): void {
    for (const engine of this.engines) engine.close();
  }
}
