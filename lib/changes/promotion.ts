/** Classifies the differences between two namespaces, and turns those that the user has chosen into edits. */
import { isOwnKey, type PolicyInForce } from '../contract/policy.ts';
import { type Secrecy, masksAmong, secrecyOf } from '../contract/secrets.ts';
import { groupBy } from '../kernel/group-by.ts';
import type { ComparedKey, ComparedState } from './compare.ts';
import type { Edit } from './edit.ts';

/** A key that was compared between two sides. */
export interface ComparedRow extends ComparedKey {
  /** Whether a policy marks the key as environment-specific. */
  readonly isMarkedOwn: boolean;
  /** Whether that excuses the difference, which needs the key on both sides with the same type. */
  readonly own: boolean;
  /** Whether the values are masked until the user asks to see them. */
  readonly secret: boolean;
  /** Whether only fields inside the values are secret. */
  readonly byFields: boolean;
}

const valuesOf = ({ left, right }: ComparedKey): readonly (string | undefined)[] =>
  left?.value === right?.value ? [left?.value] : [left?.value, right?.value];

/**
 * Adds to each key whether it is environment-specific or secret according to the policies of either side. The values of a row are searched
 * for secrets only when `secret` or `byFields` is read, which for most equal keys is never.
 */
export function comparedRows(
  keys: readonly ComparedKey[],
  left: Pick<PolicyInForce, 'own' | 'secret'>,
  right: Pick<PolicyInForce, 'own' | 'secret'>,
): readonly ComparedRow[] {
  const entries = keys.flatMap((compared) => valuesOf(compared).map((value) => ({ key: compared.key, value })));
  const masks = [left, right].map((policy) => masksAmong(policy, entries));
  return keys.map((compared) => {
    const isMasked = compared.left?.secret === true || compared.right?.secret === true;
    let known: readonly Secrecy[] | undefined;
    const secrecies = (): readonly Secrecy[] =>
      (known ??= masks.map((one) => (isMasked ? 'whole' : secrecyOf(one, compared.key, ...valuesOf(compared)))));
    const isMarkedOwn = isOwnKey(left, compared.key) || isOwnKey(right, compared.key);
    return {
      ...compared,
      own: isMarkedOwn && compared.state === 'value',
      isMarkedOwn,
      get secret() {
        return secrecies().some((secrecy) => secrecy !== 'none');
      },
      get byFields() {
        return secrecies().every((secrecy) => secrecy === 'fields');
      },
    };
  });
}

/** Whether a row is a difference that somebody may have overlooked. */
export function isDifference({ state, own }: ComparedRow): boolean {
  return state !== 'same' && state !== 'unknown' && !own;
}

export type SkipReason = 'same' | 'deletion' | 'own' | 'inherited' | 'secret';

const SKIPPED_LABELS = [
  ['deletion', 'deletions'],
  ['own', 'environment-specific keys'],
  ['inherited', 'inherited values'],
  ['secret', 'secrets'],
] as const;

/** Returns why "Select all" and `promote --create` leave a row out; null if they select it. */
export function skipReason(row: ComparedRow): SkipReason | null {
  const { state, isMarkedOwn, left, right } = row;
  if (state === 'same') return 'same';
  if (state === 'only-right' && right?.origin === undefined) return 'deletion';
  if (isMarkedOwn) return 'own';
  // The environments have sources of their own, whose values are not meant to be copied or overridden.
  if (left?.origin !== undefined || right?.origin !== undefined) return 'inherited';
  return row.secret || isRestricted(row) ? 'secret' : null;
}

/** Lists the differences that `skipReason` leaves out, by their reason in words. */
export function skippedKeys(rows: readonly ComparedRow[]): readonly { readonly label: string; readonly keys: readonly string[] }[] {
  const byReason = groupBy(rows, skipReason);
  return SKIPPED_LABELS.flatMap(([reason, label]) => {
    const keys = byReason.get(reason)?.map(({ key }) => key);
    return keys === undefined ? [] : { label, keys };
  });
}

/** A restricted value is a secret even if the policy was read before it said so. */
function isRestricted({ left, right }: ComparedKey): boolean {
  return left?.restricted === true || right?.restricted === true;
}

/** How much of a row's values is masked. */
export function secrecyOfRow(row: ComparedRow): Secrecy {
  if (isRestricted(row)) return 'whole';
  return row.byFields ? 'fields' : row.secret ? 'whole' : 'none';
}

/** Whether an edit of the right side can remove a difference. A key that it only inherits cannot be deleted there. */
export function isPromotable({ state, right }: ComparedKey): boolean {
  return state !== 'same' && !(state === 'only-right' && right?.origin !== undefined);
}

/** Returns the edits that make the right side, `namespace`, equal to the left one in these rows. A key there keeps its own description. */
export function promotionEdits(namespace: string, rows: readonly ComparedRow[]): readonly Edit[] {
  return rows.filter(isPromotable).map(({ key, left, right, secret, byFields }) => ({
    namespace,
    key,
    before: right?.origin === undefined ? right : null,
    after: left,
    restrictedOrigin: left?.source,
    description: (right?.description ?? '') === '' ? left?.description : undefined,
    secret: secret && !byFields,
  }));
}

/** Counts the differences of each kind. Environment-specific keys are counted separately. */
export function countStates(rows: readonly ComparedRow[]): Readonly<Record<Exclude<ComparedState, 'same' | 'unknown'> | 'own', number>> {
  const counts = { value: 0, type: 0, 'only-left': 0, 'only-right': 0, own: 0 };
  for (const { state, own } of rows) if (state !== 'same' && state !== 'unknown') counts[own ? 'own' : state] += 1;
  return counts;
}
