/** The names under which `confman login` saves contexts. */
import { NotationError } from './units.ts';

/** In place of a name, it selects no context. */
export const NO_CONTEXT = 'none';

/** Words that `confman context NAME` would not take as a name. */
export const RESERVED_CONTEXT_NAMES: ReadonlySet<string> = new Set([NO_CONTEXT, 'list', 'use', 'rm', 'help']);

/** A name is also that of a file, on file systems that ignore case. */
export const CONTEXT_NAME = /^[a-z0-9][a-z0-9._-]{0,99}$/;

export function parseContextName(text: string): string {
  if (!CONTEXT_NAME.test(text))
    throw new NotationError('the name of a context has up to 100 lowercase letters, digits and ._-, and begins with a letter or digit');
  return text;
}
