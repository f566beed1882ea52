/** Adds to a comparison what only a node can tell: whether restricted values are equal, and what their history shows. */
import type { CoreClient } from '../client/core-client.ts';
import type { ReadOptions } from '../client/types.ts';
import type { ComparedCell, ComparedRow } from '../contract/schemas/compare.ts';
import type { ComparedKey, ComparedSide } from './compare.ts';

const PAGE_ROWS = 1000;

/** The node's rows for the keys that are not the same. */
export type Verdicts = ReadonlyMap<string, ComparedRow>;

interface VerdictOptions extends ReadOptions {
  readonly inherited: boolean;
  /** Whether the keys may be promoted without being named. */
  readonly history: boolean;
}

/** Call it after the entries were read, so that it knows them. @returns null if the keys need no verdicts */
export async function readVerdicts(
  { namespaces }: Pick<CoreClient, 'namespaces'>,
  [from, to]: readonly [string, string],
  keys: readonly ComparedKey[],
  options: VerdictOptions,
): Promise<Verdicts | null> {
  const history = options.history && keys.some(isReplaced);
  if (!history && !keys.some(({ state }) => state === 'unknown')) return null;
  const verdicts = new Map<string, ComparedRow>();
  const query = { ...options, history: history || undefined, only: 'differences', limit: PAGE_ROWS } as const;
  let cursor: string | undefined;
  do {
    const { data } = await namespaces.compare([from, to], { ...query, cursor });
    for (const row of data.items) verdicts.set(row.key, row);
    cursor = data.nextCursor ?? undefined;
  } while (cursor !== undefined);
  return verdicts;
}

/** Whether promoting a key would replace a value, or perhaps a deletion. */
function isReplaced({ state }: ComparedKey): boolean {
  return state !== 'same' && state !== 'only-right';
}

function isAbout(cell: ComparedCell | undefined, side: ComparedSide | null): boolean {
  return (cell?.state === 'present' ? cell : cell?.inherited)?.version === side?.version;
}

/** A verdict about other versions of an entry shows nothing, and so the key counts as diverged. */
export function withVerdicts(keys: readonly ComparedKey[], verdicts: Verdicts | null): readonly ComparedKey[] {
  if (verdicts === null) return keys;
  return keys.map((compared) => {
    if (!isReplaced(compared)) return compared;
    const { key, state, left, right } = compared;
    const row = verdicts.get(key);
    if (row === undefined) return state === 'unknown' ? { ...compared, state: 'same' } : { ...compared, diverged: true };
    if (!isAbout(row.cells[1], right)) return { ...compared, diverged: true };
    const isDifferent = state === 'unknown' && row.state === 'different' && isAbout(row.cells[0], left);
    return { ...compared, state: isDifferent ? 'value' : state, diverged: row.diverged };
  });
}
