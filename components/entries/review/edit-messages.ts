import { formatNumber } from '../../ui/format.ts';
import type { Proposal } from './proposal.ts';

export const DELETED_SINCE = 'This key has been deleted since.';

export function problemAtLine(line: number, message: string): string {
  return `Line ${formatNumber(line)}: ${message}`;
}

export function changedSinceText(who: string): string {
  return `${who} has changed this key since. Saving overwrites their value.`;
}

export function existsText(who: string): string {
  return `This key already exists, last saved by ${who}. Saving replaces its value.`;
}

/** The proposal to revert the writes of one change. */
export function revertOf(writes: readonly Record<'namespace' | 'version', string>[]): Proposal {
  const undo = { writes: writes.map(({ namespace, version }) => ({ namespace, version })) };
  return { undo, edits: [], title: 'Revert a change' };
}
