import { readFileSync, statSync } from 'node:fs';

/**
 * Returns a function that gives the current content of a file. While the file is missing or invalid, as during its replacement, the earlier
 * content stays.
 *
 * @param parse returns null for invalid text
 */
export function followFile(file: string, initial: string, parse: (text: string) => string | null): () => string {
  let known = initial;
  let knownStamp = '';
  return () => {
    try {
      // This runs before each request, so the file is read only when it has changed. A pipe can be read only once.
      const stats = statSync(file);
      const stamp = `${stats.ino} ${stats.size} ${stats.ctimeMs}`;
      if (stamp === knownStamp || !stats.isFile()) return known;
      known = parse(readFileSync(file, 'utf8')) ?? known;
      knownStamp = stamp;
    } catch {
      // The next request tries again.
    }
    return known;
  };
}
