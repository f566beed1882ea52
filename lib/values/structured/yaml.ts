/** Writes entries as YAML, with the source of JSON and YAML entries in their places. */
import { isCollection } from 'yaml';
import { isViolation } from '../violation.ts';
import { formatJson } from '../format-json.ts';
import { composeYaml } from '../yaml.ts';
import { yamlString } from '../yaml-text.ts';
import type { ParsedEntry } from '../entry.ts';
import type { Members, Tree } from './tree.ts';

const MARKER = /^(?:---|\.\.\.)(?:\s|$)/m;

export function writeYaml(members: Members): string {
  return members.length === 0 ? '{}\n' : `${treeText({ kind: 'map', members }, 0).slice(1)}\n`;
}

/** Returns what follows a colon or a dash: a space and a value, or lines that are indented to `column`. */
function treeText(tree: Tree, column: number): string {
  if (tree.kind === 'entry') return entryText(tree.entry, column);
  const start = `\n${' '.repeat(column)}`;
  if (tree.kind === 'map')
    return tree.members.map(([name, member]) => `${start}${yamlString(name, null)}:${treeText(member, column + 2)}`).join('');
  return tree.items
    .map((item) => {
      const text = treeText(item, column + 2);
      return `${start}-${item.kind === 'entry' ? text : ` ${text.trimStart()}`}`;
    })
    .join('');
}

function entryText({ type, value }: ParsedEntry, column: number): string {
  if (type === 'number' || type === 'boolean') return ` ${value}`;
  const source = (type === 'json' ? (formatJson(value) ?? value) : value.replace(/^\ufeff?(?:---[ \t]*\r?\n)?/, '')).replace(/\r?\n$/, '');
  // Several documents cannot be part of one.
  if (type === 'text' || MARKER.test(source)) return ` ${yamlString(value, column)}`;
  if (source === '') return '';
  if (!source.includes('\n') && !isBlock(source)) return ` ${source}`;
  return source
    .split('\n')
    .map((line) => (line === '' ? '\n' : `\n${' '.repeat(column)}${line}`))
    .join('');
}

function isBlock(source: string): boolean {
  const documents = composeYaml(source);
  const contents = isViolation(documents) ? null : documents[0]?.contents;
  return isCollection(contents) && contents.flow !== true;
}
