/** Reads the entries of a YAML document, with their values as they are written in it. */
import { type Node, type Scalar, type YAMLMap, type YAMLSeq, isCollection, isMap, isScalar, visit } from 'yaml';
import type { ParsedEntry } from './entry.ts';
import { type ValueViolation, violationAt, isViolation, lineFinder } from './violation.ts';
import { JSON_NUMBER } from './plain-violation.ts';
import { type Shape, childKey, flattens, separatorNote } from './shape.ts';
import { multiDocumentError } from './whole-file.ts';
import { type ParsedYaml, YAML_LEVELS_MAX, composeYaml, isEmptyDocument, readYamlInput } from './yaml.ts';
import { CORE_TAG, TYPE_TAG, type YamlPair, hasOwnTag, isMergeKey } from './yaml-merges.ts';
import { DATE_IN_1_1, TYPED_IN_1_1, YAML_NULL, isCommonNumber, isKeptAsWritten } from './yaml-scalars.ts';
import { TOO_DEEP, YamlSource } from './yaml-source.ts';

/** Limit on the text copied for aliases, which could make a document many times as long. */
const COPIED_CHARS_MAX = 64 * 1024 * 1024;
/** Limit on the entries that aliases may add to a flattened document. */
const COPIED_ENTRIES_MAX = 100_000;
/** Aliases become references to one object, so their number does not matter. */
const ANY_ALIASES = { maxAliasCount: -1 } as const;

const SPACE_NOTE = 'it is stored as text, because a no-break space follows its colon: for a map, replace that with a space';
const KEY_NOTE = 'a name in its key is stored as text, and exported in quotes, though YAML parsers may read it as another type: quote it';
const TAG_NOTE = 'it is stored as YAML with its tag, which a program gets as part of the value';
const BARE_TAG = 'YAML reads this as a tag without a value; text that begins with "!" needs quotes';
const WRONG_TAG = 'its value does not have the type that its tag states: correct the value, or remove the tag';

/** A member of a map or an item of a list. */
interface Child {
  readonly name: string | number;
  readonly offset: number;
  readonly value: Node | null;
  /** Whether some parsers read its name as something other than text. */
  readonly hasTypedName?: boolean;
}

/** Returns the entries of the map in a text; null when it contains none. */
export function yamlEntries(source: string, shape: Shape = {}): readonly ParsedEntry[] | ValueViolation | null {
  const text = withoutMergeTags(source);
  const parsed = readYamlInput(text);
  if (isViolation(parsed)) return parsed;
  const documents = parsed.documents.filter((document) => !isEmptyDocument(document));
  const [document, second] = documents;
  if (second !== undefined) return violationAt(text, second.contents?.range?.[0] ?? 0, multiDocumentError(documents.length, text));
  return isMap(document?.contents) ? new EntryParser(parsed).entries(document.contents, shape) : null;
}

/** Returns the entries of each document that is not empty; null unless all of them are maps. */
export function yamlDocuments(source: string, shape: Shape): readonly (readonly ParsedEntry[])[] | ValueViolation | null {
  const parsed = readYamlInput(withoutMergeTags(source));
  if (isViolation(parsed)) return parsed;
  const parser = new EntryParser(parsed);
  const documents: (readonly ParsedEntry[])[] = [];
  for (const { contents } of parsed.documents.filter((document) => !isEmptyDocument(document))) {
    const entries = isMap(contents) ? parser.entries(contents, shape) : null;
    if (entries === null || isViolation(entries)) return entries;
    documents.push(entries);
  }
  return documents.length === 0 ? null : documents;
}

/** Returns the content of the first document by the rules of YAML 1.2; null when the text is not YAML. */
export function yamlData(text: string): unknown {
  const parsed = readYamlInput(text);
  return isViolation(parsed) ? null : parsed.documents[0]?.toJS(ANY_ALIASES);
}

