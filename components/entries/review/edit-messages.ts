import { formatNumber } from '../../ui/format.ts';

export const DELETED_SINCE = 'This key has been deleted since.';

export function problemAtLine(line: number, message: string): string {
  return `Line ${formatNumber(line)}: ${message}`;
}

export function changedSinceText(who: string): string {
  return `${who} has changed this key since. Saving overwrites their value.`;
}

export function revertMessage(what: string): string {
  return `Revert ${what}`.slice(0, 1000);
}
