/**
 * Recent events of a replica for the console: who wrote when, as this node saw it. It exists in memory only, and no decision depends on it.
 */
import type { JournalEvent, ReplicaJournal } from '../../lib/contract/schemas/journal.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { ReplicaView } from '../node/node-services.ts';
import type { Runtime } from '../node/runtime.ts';

const EVENTS_MAX = 200;

type StoredEvent = Omit<JournalEvent, 'ageMs'> & { readonly atMs: number };

export class LogJournal {
  readonly #node: string;
  readonly #runtime: Pick<Runtime, 'monotonicMs' | 'wallMs'>;
  #events: readonly StoredEvent[] = [];

  constructor(node: string, runtime: Pick<Runtime, 'monotonicMs' | 'wallMs'>) {
    this.#node = node;
    this.#runtime = runtime;
  }

  /** Records what has changed since the last call. */
  record({ role: viewRole, term, leader, appliedIndex, condition }: ReplicaView, members: readonly string[]): void {
    // These nodes are neither candidates nor learners.
    const role = viewRole === 'leader' ? 'leader' : 'follower';
    const last = this.#events.at(-1);
    const kind = ((): JournalEvent['kind'] | null => {
      if (last === undefined) return 'started';
      if (condition === 'quarantined') return last.kind === 'quarantined' ? null : 'quarantined';
      if (last.role !== role) return 'role';
      if (last.leader !== leader) return 'leader';
      return last.voters.join() === members.join() ? null : 'configuration';
    })();
    if (kind === null) return;
    const at = new Date(this.#runtime.wallMs()).toISOString();
    const event: StoredEvent = {
      kind,
      at,
      atMs: this.#runtime.monotonicMs(),
      role,
      term,
      leader,
      index: appliedIndex,
      voters: [...members],
      learners: [],
    };
    this.#events = [...this.#events.slice(1 - EVENTS_MAX), event];
  }

  report(): ReplicaJournal {
    const now = this.#runtime.monotonicMs();
    return {
      node: this.#node,
      group: DEFAULT_GROUP,
      events: this.#events.map(({ atMs, ...event }) => ({ ...event, ageMs: now - atMs })),
      // The steps of an entry are known only to the store.
      entry: null,
    };
  }
}
