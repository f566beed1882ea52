import { join } from 'node:path';

import { readCheckedJson, writeCheckedJson } from './checked-json.ts';

const NAME = 'identity.json';

/**
 * Reads the identity of a data directory.
 *
 * @param parse turns the content into the caller's identity, and throws if it is something else
 * @returns null if the directory has no identity yet
 * @throws DataDirError of kind `damaged` or `newer-format`
 */
export function readIdentity<T>(dir: string, parse: (content: unknown) => T): T | null {
  return readCheckedJson(join(dir, NAME), parse);
}

/** Replaces the identity. It is durable when this returns. After a crash the directory has either the old identity or the new one. */
export function writeIdentity(dir: string, identity: unknown): void {
  writeCheckedJson(join(dir, NAME), identity);
}
