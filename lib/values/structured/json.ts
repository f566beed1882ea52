/** Writes entries as JSON, with the content of JSON and YAML entries as data. */
import { isNode, isScalar, visit } from 'yaml';
import { isViolation } from '../violation.ts';
import { formatJson } from '../format-json.ts';
import { JSON_NUMBER } from '../plain-violation.ts';
import { composeYaml, YAML_LEVELS_MAX } from '../yaml.ts';
import { TYPE_TAG, isMergeKey } from '../yaml-merges.ts';
import type { ParsedEntry } from '../entry.ts';
import type { Members, Tree } from './tree.ts';

/** Limit on the text of one entry, which aliases could make many times as long. */
const CHARS_MAX = 16 * 1024 * 1024;

export function writeJson(members: Members): string {
  return formatJson(jsonOf({ kind: 'map', members })) ?? '';
}

/** Returns a tree as JSON in no particular layout. @throws Error naming an entry that JSON cannot express */
export function jsonOf(tree: Tree): string {
  if (tree.kind === 'list') return `[${tree.items.map(jsonOf).join(',')}]`;
  if (tree.kind === 'map') return `{${tree.members.map(([name, member]) => `${JSON.stringify(name)}:${jsonOf(member)}`).join(',')}}`;
  const { type, value } = tree.entry;
  return type === 'text' ? JSON.stringify(value) : type === 'yaml' ? yamlAsJson(tree.entry) : value.trim();
}

/** Converts YAML by the rules of an import: numbers keep their digits, and those that JSON lacks become strings. */
function yamlAsJson({ key, value }: ParsedEntry): string {
  const refusal = (reason: string): Error => new Error(`${key}: its YAML ${reason}, which only --format yaml can write`);
  const documents = composeYaml(value);
  if (isViolation(documents) || documents.length > 1) throw refusal('is not one document');
  const [document] = documents;
  if (document === undefined) return 'null';
  // Each scalar is replaced by its JSON text, which passes through the resolution of aliases and merge keys.
  visit(document, (role, node) => {
    if (role === 'key' && isMergeKey(node)) return;
    if (isNode(node) && node.tag !== undefined && !TYPE_TAG.test(node.tag)) throw refusal('has a tag');
    if (!isScalar(node)) {
      if (role === 'key') throw refusal('has a key that is not text');
    } else node.value = scalarJson(node.value, node.source ?? '', role === 'key');
  });
  let chars = 0;
  const write = (data: unknown, level: number): string => {
    chars += typeof data === 'string' ? data.length : 1;
    if (level > YAML_LEVELS_MAX || chars > CHARS_MAX) throw refusal('has too many aliases');
    if (Array.isArray(data)) return `[${data.map((item) => write(item, level + 1)).join(',')}]`;
    if (data instanceof Map)
      return `{${Array.from(data, ([name, member]) => `${write(name, level)}:${write(member, level + 1)}`).join(',')}}`;
    return typeof data === 'string' ? data : 'null';
  };
  return write(document.toJS({ mapAsMap: true, maxAliasCount: -1 }), 0);
}

function scalarJson(value: unknown, source: string, isKey: boolean): string {
  if (isKey || typeof value === 'string') return JSON.stringify(source);
  if (typeof value !== 'number') return JSON.stringify(value);
  return JSON_NUMBER.test(source) ? source : JSON.stringify(source);
}
