/**
 * Reads the header of a command strictly: every field must be there with its type, and no other. Nothing is guessed, because replicas that
 * guess differently would diverge.
 */
import { MalformedCommandError } from './errors.ts';

export type Fields = Readonly<Record<string, unknown>>;

export function fail(path: string, expected: string): never {
  throw new MalformedCommandError(`a command's ${path} is not ${expected}`);
}

/** The object at `path`, which must have exactly these fields. */
export function fields(value: unknown, path: string, names: readonly string[]): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return fail(path, 'an object');
  const found = Object.keys(value);
  if (found.length !== names.length) return fail(path, `made of ${names.join(', ')}`);
  for (const name of names) if (!Object.hasOwn(value, name)) return fail(path, `made of ${names.join(', ')}`);
  return value as Fields;
}

export function text(value: unknown, path: string): string {
  return typeof value === 'string' ? value : fail(path, 'a text');
}

/** A safe integer that is not negative. */
export function count(value: unknown, path: string): number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 ? value : fail(path, 'a whole number');
}

export function nullable<T>(value: unknown, path: string, item: (value: unknown, path: string) => T): T | null {
  return value === null ? null : item(value, path);
}
