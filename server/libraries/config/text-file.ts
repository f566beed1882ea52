import { readFileSync } from 'node:fs';
import { decodeText } from '../../../lib/values/decode-text.ts';

/** @throws Error when the file cannot be read, or is not text */
export function readTextFile(path: string): string {
  const { text, fault } = decodeText(readFileSync(path));
  if (fault !== null) throw new Error(fault);
  return text;
}
