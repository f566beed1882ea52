/** Refuses versions that may stand for writes which a restore or a recovery has lost, whichever group is read. */
import { DEFAULT_GROUP, type Token, type TokenElement } from '../../../lib/contract/token.ts';
import { type Ancestry, checkHistory } from '../../consistency/token-check.ts';
import type { Engine } from '../../engine/types.ts';
import { isCutOff } from '../../shards/forks.ts';
import { findLostElement } from '../../shards/losses.ts';
import { covers } from '../../shards/range.ts';
import type { GroupFork, Registry, RegistryGroup } from '../../shards/registry.ts';
import { lostError, refusalError } from './read-errors.ts';

/** Index of the first state of every group, which no leader has written. */
const GENESIS_INDEX = 1;

export type LineageSource = Pick<Engine, 'view' | 'identity' | 'termAt'>;

interface ReadTarget {
  readonly group: string;
  /** Null for everything that the group keeps. */
  readonly namespace: string | null;
  readonly partitionOf: (namespace: string) => number;
}

export class LostVersions {
  readonly #engine: LineageSource;
  /** Forks as the logs here show them, by group and index. Applied entries never change. */
  readonly #loggedForks = new Map<string, readonly GroupFork[]>();

  constructor(engine: LineageSource) {
    this.#engine = engine;
  }

  /** @throws ServiceError `version-lost-in-restore`, or the refusal of an element of an unknown lineage */
  refuseIfLost(token: Token, registry: Registry, { group, namespace, partitionOf }: ReadTarget): void {
    const ancestry = this.#engine.identity(DEFAULT_GROUP);
    if (ancestry === null || ancestry.lineages.length === 1) return;
    // A move that a recovery repeats may have been finished in the lost history.
    const openMoves = registry.moves.map((move) => ({ ...move, fromFinalIndex: Infinity, toStartIndex: Infinity }));
    const rows = [...registry.ledger, ...openMoves].filter(({ to, range }) =>
      namespace === null ? to === group : covers(range, namespace, () => partitionOf(namespace)),
    );
    const lost = findLostElement(token, registry, rows, namespace === null);
    if (lost !== null) throw lostError(lost.element, `the data of the group ${lost.group} was lost in a recovery since then`);
    for (const element of token) {
      const elementGroup = registry.groups.find(({ id }) => id === element.group);
      if (elementGroup === undefined) continue;
      // The replica that responds checks the lineage of its own group, which a short version does not name.
      const forks = elementGroup.id === group && element.history !== null ? [] : this.#forksOf(elementGroup, ancestry);
      if (this.#isOfNamesake(element, elementGroup, ancestry) || isCutOff(element, forks))
        throw lostError(element, `the cluster was restored since then, and has not kept that version of the group ${elementGroup.id}`);
    }
  }

  /** A cluster that was forked with one group had no registry to record that in. Its log shows the same. */
  #forksOf({ id, forks = [] }: RegistryGroup, { lineages }: Ancestry): readonly GroupFork[] {
    if (id !== DEFAULT_GROUP) return forks;
    return [...forks, ...lineages.flatMap(({ forkIndex }) => (forkIndex === null ? [] : this.#forkAt(id, forkIndex)))];
  }

  /** Whether an element belongs to a lost group whose name was reused for a later one. */
  #isOfNamesake(element: TokenElement, { id, createdIndex, losses }: RegistryGroup, ancestry: Ancestry): boolean {
    const refusal = checkHistory({ ...element, index: BigInt(createdIndex) }, ancestry);
    if (refusal !== null && refusal.code !== 'version-lost-in-restore') throw refusalError(element, refusal);
    if (element.history !== null) return refusal !== null;
    const isNew = losses === undefined && createdIndex > (ancestry.lineages[0]?.forkIndex ?? Infinity);
    return isNew && isCutOff(element, this.#forkAt(id, GENESIS_INDEX));
  }

  /** Returns the term that follows an index, as a fork; none if this node does not know it. */
  #forkAt(group: string, index: number): readonly GroupFork[] {
    const key = `${group} ${index}`;
    const cached = this.#loggedForks.get(key);
    if (cached !== undefined) return cached;
    const term = this.#engine.view(group).condition === 'ok' ? this.#engine.termAt(group, index + 1) : 'not-applied';
    const forks = typeof term === 'number' ? [{ index, term }] : [];
    if (term !== 'not-applied') this.#loggedForks.set(key, forks);
    return forks;
  }
}
