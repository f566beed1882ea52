/** Compares the hashes that replicas made of their states at one applied index. The functions are pure. */

/** Hash of one replica's state. */
export interface HashReport {
  readonly node: string;
  readonly index: number;
  readonly hash: string;
  /** Version of the hashing scheme; hashes of different schemes cannot be compared. */
  readonly scheme: string;
}

export type CompareVerdict =
  | { readonly kind: 'equal'; readonly index: number; readonly nodes: readonly string[] }
  | {
      readonly kind: 'differ';
      readonly index: number;
      /** Groups of nodes with equal hashes, the largest first. */
      readonly sides: readonly { readonly hash: string; readonly nodes: readonly string[] }[];
      /** Nodes whose state differs from that of a majority of all voters, and is therefore wrong. Empty if there is no majority. */
      readonly odd: readonly string[];
    };

/**
 * Compares the reports that were made at `index`.
 *
 * @param voters names of all voters of the group, whether they have reported or not; the hash of more than half of them is right, because a
 * majority has every acknowledged write
 * @returns null if no two reports can be compared
 */
export function compareHashes(reports: readonly HashReport[], index: number, voters: readonly string[]): CompareVerdict | null {
  const atIndex = reports.filter((report) => report.index === index);
  const schemes = [...new Set(atIndex.map(({ scheme }) => scheme))];
  const verdicts = schemes.flatMap(
    (scheme) =>
      compareInScheme(
        atIndex.filter((report) => report.scheme === scheme),
        index,
        voters,
      ) ?? [],
  );
  return verdicts.find(({ kind }) => kind === 'differ') ?? verdicts[0] ?? null;
}

function compareInScheme(reports: readonly HashReport[], index: number, voters: readonly string[]): CompareVerdict | null {
  if (reports.length < 2) return null;
  const byHash = new Map<string, string[]>();
  for (const { hash, node } of reports) byHash.set(hash, [...(byHash.get(hash) ?? []), node]);
  if (byHash.size === 1) return { kind: 'equal', index, nodes: reports.map(({ node }) => node).toSorted() };
  const sides = [...byHash]
    .map(([hash, nodes]) => ({ hash, nodes: nodes.toSorted() }))
    .toSorted((a, b) => b.nodes.length - a.nodes.length || (a.hash < b.hash ? -1 : 1));
  const majority = sides.find(({ nodes }) => 2 * nodes.filter((node) => voters.includes(node)).length > voters.length);
  const odd = majority === undefined ? [] : sides.filter((side) => side !== majority).flatMap(({ nodes }) => nodes);
  return { kind: 'differ', index, sides, odd: odd.toSorted() };
}
