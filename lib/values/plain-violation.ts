/** Checks values of every type but YAML, whose parser is too large for the console's first load. */
import type { EntryType } from '../contract/model.ts';
import { type ValueViolation, violationAt } from './violation.ts';
import { readJson } from './json.ts';

export const JSON_NUMBER = /^-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?$/;
/** Matches the longest start of a text that can begin a number. */
const NUMBER_START = /^-?(?:(?:0|[1-9][0-9]*)(?:\.[0-9]*)?(?:(?<=[0-9])[eE][+-]?[0-9]*)?)?/;
/** Matches white space around a value, which editors, shells and spreadsheets add. */
const PADDING = /^\s+|\s+$/g;

/** Returns what is wrong with the value; null for a valid one. */
export function plainViolation(type: Exclude<EntryType, 'yaml'>, value: string): ValueViolation | null {
  switch (type) {
    case 'text':
      return null;
    case 'json':
      return jsonViolation(value);
    case 'number':
      return JSON_NUMBER.test(value) ? null : numberViolation(value);
    case 'boolean':
      return value === 'true' || value === 'false' ? null : booleanViolation(value);
  }
}

function jsonViolation(value: string): ValueViolation | null {
  const violation = readJson(value);
  return violation === null ? null : violationAt(value, violation.offset, violation.detail);
}

function numberViolation(value: string): ValueViolation {
  const offset = NUMBER_START.exec(value)?.[0].length ?? 0;
  const trimmed = value.replaceAll(PADDING, '');
  const detail = JSON_NUMBER.test(trimmed)
    ? `a number must have nothing around it: ${describePadding(value)}`
    : 'a number is written as in JSON: -1, 0.5, 6e23; no spaces, no leading zero or plus';
  return violationAt(value, offset, detail);
}

function booleanViolation(value: string): ValueViolation {
  const trimmed = value.replaceAll(PADDING, '');
  const isPadded = trimmed === 'true' || trimmed === 'false';
  return violationAt(
    value,
    0,
    isPadded ? `a boolean must have nothing around it: ${describePadding(value)}` : 'a boolean is true or false, in lower case',
  );
}

function describePadding(value: string): string {
  if (/^\s/.test(value)) return 'this one begins with white space';
  return /[\r\n]\s*$/.test(value) ? 'this one ends with a line break' : 'this one ends with white space';
}
