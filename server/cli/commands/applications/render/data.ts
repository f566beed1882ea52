/** Converts values for templates. JSON and YAML become data, and numbers keep their original digits. */
import { type Comparable, Drop } from 'liquidjs';
import { type Scalar, parseAllDocuments, visit } from 'yaml';
import { JSON_NUMBER } from '../../../../../lib/values/plain-violation.ts';
import { yamlString } from '../../../../../lib/values/yaml-text.ts';
import { stringify } from '../../../yaml.ts';
import type { Setting } from '../subscription/settings.ts';
import { jsonData } from '../../../../../lib/values/json-data.ts';

/** Maximum number of characters of a YAML value with its aliases written out, which could make it many times as long. */
const expandedCharsMax = 20_000_000;

/** A number that JavaScript would write differently, such as `1.10`, `12345678901234567890` or `1e400`. */
export class WrittenNumber extends Drop implements Comparable {
  readonly text: string;

  constructor(text: string) {
    super();
    this.text = text;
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

function numberOf(text: string): number | WrittenNumber {
  return String(Number(text)) === text ? Number(text) : new WrittenNumber(text);
}

/** Converts the value of an entry. @throws Error if it is invalid for its type, which no node would have stored */
export function dataOf({ type, value }: Setting): unknown {
  switch (type) {
    case 'text':
      return value;
    case 'number':
      return numberOf(value);
    case 'boolean':
      return value === 'true';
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
  // Dates and other known tags would become objects of JavaScript, which are written in another way than the text.
  const documents = parseAllDocuments(text, { merge: true, resolveKnownTags: false, uniqueKeys: false, logLevel: 'error' });
  const contents = [...documents].map((document): unknown => {
    visit(document, {
      Scalar: (role, node) => {
        if (role === 'key') node.value = keyOf(node);
        else if (typeof node.value === 'number' && node.source !== undefined) node.value = numberOf(node.source);
      },
    });
    return document.toJS({ maxAliasCount: -1 }) as unknown;
  });
  if (expandedLength(contents, new Map()) > expandedCharsMax) throw new Error('its aliases, written out, are more than a template can use');
  const nonEmptyContents = contents.filter((content) => content !== null);
  return nonEmptyContents.length > 1 ? nonEmptyContents : (nonEmptyContents[0] ?? null);
}

/** Returns the name of a member as it is written: `1.10` stays `1.10`. A merge key stays what it is. */
function keyOf({ value, source }: Scalar): unknown {
  return typeof value === 'string' || typeof value === 'symbol' ? value : (source ?? '');
}

/** Returns the approximate length of data as text. All aliases of an anchor are one object, which is measured once. */
function expandedLength(value: unknown, lengths: Map<object, number>): number {
  if (typeof value === 'string') return value.length + 1;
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
      numbers.set(JSON.stringify(mark), jsonNumber(inner.text));
      return mark;
    },
    indent,
  ) as string | undefined;
  if (numbers.size === 0) return text ?? 'null';
  return (text ?? '').replaceAll(/"\u{10fffd}number\d+"/gu, (mark) => numbers.get(mark) ?? mark);
}

/**
 * Writes a number of YAML in JSON: `+.5` as `0.5`, `0x1F` as `31`. What has no such form, or is another number for other parsers, becomes
 * text: `.inf`, `0644`.
 */
function jsonNumber(text: string): string {
  if (/^0[xo]/.test(text)) return String(BigInt(text));
  const plain = text
    .replace(/^\+/, '')
    .replace(/^-?(?=\.)/, (sign) => `${sign}0`)
    .replace(/\.(?=e|$)/i, '');
  return JSON_NUMBER.test(plain) ? plain : JSON.stringify(text);
}

/** Formats a value as YAML without a final line end, so that parsers of every version read the same value. */
export function toYaml(value: unknown, indent = 0): string {
  if (typeof value === 'string' && value.includes('\n')) {
    // The lines of a text must be further to the right than the key in front of it. Empty lines at its end would merge with the template's.
    return yamlString(value, /(?:^|\n)\n$/.test(value) ? null : Math.max(indent, 2));
  }
  const text = stringify(value, [
    {
      identify: (inner: unknown) => inner instanceof WrittenNumber,
      tag: 'tag:yaml.org,2002:float',
      default: true,
      resolve: (source: string) => source,
      stringify: ({ value: inner }: Scalar) => (inner instanceof WrittenNumber ? inner.text : String(inner)),
    },
  ]);
  return text.replace(/\n$/, '').replaceAll('\n', `\n${' '.repeat(indent)}`);
}
