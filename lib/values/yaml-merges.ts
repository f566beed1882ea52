/** The rules for merge keys: a map has at most one `<<`, whose value is a map or a list of maps. */
import { type Node, type Pair, type Scalar, type YAMLMap, isAlias, isMap, isScalar, isSeq } from 'yaml';

export const CORE_TAG = 'tag:yaml.org,2002:';
/** The standard tags that only state a type which a value can also have without them. */
export const TYPE_TAG = /^tag:yaml\.org,2002:(?:str|int|float|bool|null|timestamp|map|seq)$/;

const REPEATED = 'the key "<<" occurs twice in this map: merge a list instead, as in <<: [*a, *b], where the first one wins';
const NO_MAP = '"<<" needs a map, the alias of one, or a list of those: write <<: *name, with the "*" and without quotes';
const TAGGED = '"<<" cannot follow a tag such as !include: write the map itself, or store the whole file as text';
const CIRCULAR = '"<<" cannot merge a map that contains it: put the anchor on a map of its own';

export type YamlPair = Pair<Node, Node | null>;
/** Node of each alias: the last one before it that has its anchor. */
export type AliasTargets = ReadonlyMap<Node, Node>;

/** Whether the library has resolved a node as a merge key, which it marks with a symbol. */
export function isMergeKey(node: unknown): boolean {
  return isScalar(node) && typeof node.value === 'symbol';
}

/** Returns the nodes that the value of a merge key names, in the order of their precedence. */
export function mergeSources(value: Node | null, targets: AliasTargets): readonly (Node | null)[] {
  const resolve = (node: Node | null): Node | null => (isAlias(node) ? (targets.get(node) ?? null) : node);
  const source = resolve(value);
  return isSeq<Node>(source) && hasOwnTag(source) ? source.items.map(resolve) : [source];
}

/**
 * Returns the first fault in the merge keys of a map. A `<<` that cannot be merged becomes an ordinary key, so that readers of a stored
 * value meet only valid merges, and lose nothing.
 */
export function checkMerges(map: YAMLMap, targets: AliasTargets): { readonly offset: number; readonly detail: string } | null {
  let fault = null;
  const seen = new Set<boolean>();
  for (const { key, value } of map.items as YamlPair[]) {
    if (!isScalar(key) || !(isMergeKey(key) || key.value === '<<')) continue;
    const isMerge = isMergeKey(key);
    const invalid = isMerge ? sourceFault(key, mergeSources(value, targets)) : null;
    const detail = seen.has(isMerge) ? REPEATED : invalid;
    seen.add(isMerge);
    if (detail !== null) fault ??= { offset: key.range?.[0] ?? 0, detail };
    // The library merges at every `<<` without quotes, whatever its tag.
    if (!isMerge || invalid !== null) Object.assign(key, { value: key.source, type: 'QUOTE_DOUBLE', addToJSMap: undefined });
  }
  return fault;
}

function sourceFault(key: Scalar, sources: readonly (Node | null)[]): string | null {
  const offset = key.range?.[0] ?? 0;
  for (const source of sources) {
    if (source?.tag !== undefined && !hasOwnTag(source)) return TAGGED;
    if (!isMap(source)) return NO_MAP;
    const [start = 0, end = 0] = source.range ?? [];
    if (start <= offset && offset < end) return CIRCULAR;
  }
  return null;
}

/** Whether a node has no tag, or is a map with `!!map` or a list with `!!seq`. */
export function hasOwnTag(node: Node): boolean {
  return node.tag === undefined || (!isScalar(node) && node.tag === CORE_TAG + (isMap(node) ? 'map' : 'seq'));
}
