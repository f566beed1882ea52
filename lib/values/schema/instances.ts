/** Parses the value of an entry into the data that schemas validate. */
import { isCollection, isMap, isNode, isScalar } from 'yaml';
import type { EntryType } from '../../contract/model.ts';
import { isFault } from '../fault.ts';
import { readJson } from '../json.ts';
import { composeYaml, type YamlDocument } from '../yaml.ts';

export interface Instance {
  readonly data: unknown;
  /** Returns where the member at a path begins in the text. */
  readonly offsetOf: (path: readonly string[]) => number;
}

function jsonOffset(text: string, path: readonly string[]): number {
  const open: (string | number)[] = [];
  let offset = 0;
  readJson(text, (kind, start, end) => {
    const last = open.at(-1);
    if (kind === 'name') open[open.length - 1] = JSON.parse(text.slice(start, end)) as string;
    else if (kind === '}' || kind === ']') open.pop();
    else if (kind === ',' && typeof last === 'number') open[open.length - 1] = last + 1;
    else if (kind !== ',' && kind !== ':') {
      if (open.length === path.length && open.every((step, at) => String(step) === path[at])) offset = start;
      if (kind === '{' || kind === '[') open.push(kind === '[' ? 0 : '');
    }
  });
  return offset;
}

/** A path through an alias or a merge key ends there. */
function yamlOffset(document: YamlDocument, path: readonly string[]): number {
  let node: unknown = document.contents;
  for (const step of path) {
    if (!isCollection(node)) break;
    const next: unknown = isMap(node)
      ? node.items.find(({ key }) => isScalar(key) && String(key.value) === step)?.value
      : node.items[Number(step)];
    if (!isNode(next)) break;
    node = next;
  }
  return isNode(node) ? (node.range?.[0] ?? 0) : 0;
}

/**
 * Returns one instance, or one for each YAML document that is not empty. YAML without content is `null`.
 *
 * @throws if the value is not valid for its type, or if its YAML aliases are circular or expand too far
 */
export function instancesOf(type: EntryType, value: string): readonly Instance[] {
  if (type === 'text') return [{ data: value, offsetOf: () => 0 }];
  if (type !== 'yaml') return [{ data: JSON.parse(value) as unknown, offsetOf: (path) => jsonOffset(value, path) }];
  const documents = composeYaml(value, { merge: true });
  if (isFault(documents)) throw new SyntaxError(documents.detail);
  const instances = documents
    .filter(({ contents }) => contents !== null && contents.range[1] > contents.range[0])
    .map((document): Instance => ({
      // Schemas describe JSON. `.nan` would satisfy every range, and becomes null.
      data: JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 1000 }))) as unknown,
      offsetOf: (path) => yamlOffset(document, path),
    }));
  return instances.length > 0 ? instances : [{ data: null, offsetOf: () => 0 }];
}
