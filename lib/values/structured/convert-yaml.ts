/** Converts a YAML entry for a format that has no aliases, merge keys or tags. */
import { type Scalar, isNode, isScalar, visit } from 'yaml';
import { isViolation } from '../violation.ts';
import { composeYaml, YAML_LEVELS_MAX } from '../yaml.ts';
import { TYPE_TAG, isMergeKey } from '../yaml-merges.ts';
import { scalarAsJson } from '../yaml-scalars.ts';
import type { ParsedEntry } from '../entry.ts';

/** Limit on the text of one entry, which aliases could make many times as long. */
const CHARS_MAX = 16 * 1024 * 1024;

/** A scalar as the other format writes it, a list or a map. */
export type Converted = string | { readonly items: readonly Converted[] } | ConvertedMap;

export interface ConvertedMap {
  readonly members: readonly (readonly [string, Converted])[];
}

/** @param writeScalar gets null for a value that is left out. @throws Error naming an entry that only YAML can express */
export function convertYaml({ key, value }: ParsedEntry, writeScalar: (scalar: Scalar | null) => string): Converted {
  const refusal = (reason: string): Error => new Error(`${key}: its YAML ${reason}, which only --format yaml can write`);
  const documents = composeYaml(value);
  if (isViolation(documents) || documents.length > 1) throw refusal('is not one document');
  const [document] = documents;
  if (document === undefined) return writeScalar(null);
  // Each scalar is replaced by its text, which passes through the resolution of aliases and merge keys.
  visit(document, (role, node) => {
    if (role === 'key' && isMergeKey(node)) return;
    if (isNode(node) && node.tag !== undefined && !TYPE_TAG.test(node.tag)) throw refusal('has a tag');
    if (isScalar(node)) node.value = role === 'key' ? JSON.stringify(node.source ?? '') : writeScalar(node);
    else if (role === 'key') throw refusal('has a key that is not text');
  });
  let chars = 0;
  const convert = (data: unknown, level: number): Converted => {
    chars += typeof data === 'string' ? data.length : 1;
    if (level > YAML_LEVELS_MAX || chars > CHARS_MAX) throw refusal('has too many aliases');
    if (Array.isArray(data)) return { items: data.map((item) => convert(item, level + 1)) };
    if (!(data instanceof Map)) return typeof data === 'string' ? data : writeScalar(null);
    const members = Array.from(data as Map<string, unknown>, ([name, member]) => {
      chars += name.length;
      return [JSON.parse(name) as string, convert(member, level + 1)] as const;
    });
    return { members };
  };
  return convert(document.toJS({ mapAsMap: true, maxAliasCount: -1 }), 0);
}

export function scalarJson(scalar: Scalar | null): string {
  const { value = null, source = '' } = scalar ?? {};
  return typeof value === 'number' ? scalarAsJson(source) : JSON.stringify(typeof value === 'string' ? source : value);
}
