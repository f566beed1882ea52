import { pluralize } from '../ui/format.ts';

export function renamedHint(key: string): string {
  return `Perhaps renamed: same value as ${key}`;
}

export function promoteLabel(n: number, to: string): string {
  return n === 0 ? `Promote to ${to}` : `Promote ${pluralize(n, 'change', 'changes')} to ${to}`;
}
