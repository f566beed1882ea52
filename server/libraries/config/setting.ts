/** Defines a setting. One row of a table determines its flag, variable, field in a file, help text and checks. */
import { NotationError } from './units.ts';
import { nodeIdError } from '../../../lib/contract/names.ts';

/** Parses the text of a setting. @throws NotationError */
export type Parse<T> = (text: string) => T;

export interface Setting<T> {
  /** `switch`: a flag without a value, or with the prefix `no-`. `list`: may be repeated, or contain commas. */
  readonly shape: 'value' | 'switch' | 'list';
  /** Placeholder for the value in help texts, such as `HOST:PORT`. */
  readonly placeholder: string;
  /** Parses the text of a flag, a variable or a field. The notation is the same in all three. */
  readonly parse: Parse<T>;
  /** Default value. */
  readonly fallback: T;
  /** Formats a value in the notation that `parse` reads. */
  format(value: T): string;
  /** Description for help texts and the reference; one sentence. */
  readonly doc: string;
  /** Whether the value is secret. It is then never printed, and can also be read from a file that `<name>-file` names. */
  readonly secret: boolean;
  /** Whether a byte order mark at the start of its file belongs to the secret. */
  readonly keepsMark?: boolean | undefined;
}

/**
 * Settings by name. The name is in kebab case: `peer-listen` is the flag `--peer-listen`, the variable `CONFMAN_PEER_LISTEN` and the field
 * `peer-listen`.
 */
export type SettingTable = Readonly<Record<string, Setting<unknown>>>;

/** Parsed values of a table. */
export type Values<T> = { readonly [K in keyof T]: T[K] extends Setting<infer V> ? V : never };

interface Row<T> {
  readonly placeholder: string;
  readonly parse: Parse<T>;
  readonly fallback: NoInfer<T>;
  readonly format?: ((value: T) => string) | undefined;
  readonly doc: string;
  readonly secret?: boolean | undefined;
  readonly keepsMark?: boolean | undefined;
}

export function value<T>(row: Row<T>): Setting<T> {
  return { ...row, shape: 'value', secret: row.secret ?? false, format: row.format ?? String };
}

/** Defines a setting that may be absent. Its value is null then. */
export function optional<T>(row: Omit<Row<T>, 'fallback'>): Setting<T | null> {
  const format = row.format ?? String;
  return { ...row, shape: 'value', secret: row.secret ?? false, fallback: null, format: (given) => (given === null ? '' : format(given)) };
}

export function booleanSwitch(row: { readonly fallback: boolean; readonly doc: string }): Setting<boolean> {
  return { ...row, shape: 'switch', placeholder: '', secret: false, parse: parseSwitch, format: String };
}

/** Defines a switch whose default depends on other settings. Its value is null if it is not given. */
export function optionalSwitch(doc: string): Setting<boolean | null> {
  return { ...optional({ placeholder: '', parse: parseSwitch, doc }), shape: 'switch' };
}

function parseSwitch(text: string): boolean {
  if (text === 'true' || text === '1') return true;
  if (text === 'false' || text === '0') return false;
  throw new NotationError('expected true or false');
}

/** Defines a list of elements that are separated by commas. `parse` gets each element and must refuse an empty one. */
export function list<T>(row: {
  readonly placeholder: string;
  readonly element: Parse<T>;
  readonly formatElement?: ((value: T) => string) | undefined;
  readonly fallback: readonly T[];
  readonly doc: string;
}): Setting<readonly T[]> {
  const formatElement = row.formatElement ?? String;
  return {
    shape: 'list',
    placeholder: row.placeholder,
    parse: (text) => text.split(',').map((element) => row.element(element.trim())),
    fallback: row.fallback,
    format: (elements) => elements.map((element) => formatElement(element)).join(','),
    doc: row.doc,
    secret: false,
  };
}

/** Defines a setting whose value is one of a few words. */
export function choice<const W extends string>(row: {
  readonly words: readonly W[];
  readonly fallback: NoInfer<W>;
  readonly doc: string;
}): Setting<W> {
  return value({ placeholder: row.words.join('|'), parse: oneOf(row.words), fallback: row.fallback, doc: row.doc });
}

/** Returns a parser that accepts one of a few words. */
export function oneOf<const W extends string>(words: readonly W[]): Parse<W> {
  return (text) => {
    const found = words.find((word) => word === text);
    if (found === undefined) throw new NotationError(`expected one of ${words.join(', ')}`);
    return found;
  };
}

/** Returns a parser that accepts a whole number from `min` to `max`, both included. */
export function wholeNumber(min: number, max: number): Parse<number> {
  return (text) => {
    const number = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
    if (!(number >= min && number <= max)) throw new NotationError(`expected a whole number from ${min} to ${max}`);
    return number;
  };
}

/** Parses any text that is not empty. */
export function nonEmpty(text: string): string {
  if (text === '') throw new NotationError('must not be empty');
  return text;
}

export function parseNodeId(text: string): string {
  const error = nodeIdError(text);
  if (error !== null) throw new NotationError(error);
  return text;
}
