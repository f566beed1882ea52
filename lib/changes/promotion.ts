import type { ComparedKey, ComparedState } from './compare.ts';
import { differsInValueOnly, secrecyAmong } from './compare.ts';
import type { PolicyInForce } from '../contract/policy.ts';
import { isOwnKey } from '../contract/policy.ts';

/** A key that was compared between two sides. */
export interface ComparedRow extends ComparedKey {
  /** Whether the values are environment-specific. */
  readonly own: boolean;
  /** Whether the values are masked until the reader asks to see them. */
  readonly secret: boolean;
  /** Whether only fields inside the values are secret. */
  readonly byFields: boolean;
}

/** Adds to each key whether it is environment-specific or secret according to the policies of either side. */
export function comparedRows(
  keys: readonly ComparedKey[],
  left: Pick<PolicyInForce, 'own' | 'secret'>,
  right: Pick<PolicyInForce, 'own' | 'secret'>,
): readonly ComparedRow[] {
  const secrecyOf = secrecyAmong(keys, [left, right]);
  return keys.map((compared) => {
    const secrecy = secrecyOf(compared);
    return {
      ...compared,
      own: differsInValueOnly(compared) && (isOwnKey(left, compared.key) || isOwnKey(right, compared.key)),
      secret: secrecy !== 'none',
      byFields: secrecy === 'fields',
    };
  });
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
