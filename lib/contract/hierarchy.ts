/** How namespaces nest. */

export const NAMESPACE_SEGMENTS_MAX = 8;

/** Whether `namespace` is `prefix` or below it. Only whole segments are compared. */
export function isWithin(namespace: string, prefix: string): boolean {
  return namespace === prefix || (namespace.startsWith(prefix) && namespace.charCodeAt(prefix.length) === 0x2f);
}

/** Namespace of the entries at the top. Their path is only their key. */
export const ROOT_NAMESPACE = 'consul-root';
