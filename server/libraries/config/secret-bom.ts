/** Returns what to do about a cluster secret whose file begins with a byte order mark; null if it has none. */
export function secretBomAdvice(clusterSecret: string | null): string | null {
  if (clusterSecret?.startsWith('\ufeff') !== true) return null;
  return 'the file of the cluster secret begins with a byte order mark, as some editors for Windows write it, and the mark is part of the secret: give all nodes this very file, or save it without the mark for all of them and stop them all before the first one starts again';
}
