/** Extends the secret fields that the scanner finds in a document to the scalars that a diff has to hide. */
import { isAlias, isMap, isNode, isScalar, isSeq } from 'yaml';
import { linePrefix, matchAt, skipProperties } from '../contract/field-syntax.ts';
import { type SecretField, secretFields } from '../contract/secret-fields.ts';
import { certaintyOf } from '../contract/secret-names.ts';
import { isViolation } from './violation.ts';
import { readYaml } from './yaml.ts';

const REST_OF_LINE = /[^\r\n]*/y;
const NEXT_INDENT = /\s*/y;
const NEXT_OPTION = / +--\w/y;
/** Each field inside a scalar may extend to its end, so their number is limited. */
const INNER_FIELDS_MAX = 64;
/** The members that identify an item of a list, wherever it moves. */
const ITEM_NAMES = ['name', 'username', 'user'];

export interface Part {
  /** The same for a field in every version of its value. */
  readonly id: string;
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** The type of a scalar. */
  readonly kind: string;
  /** `inside`: the scalar has secrets among other text, as a URL or a command line does. */
  readonly secrecy: 'none' | 'inside' | 'whole';
}

export interface Parts {
  /** In the order of the text, and without overlaps. */
  readonly parts: readonly Part[];
  /** What the scanner has found, to recognize copies. */
  readonly secrets: readonly string[];
  /** The text of secrets that hiding the parts would leave, as in a comment or behind an alias. */
  readonly remains: readonly string[];
}

const textOf = (node: unknown): string => (isScalar(node) ? (typeof node.value === 'string' ? node.value : (node.source ?? '')) : '');
const sortedFields = (value: string): readonly SecretField[] => [...secretFields(value)].toSorted((a, b) => a.start - b.start);

function nameOf(item: unknown): string | undefined {
  const name = isMap(item) ? ITEM_NAMES.map((key) => textOf(item.get(key, true))).find((text) => text !== '') : undefined;
  return name === undefined ? undefined : `=${name.slice(0, 256)}`;
}

/** Numbers the parts that have the same id. */
function withUniqueIds(parts: readonly Part[]): readonly Part[] {
  const counts = new Map<string, number>();
  return parts.map((part) => {
    const count = counts.get(part.id) ?? 0;
    counts.set(part.id, count + 1);
    return { ...part, id: `${count} ${part.id}` };
  });
}

/** The scalars and aliases of a JSON or YAML value. Both are read as YAML, which keeps the position of every node. */
function scalarsOf(value: string): readonly Part[] | null {
  const parsed = readYaml(value);
  if (isViolation(parsed)) return null;
  const scalars: Part[] = [];
  const walk = (node: unknown, id: string, name = ''): void => {
    if (isSeq(node)) for (const [at, item] of node.items.entries()) walk(item, `${id}/${nameOf(item) ?? at}`);
    else if (isMap(node))
      for (const item of node.items) {
        const key = textOf(item.key).slice(-256);
        const label = key === 'value' ? textOf(node.get('name', true) ?? node.get('key', true)).slice(-256) : key;
        walk(item.value, `${id}/${key}`, label);
      }
    else if (isNode(node) && (textOf(node) !== '' || isAlias(node))) {
      const [start = 0, last = 0] = node.range ?? [];
      const [from = 0, to = 0] = parsed.targets.get(node)?.range ?? [];
      const end = start + value.slice(start, last).trimEnd().length;
      const kind = isScalar(node) ? (node.value === null ? 'null' : typeof node.value) : 'alias';
      const text = isAlias(node) ? value.slice(from, to) : textOf(node);
      // The parser also knows a name that is too far from its value for the scanner.
      scalars.push({ id, start, end, text, kind, secrecy: kind === 'null' || certaintyOf(name, text) === null ? 'none' : 'whole' });
    }
  };
  for (const [at, { contents }] of parsed.documents.entries()) walk(contents, String(at));
  return scalars;
}

/** Returns every scalar of a document, and marks those that a secret field touches; null if the value cannot be parsed. */
export function documentParts(value: string): Parts | null {
  const scalars = scalarsOf(value);
  if (scalars === null) return null;
  const [fields, parts, remains] = [sortedFields(value), [...scalars], [] as string[]];
  let [first, remainsEnd] = [0, 0];
  for (const field of fields) {
    const start = skipProperties(value, field.start);
    while ((scalars[first]?.end ?? Infinity) <= start) first += 1;
    if (field.isCertain && (scalars[first]?.start ?? Infinity) > start && field.end > remainsEnd) {
      remainsEnd = field.end + matchAt(REST_OF_LINE, value, field.end).length;
      remains.push(value.slice(field.start, remainsEnd));
    }
    for (let at = first, part = scalars[at]; part !== undefined && part.start < field.end; at += 1, part = scalars[at]) {
      // A pair keeps its identity when it moves in its list.
      const id = field.isLabelled === true ? part.id.replace(/\/\d+(?=(?:\/[^/]*)?$)/, () => `/${field.name}`) : (parts[at] ?? part).id;
      parts[at] = { ...part, id, secrecy: start > part.start && parts[at]?.secrecy !== 'whole' ? 'inside' : 'whole' };
    }
  }
  const aliased = new Set(parts.filter(({ secrecy, kind }) => secrecy !== 'none' && kind === 'alias').map(({ text }) => text));
  const secrets = fields.filter(({ isCertain }) => isCertain).map(({ text }) => text);
  return { parts: withUniqueIds(parts), secrets, remains: [...remains, ...aliased] };
}

/** Whether a value without an end mark may go on in the next line, or is defined elsewhere. */
function mayContinue(value: string, start: number, end: number): boolean {
  const space = matchAt(NEXT_INDENT, value, end);
  const nextIndent = end + space.length === value.length ? 0 : space.length - space.lastIndexOf('\n') - 1;
  const line = value.slice(start, end).trimEnd();
  const isUnfinished = /^(?:["'`*(]|<<)|[\\([{]$/.test(line);
  return isUnfinished || nextIndent > (/^[ \t]*/.exec(linePrefix(value, start))?.[0].length ?? 0);
}

/** The text of a field inside a scalar, up to where it ends at the latest; null if that is unknown. */
function extentOf(value: string, { name, start, end, text, isClosed, isLabelled }: SecretField): string | null {
  if (isClosed) return value.slice(start, end);
  const lineEnd = end + matchAt(REST_OF_LINE, value, end).length;
  // The password of a URL may contain `@`. The scanner reads only the start of other credentials.
  if (name === '') return text.startsWith('://') ? value.slice(start, value.lastIndexOf('@', lineEnd) + 1) : null;
  if (isLabelled === true && /^[\w.!@%+/=-]+$/.test(value.slice(start, end)) && matchAt(NEXT_OPTION, value, end) !== '') return text;
  return mayContinue(value, start, lineEnd) ? null : value.slice(start, lineEnd);
}

/** What has to stay equal for the secrets of a scalar to be unchanged: their names and texts, or in doubt all of it. */
export function secretTextOf({ text, secrecy }: Part): string {
  const fields = (secrecy === 'inside' ? sortedFields(text) : []).filter(
    ({ start, end }, at, all) => start !== all[at - 1]?.start || end !== all[at - 1]?.end,
  );
  // Only the text around them tells two fields of one name apart, as the sections of an INI file do.
  if (fields.length === 0 || fields.length > INNER_FIELDS_MAX || new Set(fields.map(({ name }) => name)).size < fields.length) return text;
  const extents = fields.map((field) => [field.name, extentOf(text, field)]);
  return extents.some(([, extent]) => extent === null) ? text : JSON.stringify(extents);
}
