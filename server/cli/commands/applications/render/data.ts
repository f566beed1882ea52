/** Converts values for templates. JSON and YAML become data, which remembers how it was written. */
import { type Comparable, Drop } from 'liquidjs';
import { type Node, type Scalar, isMap, isPair, isScalar, isSeq } from 'yaml';
import type { Tree } from '../../../../../lib/values/structured/tree.ts';
import { type AnchorNames, yamlFragment } from '../../../../../lib/values/structured/yaml.ts';
import { isViolation } from '../../../../../lib/values/violation.ts';
import { isEmptyDocument } from '../../../../../lib/values/yaml.ts';
import type { YamlPair } from '../../../../../lib/values/yaml-merges.ts';
import { scalarAsJson } from '../../../../../lib/values/yaml-scalars.ts';
import { YamlSource, readStoredYaml, scalarText } from '../../../../../lib/values/yaml-source.ts';
import type { Setting } from '../subscription/settings.ts';
import { jsonData } from '../../../../../lib/values/json-data.ts';

/** Maximum number of characters of a YAML value with its aliases written out, which could make it many times as long. */
const expandedCharsMax = 20_000_000;
const TOO_LARGE = 'its aliases, written out, are more than a template can use';

/** A number that JavaScript would write differently, such as `1.10`, `12345678901234567890` or `1e400`. */
export class WrittenNumber extends Drop implements Comparable {
  readonly text: string;

  constructor(text: string) {
    super();
    this.text = text;
  }

  get size(): number {
    return this.text.length;
  }

  override valueOf(): string {
    return this.text;
  }

  override toString(): string {
    return this.text;
  }

  equals(other: unknown): boolean {
    return Number(this.text) === Number(other instanceof WrittenNumber ? other.text : other);
  }

  gt(other: unknown): boolean {
    return Number(this.text) > Number(other);
  }

  geq(other: unknown): boolean {
    return Number(this.text) >= Number(other);
  }

  lt(other: unknown): boolean {
    return Number(this.text) < Number(other);
  }

  leq(other: unknown): boolean {
    return Number(this.text) <= Number(other);
  }
}

/** A text of YAML that quotes would change for some parser, such as `12:30` or `!secret db`. Only the filter `yaml` sees that. */
export class WrittenText extends Drop {
  readonly #text: string;

  constructor(text: string) {
    super();
    this.#text = text;
  }

  get size(): number {
    return this.#text.length;
  }

  override valueOf(): string {
    return this.#text;
  }

  override toString(): string {
    return this.#text;
  }

  toJSON(): string {
    return this.#text;
  }
}

/** A bare `yes`, `on`, `no` or `off` of YAML. It is printed as it was written, and is a boolean in conditions. */
export class WrittenSwitch extends WrittenText {}

/** What the objects of the data were read from. Whatever a template has computed is absent. */
const origins = new WeakMap<object, () => Tree>();

function withOrigin<T extends object>(data: T, origin: () => Tree): T {
  origins.set(data, origin);
  return data;
}

function entryTree(type: Setting['type'], value: string): Tree {
  return { kind: 'entry', entry: { key: '', type, value } };
}

/** Records the entries of a map from keys to their data, which is then written as an export of them is. */
export function withSettings<T extends object>(config: T, settings: () => readonly Setting[]): T {
  return withOrigin(config, () => ({ kind: 'map', members: settings().map((entry) => [entry.key, { kind: 'entry', entry }]) }));
}

/** @param yaml the number as YAML has it */
function writtenNumber(text: string, yaml: string): number | WrittenNumber {
  if (yaml === text && String(Number(text)) === text && !text.includes('e')) return Number(text);
  return withOrigin(new WrittenNumber(text), () => entryTree('yaml', yaml));
}

/** Converts the value of an entry. @throws Error if it is invalid for its type, which no node would have stored */
export function dataOf({ type, value }: Setting): unknown {
  switch (type) {
    case 'text':
      return value;
    case 'number':
    case 'boolean':
    case 'json':
      return parseJson(value);
    case 'yaml':
      return parseYaml(value);
  }
}

function parseJson(text: string): unknown {
  return jsonData(text, (source) =>
    /^[-\d]/.test(source) && String(Number(source)) !== source ? new WrittenNumber(source) : JSON.parse(source),
  );
}

const numberMark = '\u{10fffd}number';

