/** Returns the word of `policy set` that sets a list. It has JSON if commas alone would be ambiguous. */
export function listAssignment(field: string, items: readonly string[]): string {
  return `${field}=${items.every((item) => /^[\w*./-]+$/.test(item)) ? items.join(',') : JSON.stringify(items)}`;
}
