/** Validates one element of a version token against the identity and the applied index of a replica. */
import { must } from '../../lib/kernel/assert.ts';
import { DEFAULT_GROUP, type TokenElement } from '../../lib/contract/token.ts';

/** Reason why this cluster can never serve an element. */
export type RefusalCode =
  | 'version-of-another-cluster'
  | 'version-of-another-lineage'
  | 'version-lost-in-restore'
  | 'version-of-another-history'
  | 'version-from-the-future'
  | 'version-of-unknown-group';

export interface Refusal {
  readonly kind: 'refuse';
  readonly code: RefusalCode;
  readonly detail: string;
}

/**
 * - `serve`: the replica has applied exactly this entry.
 * - `serve-unproven`: the entry is applied, but the table of terms no longer goes back far enough to prove that it is the same one. The
 *   read is served and counted.
 * - `wait`: the replica has not applied the entry yet.
 */
export type TokenVerdict = { readonly kind: 'serve' } | { readonly kind: 'serve-unproven' } | { readonly kind: 'wait' } | Refusal;

/** Identity of a cluster's log: the cluster, and its lineages from the oldest to the current one. */
export interface Ancestry {
  readonly clusterId: string;
  readonly lineages: readonly { readonly id: string; readonly forkIndex: number | null }[];
}

/** Returns the history of a group's log as tokens name it: `cluster.lineage`. All groups of a cluster have the same lineage. */
export function historyOf(engine: { identity(group: string): Ancestry | null }, group: string): string {
  const ancestry = must(engine.identity(group) ?? engine.identity(DEFAULT_GROUP), `the group ${group} has an identity`);
  return `${ancestry.clusterId}.${must(ancestry.lineages.at(-1), 'an identity has a lineage').id}`;
}

export type TermAt = (index: number) => number | 'below-floor' | 'not-applied';

const SERVE: TokenVerdict = { kind: 'serve' };
const WAIT: TokenVerdict = { kind: 'wait' };

function refuse(code: RefusalCode, detail: string): Refusal {
  return { kind: 'refuse', code, detail };
}

/**
 * Rule 2: checks whether the element can belong to this cluster at all. An element without a history passes. Entries of an earlier lineage
 * count only as far as every later restore has kept them.
 */
export function checkHistory(element: TokenElement, ancestry: Ancestry): Refusal | null {
  if (element.history === null) return null;
  const [cluster, lineage] = [element.history.slice(0, 8), element.history.slice(9)];
  if (cluster !== ancestry.clusterId) {
    return refuse('version-of-another-cluster', `it was given by the cluster ${cluster}; this is the cluster ${ancestry.clusterId}`);
  }
  const from = ancestry.lineages.findIndex((known) => known.id === lineage);
  if (from === -1) return refuse('version-of-another-lineage', `this cluster has had no lineage ${lineage}`);
  let retainedIndex = Infinity;
  for (const { forkIndex } of ancestry.lineages.slice(from)) retainedIndex = Math.min(retainedIndex, forkIndex ?? Infinity);
  if (element.index <= indexCeiling(retainedIndex)) return null;
  return refuse(
    'version-lost-in-restore',
    `the cluster was restored since then and has kept that lineage up to index ${retainedIndex} only`,
  );
}

function indexCeiling(index: number): bigint {
  return index === Infinity ? 1n << 64n : BigInt(index);
}

/**
 * Rule 3: checks whether a replica that has applied `appliedIndex` has the element's entry. The index alone decides whether it is applied,
 * and the term whether it is the same entry.
 */
export function checkApplied(element: TokenElement, appliedIndex: number, termAt: TermAt): TokenVerdict {
  if (element.index > BigInt(appliedIndex)) return WAIT;
  if (element.index === 0n) return SERVE;
  const term = termAt(Number(element.index));
  if (term === 'below-floor') return { kind: 'serve-unproven' };
  // The state went back after `appliedIndex` was read, because the database connection was reopened. The caller has to check again.
  if (term === 'not-applied') return WAIT;
  if (BigInt(term) === element.term) return SERVE;
  return refuse('version-of-another-history', `the entry ${element.index} of this cluster has the term ${term}, not ${element.term}`);
}
