import { readFileSync } from 'node:fs';

/** Returns a function that reads the token from a file. The platform replaces the file before the token expires. */
export function tokenReader(file: string): () => string {
  return () => readFileSync(file, 'utf8').trim();
}
