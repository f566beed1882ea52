/** The warning about nodes that lack a withdrawal of access; null if there are none. */
export function pendingNodesText({ pendingNodes }: { readonly pendingNodes: readonly string[] }): string | null {
  if (pendingNodes.length === 0) return null;
  return `not confirmed by ${pendingNodes.join(', ')}: a node that lacks the change still serves reads to the credential, until it is repaired or stopped`;
}
