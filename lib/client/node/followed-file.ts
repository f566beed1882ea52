import { readFileSync, statSync } from 'node:fs';

/**
 * Returns a function that gives the current content of a file. While the file is missing or invalid, as during its replacement, the earlier
 * content stays.
 *
 * @param parse returns null for invalid text
 */
export function followFile(file: string, initial: string, parse: (text: string) => string | null): () => string {
  let content = initial;
  let lastStamp = '';
  return () => {
    try {
      // This runs before each request, so the file is read only when it has changed. A pipe can be read only once.
      const stats = statSync(file);
      const stamp = `${stats.ino} ${stats.size} ${stats.ctimeMs}`;
      if (stamp === lastStamp || !stats.isFile()) return content;
      content = parse(readFileSync(file, 'utf8')) ?? content;
      lastStamp = stamp;
    } catch {
      // The next request tries again.
    }
    return content;
  };
}
