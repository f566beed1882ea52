/** An administrator who restores an earlier state with `log create --replace` while the nodes run, and what must hold from then on. */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { assert, must } from '../../../lib/kernel/assert.ts';
import { encodeRecord } from '../../../server/external-log/record.ts';
import { historyId } from '../../../server/external-log/succession.ts';
import type { LogIdentity, LogRecord } from '../../../server/external-log/types.ts';
import type { Random } from '../random.ts';
import type { Scheduler } from '../scheduler.ts';
import type { LogSimNode } from './log-sim-node.ts';
import { IDENTITY, Oracle } from './oracle.ts';
import type { Stores } from './stores.ts';

const PROBE_MS = 150;
/** Above the terms that the old log reaches in one run. */
const TERM_RAISE = 2 ** 40;

export interface ReplacementOptions {
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly stores: Stores;
  readonly nodes: readonly LogSimNode[];
  /** Runs a check, and raises the alarm if it throws. */
  readonly guarded: (check: () => void) => void;
}

export class Replacement {
  readonly #options: ReplacementOptions;
  /** All records of the replaced log; empty until it is replaced. */
  oldRecords: readonly LogRecord[] = [];
  /** Knows the state that the new log leads to; null until there is one. */
  oracle: Oracle | null = null;
  /** Nodes that have been seen to stop serving. */
  readonly stopped = new Set<LogSimNode>();

  constructor(options: ReplacementOptions) {
    this.#options = options;
    options.scheduler.after(options.random.between(2_000, 7_000), null, () => this.#replace());
  }

  #replace(): void {
    const { scheduler, random, stores, nodes } = this.#options;
    this.oldRecords = stores.primary.everything;
    // With all records, the old nodes are exactly where the new log begins.
    const restored = this.oldRecords.slice(0, random.chance(0.3) ? undefined : 1 + random.int(this.oldRecords.length));
    const { term, last: index } = must(restored.at(-1), 'a log has a record');
    const lineages = [...IDENTITY.lineages.map(({ id }) => ({ id, forkIndex: index })), { id: '22220000', forkIndex: null }];
    const identity: LogIdentity = { ...IDENTITY, lineages };
    const state = new Oracle().fork(restored, lineages);
    const position = { term, index };
    this.oracle = new Oracle(state);
    stores.replaceLog(IDENTITY, identity, position);
    // The upload takes time, or the command has to be repeated.
    scheduler.after(random.between(0, 3_000), null, () => {
      const log = stores.primary;
      void log.putPart('first', 0, state);
      void log.append(position, encodeRecord(position, term + TERM_RAISE, '', [new Uint8Array(0)]));
      void log.putSnapshot({ id: 'first', position, maker: 'offline', parts: 1, bytes: state.byteLength });
    });
    // The first node is never forgotten, and the second one always.
    for (const [at, node] of nodes.entries())
      if (at === 0 || (at > 1 && random.chance(0.5))) scheduler.after(random.between(0, 4_000), null, () => node.wipe());
    this.#probe();
  }

  #hasOldState({ node }: LogSimNode): boolean {
    const identity = node?.replica?.machine.identity;
    return identity !== undefined && historyId(identity) === historyId(IDENTITY);
  }

  #probe(): void {
    const { scheduler, nodes, guarded } = this.#options;
    for (const node of nodes) guarded(() => this.#check(node));
    scheduler.after(PROBE_MS, null, () => this.#probe());
  }

  #check(simNode: LogSimNode): void {
    const { name, node } = simNode;
    if (node === null || node.replica === null) return;
    const hasStopped = node.abandoned() !== null;
    if (!this.#hasOldState(simNode)) return assert(!hasStopped, () => `${name} has stopped serving, although it follows the new log`);
    assert(hasStopped || !this.stopped.has(simNode), () => `${name} serves the replaced log again`);
    if (hasStopped) this.stopped.add(simNode);
    const end = this.oldRecords.at(-1)?.last ?? 0;
    const { term, index } = node.replica.position;
    assert(index <= end && term < TERM_RAISE, () => `${name} continues its old state with ${term}:${index}`);
    simNode.run(() =>
      node.readIndex(DEFAULT_GROUP, {
        deadlineMs: simNode.monotonicMs() + 1_000,
        settle: ({ kind }) => this.#options.guarded(() => assert(kind !== 'ok', () => `${name} confirms a read of the replaced log`)),
      }),
    );
  }
}
