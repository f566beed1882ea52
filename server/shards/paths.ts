/** A namespace and everything above it, itself first: `a/b/c`, `a/b`, `a`. There are at most 8. */
export function* selfAndAncestors(namespace: string): Generator<string> {
  for (let end = namespace.length; end > 0; end = namespace.lastIndexOf('/', end - 1)) yield namespace.slice(0, end);
}
