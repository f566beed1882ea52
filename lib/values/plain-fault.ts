/** Checks values of every type but YAML, whose parser is too large for the console's first load. */
import type { EntryType } from '../contract/model.ts';
import { type ValueFault, faultAt } from './fault.ts';
import { readJson } from './json.ts';

export const JSON_NUMBER = /^-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?$/;
/** Matches the longest start of a text that can begin a number. */
const NUMBER_START = /^-?(?:(?:0|[1-9][0-9]*)(?:\.[0-9]*)?(?:(?<=[0-9])[eE][+-]?[0-9]*)?)?/;
/** Matches white space around a value, which editors, shells and spreadsheets add. */
const AROUND = /^\s+|\s+$/g;

/** Returns what is wrong with the value; null for a valid one. */
export function plainFault(type: Exclude<EntryType, 'yaml'>, value: string): ValueFault | null {
  switch (type) {
    case 'text':
      return null;
    case 'json':
      return jsonFault(value);
    case 'number':
      return JSON_NUMBER.test(value) ? null : numberFault(value);
    case 'boolean':
      return value === 'true' || value === 'false' ? null : booleanFault(value);
  }
}

function jsonFault(value: string): ValueFault | null {
  const fault = readJson(value);
  return fault === null ? null : faultAt(value, fault.offset, fault.detail);
}

function numberFault(value: string): ValueFault {
  const offset = NUMBER_START.exec(value)?.[0].length ?? 0;
  const trimmed = value.replaceAll(AROUND, '');
  const detail = JSON_NUMBER.test(trimmed)
    ? `a number must have nothing around it: ${aroundIn(value)}`
    : 'a number is written as in JSON: -1, 0.5, 6e23; no spaces, no leading zero or plus';
  return faultAt(value, offset, detail);
}

function booleanFault(value: string): ValueFault {
  const trimmed = value.replaceAll(AROUND, '');
  const right = trimmed === 'true' || trimmed === 'false';
  return faultAt(
    value,
    0,
    right ? `a boolean must have nothing around it: ${aroundIn(value)}` : 'a boolean is true or false, in lower case',
  );
}

function aroundIn(value: string): string {
  if (/^\s/.test(value)) return 'this one begins with white space';
  return /[\r\n]\s*$/.test(value) ? 'this one ends with a line break' : 'this one ends with white space';
}
