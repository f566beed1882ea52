/** Returns where the word begins that tells a line from the most similar of the others. The scheme of a URL is skipped if they share it. */
export function distinctStart(line: string, others: readonly string[]): number {
  const differing = others.filter((other) => other !== line);
  let shared = differing.length === 0 ? (/^[\w:+]+\/\//.exec(line)?.[0].length ?? 0) : 0;
  for (const other of differing) while (shared < line.length && other.startsWith(line.slice(0, shared + 1))) shared++;
  const start = line.slice(0, shared).search(/\b\w[\w-]{0,6}$|\w{0,3}[\ud800-\udbff]?$/);
  return start < 4 ? 0 : start;
}
