/** Shortens long lists in messages. */

/** Returns the first `shownMax` texts, followed by `and N more` if there are others. */
export function truncateList(texts: readonly string[], shownMax: number, total = texts.length): readonly string[] {
  return [...texts.slice(0, shownMax), ...moreSuffix(total - shownMax)];
}

/**
 * Returns the first `shownMax` texts on one line: `a, b and 3 more`.
 *
 * @param total number of all texts, if only the first ones are passed
 */
export function joinTruncated(texts: readonly string[], shownMax: number, total = texts.length): string {
  return [texts.slice(0, shownMax).join(', '), ...moreSuffix(total - shownMax)].join(' ');
}

function moreSuffix(count: number): readonly string[] {
  return count > 0 ? [`and ${count} more`] : [];
}
