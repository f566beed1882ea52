import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { findHazards } from '../../../lib/changes/hazards.ts';
import type { LayerEntry } from '../../../lib/contract/resolution.ts';
import { leavesOf } from '../../../lib/values/leaves.ts';
import { flagOption } from '../arguments.ts';
import type { Run } from '../declaration.ts';
import type { LinkedNamespaces } from './linked.ts';

/** Finds the hazards of edits, and whether a flag allows each. @param stored entries that the caller has read besides the linked ones */
export async function hazardsOf(run: Run, linked: LinkedNamespaces, edits: readonly Edit[], stored: readonly LayerEntry[] = []) {
  const { links, policyOf, layers } = linked;
  // An unreadable entry that is in the files is always written again.
  const written = new Set(edits.filter(({ after }) => after !== null).map(editId));
  const prunes = flagOption(run, 'prune') || flagOption(run, 'delete');
  const dropped = stored.filter((entry) => prunes && entry.value === undefined && !written.has(editId(entry)));
  // An override counts as a copy, unless the restricted value is known and no edit has it.
  const isUnused = ({ key, value = '' }: LayerEntry): boolean =>
    !edits.some((one) => one.key === key && one.after?.value.includes(value.trim()) === true);
  const entries = [...layers.entries, ...stored, ...(await linked.readOverridden(edits)).filter(isUnused)];
  return findHazards(edits, { links, policyOf, leavesOf, dropped, entries }).map((hazard) => {
    const isAllowed = flagOption(run, hazard.kind === 'encrypted' ? 'allowEncrypted' : 'allowUnrestricted');
    return { ...hazard, isAllowed, reason: `${isAllowed ? '' : `${hazard.reason}; `}--allow-${hazard.kind} stores it as it is` };
  });
}
