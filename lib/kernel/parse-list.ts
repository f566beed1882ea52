/** Reads a typed list, whose items are separated by commas or line breaks and may contain spaces. Each is returned once. */
export function parseList(text: string): string[] {
  return [...new Set(text.split(/[,\n]/).flatMap((item) => item.trim() || []))];
}
