import type { ComparedKey, ComparedState } from '../../lib/contract/compare.ts';
import { differsInValueOnly } from '../../lib/contract/compare.ts';
import type { PolicyInForce } from '../../lib/contract/policy.ts';
import { isOwnKey } from '../../lib/contract/policy.ts';
import { isSecretKey } from '../../lib/contract/secrets.ts';

/** A key that was compared between two sides. */
export interface ComparedRow extends ComparedKey {
  /** Whether the values are environment-specific. */
  readonly own: boolean;
  /** Whether the values are masked until the reader asks to see them. */
  readonly secret: boolean;
}

/** Adds to each key whether it is environment-specific or secret according to the policies of either side. */
export function rowsOf(
  keys: readonly ComparedKey[],
  left: Pick<PolicyInForce, 'own' | 'secret'>,
  right: Pick<PolicyInForce, 'own' | 'secret'>,
): readonly ComparedRow[] {
  return keys.map((compared) => ({
    ...compared,
    own: differsInValueOnly(compared) && (isOwnKey(left, compared.key) || isOwnKey(right, compared.key)),
    secret: [left, right].some((policy) => isSecretKey(policy, compared.key, compared.left?.value, compared.right?.value)),
  }));
}

/** Whether a row is a difference that somebody may have overlooked. */
export function isDifference({ state, own }: ComparedRow): boolean {
  return state !== 'same' && state !== 'unknown' && !own;
}

/** Whether "select all" includes a row. Deletions, secrets and environment-specific keys have to be selected one by one. */
export function isChosenWithAll(row: ComparedRow): boolean {
  return isDifference(row) && !row.secret && row.state !== 'only-right';
}

/** Counts the differences of each kind. Environment-specific keys are counted separately. */
export function countStates(rows: readonly ComparedRow[]): Readonly<Record<Exclude<ComparedState, 'same' | 'unknown'> | 'own', number>> {
  const counts = { value: 0, type: 0, 'only-left': 0, 'only-right': 0, own: 0 };
  for (const { state, own } of rows) if (state !== 'same' && state !== 'unknown') counts[own ? 'own' : state] += 1;
  return counts;
}
