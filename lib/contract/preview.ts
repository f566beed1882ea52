/** Length of a value in tables, which show one line of it. */
const PREVIEW_CHARS = 200;

/** Returns the start of a value, without splitting a surrogate pair. */
export function previewOf(value: string): string {
  return value.length <= PREVIEW_CHARS ? value : value.slice(0, PREVIEW_CHARS).replace(/[\ud800-\udbff]$/, '');
}