/** Parses YAML. Documents without content are left out; if more than one is left, returns a list of them. */
function parseYaml(text: string): unknown {
  const parsed = readStoredYaml(text);
  if (isViolation(parsed)) throw new Error(`line ${parsed.line}: ${parsed.detail}`);
  const source = new YamlSource(parsed);
  const convert = yamlConverter(source);
  const contents = parsed.documents.filter((document) => !isEmptyDocument(document)).map((document) => convert(document.contents));
  if (expandedLength(contents, new Map()) > expandedCharsMax) throw new Error(TOO_LARGE);
  const nonEmptyContents = contents.filter((content) => content !== null);
  return nonEmptyContents.length > 1 ? nonEmptyContents : (nonEmptyContents[0] ?? null);
}

/** Returns a function that converts nodes to data. All aliases of an anchor become one object. */
function yamlConverter(source: YamlSource): (node: Node | null) => unknown {
  /** Undefined while a node is being converted. */
  const converted = new Map<Node, object | undefined>();
  /** Equal texts are one object, for filters such as `uniq`. */
  const texts = new Map<string, WrittenText>();
  const scalarOf = (node: Scalar): unknown => {
    const { value, source: text = '' } = node;
    if (value === null || typeof value === 'boolean') return value;
    const yaml = scalarText(node);
    if (typeof value === 'number') return writtenNumber(text, yaml ?? text);
    if (yaml === null) return text;
    const Written = /^(?:yes|on|no|off)$/i.test(yaml) ? WrittenSwitch : WrittenText;
    const written = texts.get(yaml) ?? withOrigin(new Written(text), () => entryTree('yaml', yaml));
    texts.set(yaml, written);
    return written;
  };
  const objectOf = (pairs: Iterable<YamlPair>): object =>
    Object.fromEntries(Array.from(pairs, ({ key, value }) => [source.nameOf(key), convert(value)]));
  const convert = (from: Node | null): unknown => {
    const node = source.resolveAlias(from);
    if (isScalar(node)) return scalarOf(node);
    if (!isMap(node) && !isSeq(node)) return null;
    if (converted.has(node)) return converted.get(node) ?? fail(TOO_LARGE);
    converted.set(node, undefined);
    const data = isMap(node)
      ? objectOf(source.membersOf(node).values())
      : node.items.map((item) => (isPair(item) ? objectOf([item as YamlPair]) : convert(item as Node)));
    converted.set(node, data);
    return withOrigin(data, () => entryTree('yaml', source.blockOf(node)));
  };
  return convert;
}

function fail(message: string): never {
  throw new Error(message);
}

/** Returns the approximate length of data as text. All aliases of an anchor are one object, which is measured once. */
function expandedLength(value: unknown, lengths: Map<object, number>): number {
  if (typeof value === 'string' || value instanceof WrittenText) return value.valueOf().length + 1;
  if (typeof value !== 'object' || value === null || value instanceof WrittenNumber) return 1;
  const cached = lengths.get(value);
  if (cached !== undefined) return cached;
  let length = 1;
  for (const [name, inner] of Object.entries(value)) length += name.length + expandedLength(inner, lengths);
  lengths.set(value, length);
  return length;
}

/** Formats a value as JSON, on one line or indented by `indent` spaces per level. */
export function toJson(value: unknown, indent = 0): string {
  const numbers = new Map<string, string>();
  const text = JSON.stringify(
    value,
    (_, inner: unknown) => {
      if (!(inner instanceof WrittenNumber)) return inner;
      const mark = `${numberMark}${numbers.size}`;
      numbers.set(JSON.stringify(mark), scalarAsJson(inner.text));
      return mark;
    },
    indent,
  ) as string | undefined;
  if (numbers.size === 0) return text ?? 'null';
  return (text ?? '').replaceAll(/"\u{10fffd}number\d+"/gu, (mark) => numbers.get(mark) ?? mark);
}

/**
 * Formats a value as YAML without a final line end. What comes from a YAML value stays as it was written.
 *
 * @param anchors the names that the file has so far
 */
export function toYaml(value: unknown, indent = 0, anchors: AnchorNames = new Set()): string {
  return yamlFragment(treeOf(value), indent, anchors);
}

function treeOf(value: unknown): Tree {
  if (typeof value === 'string') return entryTree('text', value);
  if (typeof value === 'number' && !Number.isFinite(value))
    return entryTree('yaml', String(value).replace('Infinity', '.inf').replace('NaN', '.nan'));
  if (typeof value !== 'object' || value === null) return entryTree('json', toJson(value));
  const origin = origins.get(value);
  if (origin !== undefined) return origin();
  if (value instanceof WrittenNumber) return entryTree('json', value.text);
  if (Array.isArray(value)) return { kind: 'list', items: value.map(treeOf) };
  return { kind: 'map', members: Object.entries(value).map(([name, member]) => [name, treeOf(member)]) };
}
