/** Decides under which names a program gets its entries. */
import { groupBy } from '../../../../../lib/kernel/group-by.ts';
import { isVariable, variableOf } from '../../../../../lib/values/env-variables.ts';
import type { Setting } from '../subscription/settings.ts';

export interface Naming {
  readonly prefix: string;
  /** Whether no name is converted to upper case. */
  readonly keepCase?: boolean;
}

export interface NamedSettings {
  readonly byName: Map<string, Setting>;
  /** Keys that cannot all be passed. */
  readonly errors: string[];
  readonly warnings: string[];
}

/**
 * A key that is a valid name keeps it. Each key also gets the converted name, `DB_POOL` for `db/pool` or `db_pool`, unless that is the only
 * name of another key in its layer. A later layer overrides every spelling, so that `LOG_LEVEL` replaces an inherited `log_level`.
 *
 * @param layers the settings of each namespace or source, of which the last one wins
 */
export function namedSettings(layers: readonly (readonly Setting[])[], { prefix, keepCase }: Naming): NamedSettings {
  const convertedName = ({ key }: Setting): string => variableOf(key, prefix, keepCase);
  const ownName = (setting: Setting): string => (isVariable(setting.key) ? prefix + setting.key : convertedName(setting));
  const named: NamedSettings = { byName: new Map(), errors: [], warnings: [] };
  /** The names so far, by their converted name. */
  const spellings = new Map<string, string[]>();
  for (const [name, group] of layers.flatMap((layer) => [...groupBy(layer, convertedName)])) {
    const owners = group.length === 1 ? group : group.filter((setting) => ownName(setting) === name);
    const [owner, rival] = owners;
    const names = spellings.get(name) ?? [name];
    const describe = (some: readonly Setting[]): string =>
      `${group[0]?.namespace ?? ''}: the keys ${some.map(({ key }) => key).join(' and ')}`;
    if (rival !== undefined) named.errors.push(`${describe(owners.slice(0, 2))} are both ${name}: name one of them with --map`);
    if (owner === undefined) named.warnings.push(`${describe(group)} are passed as they are written, and not as ${name}`);
    else for (const spelling of names) named.byName.set(spelling, owner);
    for (const setting of group) named.byName.set(ownName(setting), setting);
    spellings.set(name, [...names, ...group.map(ownName)]);
  }
  return named;
}
