/** Adds items to a list, and returns it. Unlike `push(...items)`, it takes any number: the arguments of a call have to fit on the stack. */
export function append<T>(list: T[], items: Iterable<T>): T[] {
  for (const item of items) list.push(item);
  return list;
}
