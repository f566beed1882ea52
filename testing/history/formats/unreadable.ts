/**
 * A history file does not have the right format. No line is skipped or guessed, because a verdict on a part of the history would be
 * worthless.
 */
export class UnreadableHistory extends Error {
  override readonly name = 'UnreadableHistory';
  /** Number of the line, from 1. */
  readonly line: number;
  readonly expected: string;
  constructor(line: number, expected: string, found: string) {
    const short = found.length > 120 ? `${found.slice(0, 117)}...` : found;
    super(`line ${line}: expected ${expected}, found ${JSON.stringify(short)}`);
    this.line = line;
    this.expected = expected;
  }
}

/**
 * Returns the lines of a file with their numbers, from 1. A line break at the end of the file does not begin another line.
 *
 * @throws UnreadableHistory if there are no lines, because nothing was observed that could be checked
 */
export function numberedLines(text: string): readonly (readonly [line: number, text: string])[] {
  if (text.trim() === '') throw new UnreadableHistory(1, 'at least one operation', text);
  return text
    .replace(/\r?\n$/, '')
    .split(/\r?\n/)
    .map((line, at) => [at + 1, line]);
}
