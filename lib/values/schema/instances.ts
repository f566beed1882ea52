/** Parses the value of an entry into the data that schemas validate. */
import { isCollection, isNode, isPair, isScalar, visit } from 'yaml';
import type { EntryType } from '../../contract/model.ts';
import { isViolation } from '../violation.ts';
import { readJson } from '../json.ts';
import { composeYaml, type YamlDocument } from '../yaml.ts';
import { jsonData } from '../json-data.ts';

export interface Instance {
  readonly data: unknown;
  /** Returns where the member at a path begins in the text. */
  readonly offsetOf: (path: readonly string[]) => number;
  readonly inexact: readonly InexactNumber[];
  /** Returns the data with each inexact number moved up (1) or down (-1) past its true value. */
  readonly shifted: (direction: 1 | -1) => unknown;
}

export function plainInstance(data: unknown): Instance {
  return { data, offsetOf: () => 0, inexact: [], shifted: () => data };
}

function jsonOffset(text: string, path: readonly string[]): number {
  const currentPath: (string | number)[] = [];
  let offset = 0;
  readJson(text, (kind, start, end) => {
    const last = currentPath.at(-1);
    if (kind === 'name') currentPath[currentPath.length - 1] = JSON.parse(text.slice(start, end)) as string;
    else if (kind === '}' || kind === ']') currentPath.pop();
    else if (kind === ',' && typeof last === 'number') currentPath[currentPath.length - 1] = last + 1;
    else if (kind !== ',' && kind !== ':') {
      if (currentPath.length === path.length && currentPath.every((step, at) => String(step) === path[at])) offset = start;
      if (kind === '{' || kind === '[') currentPath.push(kind === '[' ? 0 : '');
    }
  });
  return offset;
}

/** A path through an alias or a merge key ends there. */
function yamlOffset(document: YamlDocument, path: readonly string[]): number {
  let node: unknown = document.contents;
  for (const step of path) {
    if (!isCollection(node)) break;
    const pairs = (node.items as readonly unknown[]).filter((item) => isPair(item));
    const next: unknown =
      pairs.length > 0 ? pairs.find(({ key }) => isScalar(key) && String(key.value) === step)?.value : node.items[Number(step)];
    if (!isNode(next)) break;
    node = next;
  }
  return isNode(node) ? (node.range?.[0] ?? 0) : 0;
}

function jsonInstance(text: string): Instance {
  const inexact: (InexactNumber & { readonly end: number })[] = [];
  readJson(text, (kind, start, end) => {
    const source = kind === 'literal' ? text.slice(start, end) : '';
    const found = /^[-\d]/.test(source) ? inexactAt(start, source, Number(source)) : null;
    if (found !== null) inexact.push({ ...found, end });
  });
  const shifted = (direction: 1 | -1): unknown => {
    const parts = inexact.map(
      ({ offset, rounded }, at) => text.slice(inexact[at - 1]?.end ?? 0, offset) + JSON.stringify(adjacentDouble(rounded, direction)),
    );
    return jsonData(parts.join('') + text.slice(inexact.at(-1)?.end ?? 0));
  };
  return { data: jsonData(text), offsetOf: (path) => jsonOffset(text, path), inexact, shifted };
}

/** Gives `!!omap`, `!!set` and `!!binary` the form that they have without their tags. */
function untagged(this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
  const original = this[name];
  if (original instanceof Uint8Array) return btoa(Array.from(original, (byte) => String.fromCodePoint(byte)).join(''));
  if (value instanceof Set) return Object.fromEntries(Array.from(value, (member) => [member, null]));
  return value instanceof Map ? Object.fromEntries(value) : value;
}

function yamlInstance(document: YamlDocument): Instance {
  // Schemas describe JSON. `.nan` would satisfy every range, and becomes null.
  const toData = (): unknown => jsonData(JSON.stringify(document.toJS({ maxAliasCount: 1000 }), untagged));
  const inexact: (InexactNumber & { readonly node: { value: unknown } })[] = [];
  visit(document, {
    Scalar(role, node) {
      const found =
        role !== 'key' && typeof node.value === 'number' ? inexactAt(node.range?.[0] ?? 0, node.source ?? '', node.value) : null;
      if (found !== null) inexact.push({ ...found, node });
    },
  });
  const shifted = (direction: 1 | -1): unknown => {
    for (const { node, rounded } of inexact) node.value = adjacentDouble(rounded, direction);
    return toData();
  };
  return { data: toData(), offsetOf: (path) => yamlOffset(document, path), inexact, shifted };
}

/**
 * Returns one instance, or one for each YAML document that is not empty. YAML without content is `null`.
 *
 * @throws if the value is not valid for its type, or if its YAML aliases are circular or expand too far
 */
export function instancesOf(type: EntryType, value: string): readonly Instance[] {
  if (type === 'text') return [plainInstance(value)];
  if (type !== 'yaml') return [jsonInstance(value)];
  const documents = composeYaml(value);
  if (isViolation(documents)) throw new SyntaxError(documents.detail);
  const instances = documents.filter(({ contents }) => contents !== null && contents.range[1] > contents.range[0]).map(yamlInstance);
  return instances.length > 0 ? instances : [plainInstance(null)];
}

/** A number in a document that is rounded before it is validated. */
interface InexactNumber {
  readonly offset: number;
  readonly rounded: number;
  readonly isInteger: boolean;
}

/** Returns the significant digits of a number and their power of ten; null for other notations. */
function decimalOf(source: string): { readonly digits: string; readonly power: number } | null {
  const text = /^0(?:x[\da-f]{1,256}|o[0-7]{1,256})$/i.test(source) ? BigInt(source).toString() : source;
  const match = /^[-+]?(\d*)(?:\.(\d*))?(?:e([-+]?\d+))?$/i.exec(text);
  if (match === null) return null;
  const [, whole = '', fraction = '', exponent = '0'] = match;
  const all = whole + fraction;
  let end = all.length;
  while (all[end - 1] === '0') end -= 1;
  return { digits: all.slice(0, end).replace(/^0+/, ''), power: end === 0 ? 0 : Number(exponent) + whole.length - end };
}

/**
 * Finds numbers that have more digits than the validator's doubles hold.
 *
 * A number such as `0.1` counts as exact, because it is the shortest way to write its double.
 */
function inexactAt(offset: number, source: string, rounded: number): InexactNumber | null {
  const [written, read] = [decimalOf(source), decimalOf(String(rounded))];
  if (written === null || (written.digits === read?.digits && written.power === read.power)) return null;
  return { offset, rounded, isInteger: written.power >= 0 };
}

/** Returns a double just above (1) or below (-1) all numbers that are rounded to this one. */
function adjacentDouble(rounded: number, direction: 1 | -1): number {
  return rounded + direction * Math.max(Math.abs(rounded) * Number.EPSILON, Number.MIN_VALUE);
}