/** Returns the content of all documents with scalars as they are written: `0644` and `1.10` are texts, and null is an empty one. */
export function yamlTexts(text: string): readonly unknown[] | ValueViolation {
  const parsed = readYamlInput(text);
  if (isViolation(parsed)) return parsed;
  return parsed.documents.map((document): unknown => {
    visit(document, {
      Scalar: (_, node) => {
        if (node.value === null) node.value = '';
        else if (typeof node.value !== 'string') node.value = node.source ?? '';
      },
    });
    return document.toJS(ANY_ALIASES);
  });
}

/** Removes the tag that yq and SOPS write before each `<<`, so that it does not change the text of a nested value. */
function withoutMergeTags(text: string): string {
  const documents = text.includes('!!merge <<') ? composeYaml(text) : [];
  const starts = new Set<number | undefined>();
  for (const document of isViolation(documents) ? [] : documents)
    visit(document, { Scalar: (_, node) => void (isMergeKey(node) && starts.add(node.range?.[0])) });
  return text.replaceAll(/!!merge (?=<<)/g, (tag, at: number) => (starts.has(at + tag.length) ? '' : tag));
}

class EntryParser {
  readonly #text: string;
  readonly #source: YamlSource;
  readonly #lineAt: (offset: number) => number;
  #copiedChars = 0;
  #entryCount = 0;

  constructor(parsed: ParsedYaml) {
    this.#text = parsed.text;
    this.#source = new YamlSource(parsed);
    this.#lineAt = lineFinder(parsed.text);
  }

  entries(root: YAMLMap, shape: Shape): readonly ParsedEntry[] | ValueViolation {
    const entries: ParsedEntry[] = [];
    const add = (collection: YAMLMap | YAMLSeq, parent: string | null, level: number): ValueViolation | null => {
      const clash = isMap(collection) ? this.#nameClash(collection) : null;
      if (clash !== null) return clash;
      for (const child of this.#children(collection)) {
        const first = entries.length;
        const violation = addChild(child, parent === null ? String(child.name) : childKey(parent, child.name, shape), level);
        if (violation !== null) return violation;
        // For Spring, every name is text.
        const noted = child.hasTypedName === true && shape.springProfiles === undefined ? entries[first] : undefined;
        if (noted !== undefined && noted.note?.includes(KEY_NOTE) !== true)
          entries[first] = { ...noted, note: noted.note === undefined ? KEY_NOTE : `${noted.note}; ${KEY_NOTE}` };
      }
      return null;
    };
    const addChild = ({ offset, value: child }: Child, key: string, level: number): ValueViolation | null => {
      const node = this.#source.resolveAlias(child);
      if (this.#copiedChars > COPIED_CHARS_MAX || level > YAML_LEVELS_MAX || this.#entryCount > COPIED_ENTRIES_MAX + this.#text.length) {
        const detail = 'its aliases, written out, are more than an import can hold: import it as a file, which stays as it is';
        return violationAt(this.#text, offset, detail);
      }
      if (isCollection(node) && hasOwnTag(node) && flattens(isMap(node) ? 'map' : 'list', shape) && !this.#isEmpty(node))
        return add(node, key, level + 1);
      const value = shape.springProfiles === undefined ? this.#value(node) : this.#springValue(node);
      if (value === null) return null;
      this.#copiedChars += value.value.length;
      this.#entryCount += 1;
      entries.push({ key, ...separatorNote(key, level + 1, shape), ...value, explicitType: true, line: this.#lineAt(offset) });
      return null;
    };
    return add(root, null, 0) ?? entries;
  }

  #isEmpty(node: YAMLMap | YAMLSeq): boolean {
    return (isMap(node) ? this.#source.membersOf(node).size : node.items.length) === 0;
  }

  #children(node: YAMLMap | YAMLSeq): readonly Child[] {
    if (!isMap(node)) return (node.items as Node[]).map((value, name) => ({ name, offset: value.range?.[0] ?? 0, value }));
    return Array.from(this.#source.membersOf(node), ([name, { key, value }]) => ({
      name,
      offset: key.range?.[0] ?? 0,
      value,
      hasTypedName: isTyped(this.#source.resolveAlias(key)),
    }));
  }

  /** Finds keys that differ for the parser, such as `1` and `"1"`, but would name one entry. */
  #nameClash(map: YAMLMap): ValueViolation | null {
    for (const pair of map.items as YamlPair[]) {
      const name = this.#source.nameOf(pair.key);
      const last = isMergeKey(pair.key) || name === '' ? pair : this.#source.membersOf(map).get(name);
      if (last !== pair)
        return violationAt(this.#text, last?.key.range?.[0] ?? 0, `the key ${JSON.stringify(name)} occurs twice in this map`);
    }
    return null;
  }

  /** Spring flattens an empty list and null to the empty text, and an empty map to nothing. */
  #springValue(node: Node | null): Omit<ParsedEntry, 'key'> | null {
    if (isCollection(node) && node.items.length === 0) return isMap(node) ? null : { value: '', type: 'text' };
    const value = this.#value(node);
    return value.type === 'yaml' && YAML_NULL.test(value.value) ? { ...value, value: '', type: 'text' } : value;
  }

  #value(node: Node | null): Omit<ParsedEntry, 'key'> {
    if (node === null) return { value: '', type: 'yaml' };
    const { tag } = node;
    if (isScalar(node) && (tag === undefined || tag === '!' || TYPE_TAG.test(tag))) return scalarValue(node);
    if (isScalar(node) && node.type === 'PLAIN' && node.source === '') return { value: '', type: 'text', fault: BARE_TAG };
    if (!hasOwnTag(node) && TYPE_TAG.test(tag ?? '')) return { value: '', type: 'yaml', fault: WRONG_TAG };
    const { text, tooDeep } = this.#source.textOf(node);
    if (!tooDeep) return { value: text, type: 'yaml', ...(isScalar(node) && tag?.startsWith(CORE_TAG) === true && { note: TAG_NOTE }) };
    this.#copiedChars += text.length;
    return { value: '', type: 'yaml', fault: TOO_DEEP };
  }
}

