import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * Returns what people type to call this program: `./confman` in a checkout, `confman` if it is installed as a package.
 *
 * @param programs directory of the built programs
 */
export function commandName(programs: string): string {
  const has = (script: string): boolean => existsSync(join(programs, '..', 'scripts', script));
  return has('installed.cjs') && !has('confman.mjs') ? 'confman' : './confman';
}

/** What people type to call this program. */
export const COMMAND = commandName(dirname(fileURLToPath(import.meta.url)));
