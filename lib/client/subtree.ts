/** Filters by namespace. `namespace` means only that namespace, and `subtree` adds those below it. The API includes them by default. */

export interface NamespaceFilter {
  /** Name of the namespace to read. */
  readonly namespace?: string | undefined;
  /** Whether the namespaces below it are read too. */
  readonly subtree?: boolean | undefined;
}

/** Returns the value of the API's parameter `subtree`; undefined for the API's default, which is the subtree. */
export function subtreeParameter({ namespace, subtree }: NamespaceFilter): false | undefined {
  return namespace === undefined || subtree === true ? undefined : false;
}
