/** Length of a value in tables, which show one line of it. */
const PREVIEW_CHARS = 200;

/** Returns the start of a text, without splitting a surrogate pair. */
export function startOf(text: string, charsMax: number): string {
  return text.length <= charsMax ? text : text.slice(0, charsMax).replace(/[\ud800-\udbff]$/, '');
}

export function previewOf(value: string): string {
  return startOf(value, PREVIEW_CHARS);
}
