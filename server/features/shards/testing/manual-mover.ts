/** Makes the steps of moves in a test cluster one by one, as a node's driver does. */
import { must } from '../../../../lib/kernel/assert.ts';
import type { TestCluster } from '../../../engine/testing/test-cluster.ts';
import type { MoveCursor } from '../../../shards/import.ts';
import type { RegistryMove } from '../../../shards/registry.ts';
import { retire } from '../retire.ts';
import type { CommandBody, CommandResult } from '../../../state/types.ts';

export class ManualMover {
  readonly #cluster: TestCluster;

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
  }

  get moves(): readonly RegistryMove[] {
    return this.#node.read('default', { type: 'registry' }).data.moves.filter(({ phase }) => phase === 'announced');
  }

  get #node() {
    return this.#cluster.engine(this.#cluster.leader ?? 'n1');
  }

  async #apply(group: string, body: CommandBody): Promise<{ readonly index: number; readonly result: CommandResult }> {
    const command = { actor: { keyId: '', name: 'confman' }, requestId: '', idempotency: null, body };
    const outcome = await this.#node.propose(group, command, { timeoutMs: 5_000, forward: 'always', frees: false, after: null });
    if (outcome.kind !== 'applied') throw new TypeError(`a step of a move ended with ${outcome.kind}`);
    return { index: outcome.applied.position.index, result: must(outcome.applied.result, 'a command has a result') };
  }

  /** Copies the rows that the group has now. Returns the cursor after them. */
  async copy({ id, from, to, range }: RegistryMove): Promise<MoveCursor> {
    for (;;) {
      const before = this.#node.read(to, { type: 'move', move: id }).data?.cursor ?? null;
      const { rows, cursor, done } = this.#node.read(from, { type: 'rangeRows', range, cursor: before, bytesMax: 65_536 }).data;
      await this.#apply(to, { type: 'import-rows', move: id, range, before, after: cursor, rows });
      if (done) return cursor;
    }
  }

  /** Fences the range: from then on no group accepts writes to it. */
  async fence({ id, from, range }: RegistryMove): Promise<number> {
    return (await this.#apply(from, { type: 'fence-range', move: id, range })).index;
  }

  async own({ id, to }: RegistryMove, cursor: MoveCursor, fromFinalIndex: number): Promise<number> {
    return (await this.#apply(to, { type: 'own-range', move: id, cursor, fromFinalIndex, guard: 0 })).index;
  }

  async flip({ id }: RegistryMove, fromFinalIndex: number, toStartIndex: number): Promise<void> {
    await this.#apply('default', { type: 'flip-move', move: id, fromFinalIndex, toStartIndex });
  }

  async release({ id, from }: RegistryMove): Promise<void> {
    for (;;) {
      const { result } = await this.#apply(from, { type: 'release-range', move: id, rowsMax: 100 });
      if (result.kind !== 'range' || !result.more) return;
    }
  }

  /** Ends a retiring group. */
  async retire(group: string): Promise<void> {
    const node = this.#node;
    const ended = await retire(
      {
        leads: () => true,
        propose: async (groupId, body) => {
          const command = { actor: { keyId: '', name: 'confman' }, requestId: '', idempotency: null, body };
          return node.propose(groupId, command, { timeoutMs: 5_000, forward: 'always', frees: false, after: null });
        },
        read: async (groupId, query) => node.read(groupId, query),
        readLatest: async (groupId, query) => node.read(groupId, query),
        monotonicMs: () => 0,
      },
      group,
    );
    if (!ended) throw new TypeError(`the group ${group} does not end`);
  }

  /** Drives every announced move to its end. */
  async driveAll(): Promise<void> {
    for (const move of this.moves) {
      await this.copy(move);
      const fromFinalIndex = await this.fence(move);
      await this.flip(move, fromFinalIndex, await this.own(move, await this.copy(move), fromFinalIndex));
      await this.release(move);
    }
  }
}
