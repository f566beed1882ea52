/** Returns where the word begins that tells a line from the most similar of the others. The scheme of a URL is skipped if they share it. */
export function distinctStart(line: string, others: readonly string[]): number {
  const differing = others.filter((other) => other !== line);
  let shared = differing.length === 0 ? (/^[\w:+]+\/\//.exec(line)?.[0].length ?? 0) : 0;
  for (const other of differing) while (shared < line.length && other.startsWith(line.slice(0, shared + 1))) shared++;
  const start = line.slice(0, shared).search(/\b\w[\w-]{0,6}$|\w{0,3}[\ud800-\udbff]?$/);
  return start < 4 ? 0 : start;
}

/** Number of characters from the distinct start that have to be visible. */
const DISTINCT_CHARS = 8;

/**
 * Returns how many characters to leave out at the start of a line, so that its distinct part shows within `capacity` characters. A line is
 * shortened in one place only, so the result is 0 if it would lose its end too.
 */
export function omittedStart(line: string, distinctAt: number, capacity: number): number {
  const rest = line.length - distinctAt;
  if (line.length <= capacity || distinctAt + DISTINCT_CHARS < capacity || rest >= capacity) return 0;
  const start = rest >= capacity / 2 ? distinctAt : line.length - capacity + 1;
  return /[\udc00-\udfff]/.test(line.charAt(start)) ? start + 1 : start;
}

/** Returns the value that more than half of a row has, if there is one. */
export function majorityOf(values: readonly (string | undefined)[]): string | undefined {
  return values.find((value) => values.filter((other) => other === value).length > values.length / 2);
}