/** Whether some parsers read a node as something other than text. */
function isTyped(node: Node | null): boolean {
  if (!isScalar(node)) return false;
  const { value, source = '', tag, type } = node;
  return typeof value !== 'string' || (type === 'PLAIN' && tag === undefined && (TYPED_IN_1_1.test(source) || DATE_IN_1_1.test(source)));
}

/** Converts a scalar whose tag, if it has one, only states a type. SOPS removes such tags, and yq adds them. */
function scalarValue({ value, source: written = '', tag, type }: Scalar): Omit<ParsedEntry, 'key'> {
  // Without its tag, `!!float 1` would be an integer.
  const source = tag === `${CORE_TAG}float` && /^[-+]?\d[\d_]*$/.test(written) ? `${written}.0` : written;
  if (tag === '!' && type === 'PLAIN' && source === '') return { value: '', type: 'text', fault: BARE_TAG };
  const isString = tag === undefined ? type !== 'PLAIN' : tag === '!' || tag === `${CORE_TAG}str`;
  if (isString) return { value: source, type: 'text' };
  if (typeof value === 'boolean') return { value: String(value), type: 'boolean' };
  if (tag !== undefined && typeof value === 'string' && !isOlderNumber(tag, source)) return { value: '', type: 'text', fault: WRONG_TAG };
  if (tag === undefined ? isCommonNumber(source) : JSON_NUMBER.test(source)) return { value: source, type: 'number' };
  if (isKeptAsWritten(source)) return { value: source, type: 'yaml' };
  return { value: source, type: 'text', ...(source.includes(':\u00a0') && { note: SPACE_NOTE }) };
}

/** Whether a tagged scalar is a number that only YAML 1.1 has, such as `!!int 1_000`. */
function isOlderNumber(tag: string, source: string): boolean {
  const fitsTag = tag === `${CORE_TAG}float` || (tag === `${CORE_TAG}int` && !source.includes('.'));
  return fitsTag && /\d/.test(source) && TYPED_IN_1_1.test(source);
}
