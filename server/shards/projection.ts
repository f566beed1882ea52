import { REGISTRY_GROUP, type Token, type TokenElement } from '../../lib/contract/token.ts';
import { covers } from './range.ts';
import type { LedgerRow } from './types.ts';

/** What a token demands of one replica of the group that a read goes to. */
export interface Projection {
  /** Elements of that group itself, to be checked by term and index. */
  readonly own: Token;
  /** Index that the replica must have applied, so that it has everything which the data's earlier groups had acknowledged; 0 for none. */
  readonly appliedMin: number;
  /**
   * Elements of other groups that no known move explains. Either they belong to other namespaces, or they are newer than the ledger and the
   * namespace has been in their group since. The caller has to find out which before it trusts the ledger. The epoch in the token does not
   * help: it is that of the answering node, whose registry may be older than its groups' records of moves.
   */
  readonly unexplained: Token;
}

/**
 * Projects a token on a read of `namespace` in `group`.
 *
 * An element of another group counts only if the data has come from there. At the end of a move, the receiving group's log has everything
 * that the giving group ever acknowledged for the range. So the start of the last move into this group covers the element's write as well.
 * An element above the fence of its move cannot have touched the range, unless the range has come back, which a newer ledger would say.
 */
export function project(
  token: Token,
  read: { readonly group: string; readonly namespace: string; readonly partition: () => number },
  ledger: readonly LedgerRow[],
): Projection {
  const rows = ledger.filter(({ range }) => covers(range, read.namespace, read.partition));
  const own: TokenElement[] = [];
  const unexplained: TokenElement[] = [];
  let appliedMin = 0;
  for (const element of token) {
    if (element.group === REGISTRY_GROUP) continue;
    const isOwn = element.group === read.group;
    if (isOwn) own.push(element);
    // Moves out of the read's own group count as well: its log did not count for the range until the data came back.
    const moves = rows.filter(({ from }) => from === element.group);
    if (moves.length > 0) appliedMin = lastStartIn(rows, read.group);
    const isExplained = isOwn || moves.some(({ fromFinalIndex }) => element.index <= BigInt(fromFinalIndex));
    if (!isExplained) unexplained.push(element);
  }
  return { own, appliedMin, unexplained };
}

/** Start of the last of several moves into the group. Its copy has everything that earlier moves brought. */
function lastStartIn(rows: readonly LedgerRow[], group: string): number {
  let last: LedgerRow | null = null;
  for (const row of rows) if (row.to === group && (last === null || row.epoch > last.epoch)) last = row;
  return last?.toStartIndex ?? 0;
}
