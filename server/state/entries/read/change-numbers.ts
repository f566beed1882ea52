/**
 * Numbers of changes as clients see them. Entries from before there were numbers, or from before a restore, count as changed at that
 * moment.
 */

interface NumberedRow {
  readonly createdChange: number | null;
  readonly lastChange: number | null;
}

/**
 * Numbers of the changes that created an entry and last changed it.
 *
 * @param floor lowest number in the state that the row was read from
 * @returns null below command level 3, where changes have no numbers
 */
export function changeNumbersOf(
  { createdChange, lastChange }: NumberedRow,
  floor: number,
): { readonly created: number; readonly last: number } | null {
  if (floor === 0) return null;
  return { created: createdChange ?? floor, last: Math.max(lastChange ?? 0, floor) };
}
