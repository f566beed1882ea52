/** Finds unquoted values that YAML 1.1 reads differently. Schemas see YAML 1.2, but PyYAML, SnakeYAML and Ruby implement 1.1. */
import { parse, visit } from 'yaml';
import { violationAt, isViolation, type ValueViolation } from './violation.ts';
import { composeYaml } from './yaml.ts';
import { changesInQuotes } from './yaml-scalars.ts';

/** What YAML 1.1 makes of each form. */
const FORMS: readonly (readonly [RegExp, string])[] = [
  [/^(?:yes|Yes|YES|no|No|NO|on|On|ON|off|Off|OFF)$/, 'a boolean'],
  [/^[-+]?(?:[1-9][\d_]*(?::[0-5]?\d)+|\d[\d_]*(?::[0-5]?\d)+\.[\d_]*)$/, 'a number in base 60'],
  [/^[-+]?0+[1-7][0-7]+$/, 'an octal number'],
  [/^[-+]?(?:0b[01_]+|[1-9]\d*_[\d_]*(?:\.[\d_]*)?)$/, 'a number'],
  [/^\d{4}-\d\d-\d\d(?:[Tt ]\d\d:\d\d:\d\d\S*)?$/, 'a date'],
  [/^(?:0o[0-7]+|[-+]?(?:0\d*[89]\d*|\d+[eE][-+]?\d+|\d*\.\d*[eE]\d+))$/, 'text'],
];
const SCALAR_CHARS_MAX = 64;

/** Returns what YAML 1.1 reads from a value that is one such scalar; null for any other value. A date is an object, as no JSON scalar is. */
export function olderReading(value: string): { readonly data: unknown; readonly kind: string } | null {
  const source = value.trim();
  const kind = source.length <= SCALAR_CHARS_MAX && changesInQuotes(source) ? FORMS.find(([form]) => form.test(source))?.[1] : undefined;
  if (kind === undefined || kind === 'text') return null;
  return { kind, data: kind === 'a date' ? {} : parse(source, { version: '1.1' }) };
}

/** Returns the first such value of a YAML text, without quoting it; null if there is none. */
export function ambiguousScalar(text: string): ValueViolation | null {
  const documents = composeYaml(text);
  let violation: ValueViolation | null = null;
  for (const document of isViolation(documents) ? [] : documents) {
    visit(document, {
      Scalar(role, { type, tag, source = '', range }) {
        if (violation !== null || role === 'key' || type !== 'PLAIN' || tag !== undefined || source.length > SCALAR_CHARS_MAX) return;
        const reading = FORMS.find(([form]) => form.test(source))?.[1];
        if (reading !== undefined)
          violation = violationAt(
            text,
            range?.[0] ?? 0,
            `YAML 1.1 parsers such as PyYAML read this value as ${reading}, unlike its schema: quote or rewrite it`,
          );
      },
    });
  }
  return violation;
}
