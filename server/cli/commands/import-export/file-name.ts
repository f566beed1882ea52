/**
 * Derives the names of files from the keys of entries.
 *
 * A file is named after its key wherever a file system allows that. Otherwise the name is escaped: `%` becomes `%25`, and `/` becomes
 * `%2F`. A name that is still longer than 255 bytes is cut, and `%~` with 16 hex digits of the key's SHA-256 is added. The same is done if
 * another file or folder has the name already, even in other capitals, because some file systems treat these as equal. The manifest lists
 * escaped files with their keys. Therefore import never has to guess, and a file whose name only looks escaped keeps its meaning.
 */
import { createHash } from 'node:crypto';
import { MANIFEST_NAME } from '../../../../lib/values/manifest.ts';

const nameBytesMax = 255;

/** Returns the file name of a key. `atTop`: the file is in the same folder as the manifest, so it cannot have that name. */
export function fileNameOf(key: string, atTop: boolean): string {
  if (!key.includes('/') && Buffer.byteLength(key) <= nameBytesMax && !(atTop && key === MANIFEST_NAME)) return key;
  const escaped = key.replaceAll('%', '%25').replaceAll('/', '%2F');
  const safe = atTop && escaped === MANIFEST_NAME ? `%2E${MANIFEST_NAME.slice(1)}` : escaped;
  return Buffer.byteLength(safe) <= nameBytesMax ? safe : distinctName(safe, key);
}

/** Adds a hash of `identity` to a name that is already in use. */
export function distinctName(name: string, identity: string): string {
  const hash = createHash('sha256').update(identity).digest('hex').slice(0, 16);
  return `${truncate(name, nameBytesMax - hash.length - 2)}%~${hash}`;
}

/** Returns the longest start of a text that fits in `bytesMax` bytes of UTF-8, without cutting a character. */
function truncate(text: string, bytesMax: number): string {
  let bytes = 0;
  let prefix = '';
  for (const character of text) {
    bytes += Buffer.byteLength(character);
    if (bytes > bytesMax) break;
    prefix += character;
  }
  return prefix;
}

/**
 * Returns a path in a form that is equal for all paths which some file systems treat as equal, because they ignore case or change the
 * encoding of accents.
 */
export function foldedPath(path: string): string {
  return path.normalize('NFC').toLowerCase().normalize('NFC');
}
