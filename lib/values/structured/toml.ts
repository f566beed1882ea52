/** Writes entries as TOML 1.0, with the content of JSON and YAML entries as tables and arrays. */
import type { Scalar } from 'yaml';
import { jsonChildren } from '../format-json.ts';
import { type Converted as Data, type ConvertedMap as Table, convertYaml, scalarJson } from './convert-yaml.ts';
import { jsonOf } from './json.ts';
import type { Members, Tree } from './tree.ts';

const LEVELS_MAX = 100;
const TIME = String.raw`(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?`;
/** Matches a date, a time, or both. The group is the date. */
const DATE_TIME = new RegExp(String.raw`^(?:(\d{4}-\d\d-\d\d)(?:[T ]${TIME}(?:Z|[-+](?:[01]\d|2[0-3]):[0-5]\d)?)?|${TIME})$`, 'i');

/** @throws Error naming an entry that TOML cannot express */
export function writeToml(members: Members): string {
  return tableText(tableOf(members), []).replace(/^\n/, '');
}

/** Puts the members that become sections last. The order of entries has no meaning, unlike the order within a value. */
function tableOf(members: Members): Table {
  const converted = members.map(([name, tree]) => [name, dataOf(tree)] as const);
  return { members: converted.toSorted(([, a], [, b]) => Number(isSection(a)) - Number(isSection(b))) };
}

function dataOf(tree: Tree): Data {
  if (tree.kind !== 'entry') return tree.kind === 'map' ? tableOf(tree.members) : { items: tree.items.map(dataOf) };
  const { key, type } = tree.entry;
  if (type !== 'yaml') return fromJson(jsonOf(tree), key, 0);
  return convertYaml(tree.entry, (scalar) => beyondJson(scalar) ?? scalarText(scalarJson(scalar), key));
}

/** Writes a scalar that YAML and TOML have, and JSON lacks; null for any other. */
function beyondJson(scalar: Scalar | null): string | null {
  const { value, source = '', type, tag } = scalar ?? {};
  if (typeof value === 'number') return /^[-+]?\.[a-z]/i.test(source) ? source.replace('.', '').toLowerCase() : null;
  const found = type === 'PLAIN' && tag === undefined ? DATE_TIME.exec(source) : null;
  const date = found?.[1];
  // A day that its month lacks moves into the next month.
  return found !== null && (date === undefined || (new Date(date).toJSON() as string | null)?.startsWith(date) === true) ? source : null;
}

function scalarText(json: string, key: string): string {
  if (json === 'null') throw new Error(`${key}: TOML cannot hold null`);
  return json.startsWith('"') ? quoted(JSON.parse(json) as string) : json;
}

function fromJson(json: string, key: string, level: number): Data {
  if (level > LEVELS_MAX) throw new Error(`${key}: it is nested too deeply: at most ${LEVELS_MAX} levels`);
  if (!/^[{[]/.test(json)) return scalarText(json, key);
  const children = (jsonChildren(json) ?? []).map(({ name, value }) => [String(name), fromJson(value, key, level + 1)] as const);
  // Of equal names the last one counts.
  return json.startsWith('[') ? { items: children.map(([, item]) => item) } : { members: [...new Map(children)] };
}

function isTable(data: Data): data is Table {
  return typeof data !== 'string' && 'members' in data;
}

function isSection(data: Data): boolean {
  return typeof data !== 'string' && (isTable(data) || (data.items.length > 0 && data.items.every(isTable)));
}

/** Writes the members of a table in their order. A table before the last plain value must therefore be inline. */
function tableText({ members }: Table, path: readonly string[]): string {
  const inlineCount = members.findLastIndex(([, data]) => !isSection(data)) + 1;
  const lines = members.slice(0, inlineCount).map(([name, data]) => `${nameOf(name)} = ${inlineText(data)}\n`);
  const sections = members.slice(inlineCount).map(([name, data]) => {
    const childPath = [...path, nameOf(name)];
    if (!isTable(data))
      return (typeof data === 'string' ? [] : data.items.filter(isTable))
        .map((item) => `\n[[${childPath.join('.')}]]\n${tableText(item, childPath)}`)
        .join('');
    const text = tableText(data, childPath);
    // The header of a subtable implies this table.
    return text.startsWith('\n') ? text : `\n[${childPath.join('.')}]\n${text}`;
  });
  return [...lines, ...sections].join('');
}

function inlineText(data: Data): string {
  if (typeof data === 'string') return data;
  if (!isTable(data)) return `[${data.items.map(inlineText).join(', ')}]`;
  return data.members.length === 0
    ? '{}'
    : `{ ${data.members.map(([name, member]) => `${nameOf(name)} = ${inlineText(member)}`).join(', ')} }`;
}

function nameOf(name: string): string {
  return /^[\w-]+$/.test(name) ? name : quoted(name);
}

function quoted(text: string): string {
  return JSON.stringify(text).replaceAll('\u007f', '\\u007f');
}
