import { type ComparedRow, isPromotable, skipReason } from '../../lib/changes/promotion.ts';
import { pluralize } from '../ui/format.ts';

const PAST_STATE_LABELS = {
  same: 'Same',
  value: 'Changed since',
  unknown: 'Written since',
  type: 'Type changed since',
  'only-left': 'Deleted since',
  'only-right': 'Added since',
  own: 'Changed since',
} as const;

const STATE_LABELS = {
  same: 'Same',
  value: 'Different',
  unknown: 'Not compared',
  type: 'Different type',
  'only-left': (to: string) => `Missing in ${to}`,
  'only-right': (to: string) => `Only in ${to}`,
  own: 'Environment-specific',
} as const;

const SKIP_LABELS = {
  same: 'equal',
  deletion: 'a deletion',
  own: 'environment-specific',
  inherited: 'inherited',
  secret: 'secret',
} as const;

export const MARKED_OWN = 'This key is marked as environment-specific.';

/** The two sides of a comparison. Copying selected values makes the second side equal to the first. */
export interface Sides {
  /** `places` compares two namespaces, and `times` compares an earlier state of a namespace with the current one. */
  readonly kind: 'places' | 'times';
  /** Names of the namespaces. Both are the same if two times are compared. */
  readonly from: string;
  readonly to: string;
  /** Titles of the sides, such as `staging` and `prod`, or `Then` and `Now`. */
  readonly names: { readonly from: string; readonly to: string };
  /** Time of the first side in words; null if it is the current state. */
  readonly moment: string | null;
}

/** Compares two namespaces. Their titles are their last segments, or their whole names if the last segments are equal. */
export function namespaceSides(from: string, to: string): Sides {
  const [a = '', b = ''] = [from, to].map((name) => name.slice(name.lastIndexOf('/') + 1));
  return {
    kind: 'places',
    from,
    to,
    names: a === b ? { from, to } : { from: a, to: b },
    moment: null,
  };
}

/** @param moment time of the earlier state */
export function historySides(namespace: string, moment: string): Sides {
  return {
    kind: 'times',
    from: namespace,
    to: namespace,
    names: { from: 'Then', to: 'Now' },
    moment,
  };
}

/** Describes in words how a key differs between the sides. */
export function stateText({ state, own }: Pick<ComparedRow, 'state' | 'own'>, { kind, names }: Sides): string {
  const label = (kind === 'times' ? PAST_STATE_LABELS : STATE_LABELS)[own ? 'own' : state];
  return typeof label === 'string' ? label : label(names.to);
}

/** Whether "select all" includes a row. A restore includes deletions, but brings no secret back. */
export function isInSelectAll(row: ComparedRow, { kind }: Sides): boolean {
  return kind === 'times' ? row.state !== 'same' && !(row.secret && row.left !== null) : skipReason(row) === null;
}

/** Returns the latest rows of the picked keys. It drops and names those with a skip reason that the user has not seen. */
export function recheck(
  picked: readonly ComparedRow[],
  latest: readonly ComparedRow[],
): { readonly rows: readonly ComparedRow[]; readonly note: string } {
  const seen = new Map(picked.map((row) => [row.key, skipReason(row)]));
  const rows: ComparedRow[] = [];
  const skipped: string[] = [];
  for (const row of latest.filter(({ key }) => seen.has(key))) {
    const reason = skipReason(row);
    if (reason !== null && reason !== seen.get(row.key)) skipped.push(`${row.key} (now ${SKIP_LABELS[reason]})`);
    else if (isPromotable(row)) rows.push(row);
  }
  return { rows, note: skipped.length === 0 ? '' : `Skipped: ${skipped.join(', ')}.` };
}

export function renamedHint(key: string): string {
  return `Perhaps renamed: same value as ${key}`;
}

export function promoteLabel(n: number, to: string): string {
  return n === 0 ? `Promote to ${to}` : `Promote ${pluralize(n, 'change', 'changes')} to ${to}`;
}
