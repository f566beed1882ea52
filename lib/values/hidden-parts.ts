/** Extends the secret fields that the scanner finds in a value to the parts that a diff has to hide. */
import { isAlias, isMap, isNode, isScalar, isSeq } from 'yaml';
import { linePrefix, matchAt, skipProperties } from '../contract/field-syntax.ts';
import { type SecretField, secretFields } from '../contract/secret-fields.ts';
import { isViolation } from './violation.ts';
import { readYaml } from './yaml.ts';

/** Larger documents are read as text, because parsing them would stall a page. */
const PARSED_CHARS_MAX = 256 * 1024;
const REST_OF_LINE = /[^\r\n]*/y;
const NEXT_INDENT = /\s*/y;

export interface Part {
  /** The same for a field in every version of its value. */
  readonly id: string;
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** The type of a scalar. */
  readonly kind: string;
  readonly isSecret: boolean;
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
  const parsed = value.length <= PARSED_CHARS_MAX ? readYaml(value) : null;
  if (parsed === null || isViolation(parsed)) return null;
  const scalars: Part[] = [];
  const walk = (node: unknown, id: string): void => {
    if (isSeq(node)) for (const [at, item] of node.items.entries()) walk(item, `${id}/${at}`);
    else if (isMap(node)) for (const item of node.items) walk(item.value, `${id}/${textOf(item.key).slice(0, 256)}`);
    else if (isNode(node) && (textOf(node) !== '' || isAlias(node))) {
      const [start = 0, last = 0] = node.range ?? [];
      const [from = 0, to = 0] = parsed.targets.get(node)?.range ?? [];
      const end = start + value.slice(start, last).trimEnd().length;
      const kind = isScalar(node) ? (node.value === null ? 'null' : typeof node.value) : 'alias';
      scalars.push({ id, start, end, text: isAlias(node) ? value.slice(from, to) : textOf(node), kind, isSecret: false });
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
    if ((scalars[first]?.start ?? Infinity) > start && field.end > remainsEnd) {
      remainsEnd = field.end + matchAt(REST_OF_LINE, value, field.end).length;
      remains.push(value.slice(field.start, remainsEnd));
    }
    for (let at = first, part = scalars[at]; part !== undefined && part.start < field.end; at += 1, part = scalars[at]) {
      // A pair keeps its identity when it moves in its list.
      const id = field.isLabelled === true ? part.id.replace(/\/\d+(?=(?:\/[^/]*)?$)/, () => `/${field.name}`) : (parts[at] ?? part).id;
      parts[at] = { ...part, id, isSecret: true };
    }
  }
  const aliased = new Set(parts.filter(({ isSecret, kind }) => isSecret && kind === 'alias').map(({ text }) => text));
  return { parts: withUniqueIds(parts), secrets: fields.map(({ text }) => text), remains: [...remains, ...aliased] };
}

/** Whether a value without an end mark may go on in the next line, or is defined elsewhere. */
function mayContinue(value: string, { start, isClosed }: SecretField, end: number): boolean {
  if (isClosed) return false;
  const space = matchAt(NEXT_INDENT, value, end);
  const nextIndent = end + space.length === value.length ? 0 : space.length - space.lastIndexOf('\n') - 1;
  const line = value.slice(start, end).trimEnd();
  const isUnfinished = /^(?:["'`*(]|<<)|[\\([{]$/.test(line);
  return isUnfinished || nextIndent > (/^[ \t]*/.exec(linePrefix(value, start))?.[0].length ?? 0);
}

/** Returns the secret fields of any text. One without a closing quote or tag takes the rest of its line. */
export function textParts(value: string): Parts {
  const [fields, parts] = [sortedFields(value), [] as Part[]];
  let isUncertain = false;
  for (const field of fields) {
    const last = parts.at(-1);
    const isInside = last !== undefined && field.start < last.end;
    if (isInside && field.end <= last.end) continue;
    const end = field.end + (field.isClosed ? 0 : matchAt(REST_OF_LINE, value, field.end).length);
    isUncertain ||= mayContinue(value, field, end);
    const { start, id } = isInside ? (parts.pop() ?? last) : { start: field.start, id: field.name };
    const text = field.isClosed && !isInside ? field.text : value.slice(start, end);
    parts.push({ id, start, end, text, kind: 'string', isSecret: true });
  }
  return { parts: withUniqueIds(parts), secrets: fields.map(({ text }) => text), remains: isUncertain ? [value] : [] };
}
