/** The way in which a writing command publishes its changes. */

export type Publishing =
  /** Writes them without a change request. */
  | { readonly kind: 'direct' }
  /** `--propose`: only opens a request. */
  | { readonly kind: 'proposal' }
  /** `--when-approved` or `--wait`: with the approvals and the rollout that the policy requires. */
  | { readonly kind: 'scheduled' }
  /** `--rollout`: with its own plan, once it is approved. */
  | { readonly kind: 'rollout' }
  | { readonly kind: 'emergency'; readonly reason: string };

/** If a command line has several of these options, the one that does the most counts. */
export function parsePublishing({ emergency, rollout, whenApproved, propose }: Readonly<Record<string, unknown>>): Publishing {
  if (typeof emergency === 'string') return { kind: 'emergency', reason: emergency };
  if (rollout === true) return { kind: 'rollout' };
  if (whenApproved === true) return { kind: 'scheduled' };
  return { kind: propose === true ? 'proposal' : 'direct' };
}

export function emergencyReason(publishing: Publishing): string | undefined {
  return publishing.kind === 'emergency' ? publishing.reason : undefined;
}

/** Whether the request is published once it has its approvals. */
export function isWhenApproved({ kind }: Publishing): boolean {
  return kind === 'scheduled' || kind === 'rollout';
}
