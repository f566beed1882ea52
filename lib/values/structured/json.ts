/** Writes entries as JSON, with the content of JSON and YAML entries as data. */
import { formatJson } from '../format-json.ts';
import { type Converted, convertYaml, scalarJson } from './convert-yaml.ts';
import type { Members, Tree } from './tree.ts';

export function writeJson(members: Members): string {
  return formatJson(jsonOf({ kind: 'map', members })) ?? '';
}

/** Returns a tree as JSON in no particular layout. @throws Error naming an entry that JSON cannot express */
export function jsonOf(tree: Tree): string {
  if (tree.kind === 'list') return `[${tree.items.map(jsonOf).join(',')}]`;
  if (tree.kind === 'map') return `{${tree.members.map(([name, member]) => `${JSON.stringify(name)}:${jsonOf(member)}`).join(',')}}`;
  const { type, value } = tree.entry;
  return type === 'text' ? JSON.stringify(value) : type === 'yaml' ? textOf(convertYaml(tree.entry, scalarJson)) : value.trim();
}

function textOf(data: Converted): string {
  if (typeof data === 'string') return data;
  if ('items' in data) return `[${data.items.map(textOf).join(',')}]`;
  return `{${data.members.map(([name, member]) => `${JSON.stringify(name)}:${textOf(member)}`).join(',')}}`;
}
