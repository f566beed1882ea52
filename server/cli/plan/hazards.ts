import type { Edit } from '../../../lib/changes/edit.ts';
import { findHazards } from '../../../lib/changes/hazards.ts';
import type { LayerEntry } from '../../../lib/contract/resolution.ts';
import { shellWord } from '../../../lib/kernel/shell-word.ts';
import { leavesOf } from '../../../lib/values/leaves.ts';
import type { LinkedNamespaces } from './linked.ts';

export interface AllowedHazards {
  readonly encrypted: boolean;
  readonly unrestricted: boolean;
  /** Keys, or `namespace/key`. */
  readonly unrestrictedKeys: readonly string[];
}

/**
 * Finds the hazards of edits, and whether an option allows each.
 *
 * @param stored entries that the caller has read besides the linked ones
 * @param dropped unreadable entries that the files neither have nor keep
 */
export async function hazardsOf(
  allowed: AllowedHazards,
  linked: LinkedNamespaces,
  edits: readonly Edit[],
  stored: readonly LayerEntry[] = [],
  dropped: readonly LayerEntry[] = [],
) {
  const { links, policyOf, layers } = linked;
  // An override counts as a copy, unless the restricted value is known and no edit has it.
  const isUnused = ({ key, value = '' }: LayerEntry): boolean =>
    !edits.some((one) => one.key === key && one.after?.value.includes(value.trim()) === true);
  const entries = [...layers.entries, ...stored, ...(await linked.readOverridden(edits)).filter(isUnused)];
  return findHazards(edits, { links, policyOf, leavesOf, dropped, entries }).map((hazard) => {
    const { kind, namespace, key, reason } = hazard;
    const path = `${namespace}/${key}`;
    const allowsAll = kind === 'encrypted' ? allowed.encrypted : allowed.unrestricted;
    const isNamed = kind === 'unrestricted' && allowed.unrestrictedKeys.some((one) => one === key || one === path);
    const option = allowsAll || kind === 'encrypted' ? `--allow-${kind}` : `--allow-unrestricted-key ${shellWord(path)}`;
    const isAllowed = allowsAll || isNamed;
    return { ...hazard, isAllowed, reason: `${isAllowed ? '' : `${reason}; `}${option} stores it as it is` };
  });
}
