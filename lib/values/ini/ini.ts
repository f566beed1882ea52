/** Reads and writes the entries of INI files, in one dialect or in the syntax that all of them share. */
import { groupBy } from '../../kernel/group-by.ts';
import { variableValue } from '../env-variables.ts';
import { jsonChildren } from '../format-json.ts';
import { jsonValue } from '../json-entries.ts';
import { COMMON } from './common.ts';
import { type Dialect, type Setting, inQuotes } from './dialect.ts';
import { GIT } from './git.ts';
import { refuseLosses } from './losses.ts';
import { INCLUDE, MYSQL } from './mysql.ts';
import { groupBySection, noteReordering } from './order.ts';
import { PHP } from './php.ts';
import { PYTHON } from './python.ts';
import type { OnNote, ParsedEntry } from '../entry.ts';
import type { IniDialect, Shape } from '../shape.ts';

const DIALECTS: Readonly<Record<IniDialect, Dialect>> = { python: PYTHON, git: GIT, mysql: MYSQL, php: PHP };

/** @param names a text with names at the start of its lines; an include among them shows that it is for MySQL */
function dialectOf({ dialect }: Shape, names: string): Dialect {
  return dialect === undefined ? (INCLUDE.test(names) ? MYSQL : COMMON) : DIALECTS[dialect];
}

/** @throws Error naming the first invalid line */
export function readIni(text: string, shape: Shape, onNote?: OnNote): readonly ParsedEntry[] {
  const dialect = dialectOf(shape, text);
  const separator = shape.separator ?? '/';
  const read = dialect === COMMON ? readWithoutDialect(text) : dialect.read(text);
  const settings = read.map((setting) => withAmbiguityNote(setting, dialect, separator));
  const keyOf = ({ path }: Setting): string => path.join(separator);
  const groups = groupBy(settings, keyOf);
  if (dialect.precedence !== undefined && onNote !== undefined) noteReordering(groups, dialect.precedence, onNote);
  return settings.flatMap((setting): readonly ParsedEntry[] => {
    const { value, line, note, path } = setting;
    const key = keyOf(setting);
    const group = groups.get(key) ?? [];
    if (isList(dialect, path, group.length)) {
      if (group[0] !== setting) return [];
      const noted = group.find((each) => each.note !== undefined);
      return [{ key, line, note: noted?.note, ...jsonValue(JSON.stringify(group.map((each) => each.value))) }];
    }
    return [typeof value === 'string' ? { key, line, note, value, type: 'text' } : { key, line, note, ...jsonValue(String(value)) }];
  });
}

/** Adds a note if the setting's key does not show where its section ends. */
function withAmbiguityNote(setting: Setting, dialect: Dialect, separator: string): Setting {
  const { path, note } = setting;
  if (dialect.divide(path.join(separator).split(separator), separator).join('\n') === path.join('\n')) return setting;
  const ambiguity = `its section or name contains ${separator}, so an export would write it in another section: choose another --separator`;
  return { ...setting, note: note === undefined ? ambiguity : `${note}; ${ambiguity}` };
}

function isList(dialect: Dialect, path: readonly string[], length: number): boolean {
  const repeats = dialect.repeats(path.at(-1) ?? '');
  return repeats !== 'never' && length >= (repeats === 'always' ? 1 : 2);
}

/** Returns what a dialect reads; null if its program would refuse the text. */
function tryRead(dialect: Dialect, text: string): readonly Setting[] | null {
  try {
    return dialect.read(text);
  } catch {
    return null;
  }
}

/** Adds a note to each setting that is read differently by a program that accepts the file. @throws Error if something would be lost */
function readWithoutDialect(text: string): readonly Setting[] {
  const settings = COMMON.read(text);
  const readings = Object.entries(DIALECTS).flatMap(([name, dialect]) => {
    const read = tryRead(dialect, text);
    return read === null ? [] : [{ name, dialect, byLine: new Map(read.map((setting) => [setting.line, setting])) }];
  });
  const dialectFlagOf = (some: typeof readings): string => `--dialect ${some.map(({ name }) => name).join(' or ')}`;
  refuseLosses(settings, readings);
  const groups = groupBy(settings, ({ path }) => JSON.stringify(path));
  return settings.map((setting) => {
    const { path, value, line, note } = setting;
    const others = readings.filter(({ dialect, byLine }) => {
      if (isList(dialect, path, groups.get(JSON.stringify(path))?.length ?? 1)) return true;
      const other = byLine.get(line);
      return other?.value !== value || other.note !== undefined || other.path.join('\n') !== path.join('\n');
    });
    if (others.length === 0) return setting;
    const difference = `${others.map(({ dialect }) => dialect.title).join(' or ')} would read it differently: see ${dialectFlagOf(others)}`;
    return { ...setting, note: note === undefined ? difference : `${note}; ${difference}` };
  });
}

/** Writes entries by sections. @throws Error naming a key that cannot be written */
export function writeIni(entries: readonly ParsedEntry[], shape: Shape): string {
  const dialect = dialectOf(shape, entries.map(({ key }) => key).join('\n'));
  const separator = shape.separator ?? '/';
  const blocks = entries.map((entry) => {
    const path = INCLUDE.test(entry.key) ? [entry.key] : dialect.divide(entry.key.split(separator), separator);
    const [outer, inner] = path.slice(0, -1);
    const header = outer === undefined ? '' : `[${outer}${inner === undefined ? '' : ` ${inQuotes(inner)}`}]\n`;
    const lines = valuesOf(entry, dialect, path).map((value) => {
      const line = dialect.spellings(path.at(-1) ?? '', value).find((each) => roundTrips(dialect, `${header}${each}\n`, path, value));
      if (line !== undefined) return `${line}\n`;
      throw new Error(`${entry.key}: ${dialect.title} cannot hold this ${isWritable(dialect, header, path) ? 'value' : 'key'}`);
    });
    return { path, header, text: lines.join('') };
  });
  return groupBySection(blocks)
    .map((members) => (members[0]?.header ?? '') + members.map(({ text }) => text).join(''))
    .join('\n');
}

/** Returns the values of an entry's lines: several for a list, if the dialect repeats the name. */
function valuesOf({ type, value }: ParsedEntry, dialect: Dialect, path: readonly string[]): readonly (string | boolean)[] {
  if (type === 'boolean') return [value === 'true'];
  const items = type === 'json' && /^\s*\[/.test(value) ? (jsonChildren(value) ?? []).map((item) => jsonValue(item.value)) : [];
  if (!isList(dialect, path, items.length) || items.some((item) => item.type === 'json')) return [variableValue({ type, value })];
  return items.map((item) => (item.type === 'boolean' ? item.value === 'true' : item.value));
}

function roundTrips(dialect: Dialect, text: string, path: readonly string[], value: string | boolean): boolean {
  // Programs differ in whether a carriage return ends a line, and a null character ends a string in C.
  const [only, ...others] = text.includes('\r') || text.includes('\0') ? [] : (tryRead(dialect, text) ?? []);
  return others.length === 0 && only?.path.join('\n') === path.join('\n') && String(only.value) === String(value);
}

function isWritable(dialect: Dialect, header: string, path: readonly string[]): boolean {
  return roundTrips(dialect, `${header}${dialect.spellings(path.at(-1) ?? '', '1')[0]}\n`, path, '1');
}
