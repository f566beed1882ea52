/** How people sort and search the names of namespaces. */

const collate = new Intl.Collator('en', { numeric: true }).compare;

/** Natural order of segments: `svc20` before `svc100`. Only equal texts are equal, as a cursor requires. */
export function bySegment(a: string, b: string): number {
  return collate(a, b) || (a < b ? -1 : Number(a > b));
}

/** Natural order of paths. A path is directly followed by those below it. */
export function byPath(a: string, b: string): number {
  const [left, right] = [a.split('/'), b.split('/')];
  const at = left.findIndex((segment, index) => segment !== right[index]);
  return at === -1 ? left.length - right.length : bySegment(left[at] ?? '', right[at] ?? '');
}

/** Number of segments; 0 for the empty path. */
export function depthOf(path: string): number {
  return path === '' ? 0 : path.split('/').length;
}

/** Returns a filter for names that contain every word of a text, ignoring case. */
export function nameFilter(search: string): (name: string) => boolean {
  const words = [...new Set(search.toLowerCase().match(/\S+/g))];
  return (name) => words.every((word) => name.toLowerCase().includes(word));
}
