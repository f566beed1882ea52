/** Adds to a comparison what only a node can tell: whether restricted values are equal. */
import type { CoreClient } from '../client/core-client.ts';
import type { ReadOptions } from '../client/types.ts';
import type { ComparedCell, ComparedRow } from '../contract/schemas/compare.ts';
import type { ComparedKey, ComparedSide } from './compare.ts';

const PAGE_ROWS = 1000;

/** The node's rows for the keys that are not the same. */
export type Verdicts = ReadonlyMap<string, ComparedRow>;

interface VerdictOptions extends ReadOptions {
  readonly inherited: boolean;
}

/** Call it after the entries were read, so that it knows them. @returns null if the keys need no verdicts */
export async function readVerdicts(
  { namespaces }: Pick<CoreClient, 'namespaces'>,
  [from, to]: readonly [string, string],
  keys: readonly ComparedKey[],
  options: VerdictOptions,
): Promise<Verdicts | null> {
  if (!keys.some(({ state }) => state === 'unknown')) return null;
  const verdicts = new Map<string, ComparedRow>();
  const query = { ...options, only: 'differences', limit: PAGE_ROWS } as const;
  let cursor: string | undefined;
  do {
    const { data } = await namespaces.compare([from, to], { ...query, cursor });
    for (const row of data.items) verdicts.set(row.key, row);
    cursor = data.nextCursor ?? undefined;
  } while (cursor !== undefined);
  return verdicts;
}

function isAbout(cell: ComparedCell | undefined, side: ComparedSide | null): boolean {
  return (cell?.state === 'present' ? cell : cell?.inherited)?.version === side?.version;
}

/** A key stays `unknown` if its verdict is about other versions of the entries. */
export function withVerdicts(keys: readonly ComparedKey[], verdicts: Verdicts | null): readonly ComparedKey[] {
  if (verdicts === null) return keys;
  return keys.map((compared) => {
    const { key, state, left, right } = compared;
    if (state !== 'unknown') return compared;
    const row = verdicts.get(key);
    if (row === undefined) return { ...compared, state: 'same' };
    const isDifferent = row.state === 'different' && isAbout(row.cells[0], left) && isAbout(row.cells[1], right);
    return isDifferent ? { ...compared, state: 'value' } : compared;
  });
}
