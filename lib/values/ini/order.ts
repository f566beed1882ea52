/** The order in which an export writes settings. Entries do not record the order of the file that they came from. */
import { groupBy } from '../../kernel/group-by.ts';
import { INCLUDE } from './mysql.ts';
import type { OnNote } from '../entry.ts';
import type { Precedence, Setting } from './dialect.ts';

/** Groups settings by their section. MySQL's includes come last, so that their files override the others. */
export function groupBySection<T extends Pick<Setting, 'path'>>(settings: readonly T[]): readonly (readonly T[])[] {
  const rankOf = ({ path }: T): number => (path.length > 1 ? 1 : INCLUDE.test(path[0] ?? '') ? 2 : 0);
  const sorted = settings.toSorted((a, b) => rankOf(a) - rankOf(b));
  return [...groupBy(sorted, ({ path }) => JSON.stringify(path.slice(0, -1))).values()];
}

/** A setting with its position in an export. */
type RankedSetting = Setting & { readonly rank: number };

/**
 * Adds a note to each setting that an export would write before one that it may override.
 *
 * @param byKey the settings of each key, in the order of the file
 */
export function noteReordering(byKey: ReadonlyMap<string, readonly Setting[]>, { options, isInclude }: Precedence, onNote: OnNote): void {
  const exported = groupBySection([...byKey.keys()].toSorted().flatMap((key) => byKey.get(key) ?? [])).flat();
  const settings = exported.map((setting, rank) => ({ ...setting, rank })).toSorted((a, b) => a.line - b.line);
  const uses = settings.flatMap((setting) => options(setting.path).map((option) => ({ option, setting })));
  const overridden = new Map<RankedSetting, RankedSetting>();
  for (const group of groupBy(uses, ({ option }) => option).values()) {
    const rivals = group.map(({ setting }) => setting);
    if (new Set(rivals.map(({ path, value }) => `${path.at(-1)}=${value}`)).size > 1) findSwaps(rivals, () => true, overridden);
  }
  findSwaps(settings, ({ path }) => isInclude(path), overridden);
  for (const [{ line }, other] of [...overridden].toSorted(([a], [b]) => a.line - b.line)) {
    const text = `an export sorts line ${line} before line ${other.line}, which may then override it: if the order matters, store the whole file as one entry`;
    onNote({ line, text });
  }
}

/** Maps settings to an earlier one that is exported after them, if either of the two `matters`. One that is passed is reported once. */
function findSwaps(
  settings: readonly RankedSetting[],
  matters: (setting: RankedSetting) => boolean,
  swaps: Map<RankedSetting, RankedSetting>,
): void {
  let last: RankedSetting | undefined;
  let lastMattering: RankedSetting | undefined;
  for (const setting of settings) {
    const other = matters(setting) ? last : lastMattering;
    if (other !== undefined && other.rank > setting.rank) {
      swaps.set(setting, other);
      lastMattering = undefined;
    }
    if (setting.rank > (last?.rank ?? -1)) last = setting;
    if (matters(setting) && setting.rank > (lastMattering?.rank ?? -1)) lastMattering = setting;
  }
}
