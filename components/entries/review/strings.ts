import { formatNumber } from '../../ui/format.ts';

export const DELETED_SINCE = 'This key has been deleted since.';

export function confirmDeletionLabel(namespace: string): string {
  return `The namespace ${namespace} is protected. Type its name to confirm`;
}

export function problemAtLine(line: number, message: string): string {
  return `Line ${formatNumber(line)}: ${message}`;
}

export function changedSinceText(who: string): string {
  return `${who} has changed this key since. Saving overwrites their value.`;
}

export function revertMessage(what: string): string {
  return `Revert ${what}`.slice(0, 1000);
}
