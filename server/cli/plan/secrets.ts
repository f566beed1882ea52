/** Keeps the values of the files that `--secrets` names in restricted keys, and out of all output. */
import { isCommonValue } from '../../../lib/changes/hazards.ts';
import { type PolicyOf, isRestrictedKey, policyPaths } from '../../../lib/contract/policy.ts';
import { PATTERNS_MAX } from '../../../lib/contract/schemas/policies.ts';
import { restrictionFor } from '../../../lib/contract/shallow-patterns.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { shellWord } from '../../../lib/kernel/shell-word.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { leavesOf } from '../../../lib/values/leaves.ts';
import type { DesiredEntry, Plan, PlannedNamespace } from './plan.ts';
import type { Refused } from './source.ts';
import { hint } from '../hints.ts';
import { listAssignment } from '../list-assignment.ts';

const KEYS_NAMED_MAX = 5;

function secretsIn({ desired }: PlannedNamespace): readonly DesiredEntry[] {
  return [...desired.values()].filter(({ isSecret }) => isSecret === true);
}

export function hasSecrets({ namespaces }: Plan): boolean {
  return [...namespaces.values()].some((one) => secretsIn(one).length > 0);
}

/** Returns the nearest policy that already has a list, other than that of the whole cluster. */
function listOwner(namespace: string, policyOf: PolicyOf): string {
  return policyPaths(namespace).find((path) => path !== '' && (policyOf(path)?.restricted?.length ?? 0) > 0) ?? namespace;
}

/** `restricted=` replaces a policy's list, so the command repeats the existing patterns. */
function restrictAdvice(namespace: string, keys: readonly string[], policyOf: PolicyOf): string {
  const wanted = [...(policyOf(namespace)?.restricted ?? []), ...keys.map(restrictionFor)];
  const fits = wanted.length <= PATTERNS_MAX;
  const patterns = fits ? wanted : [...wanted.slice(0, Math.min(wanted.length - keys.length, PATTERNS_MAX - 1)), '**'];
  const assignment = listAssignment('restricted', patterns);
  const caveat = fits ? '' : ` (for all keys, because a policy has at most ${PATTERNS_MAX} patterns)`;
  return `have an administrator run${caveat}: ${hint(`policy set ${namespace} ${shellWord(assignment)}`)}`;
}

/** Refuses the secrets whose keys are not restricted, even those that are already stored there. */
export function withoutExposedSecrets(plan: Plan, policyOf: PolicyOf): Plan {
  if (!hasSecrets(plan)) return plan;
  const isExposed = (namespace: string, key: string): boolean =>
    plan.namespaces.get(namespace)?.desired.get(key)?.isSecret === true && !isRestrictedKey({ origin: { namespace, policyOf } }, key);
  const exposed = [...plan.namespaces].flatMap(([namespace, { desired, current }]) => {
    const keys = [...desired.keys()].filter((key) => isExposed(namespace, key));
    return keys.length === 0 ? [] : { namespace, current, keys, owner: listOwner(namespace, policyOf) };
  });
  const byOwner = groupBy(
    exposed.toSorted((a, b) => (a.namespace < b.namespace ? -1 : 1)),
    ({ owner }) => owner,
  );
  const refused = exposed.map(({ namespace, current, keys, owner }): Refused => {
    // Namespaces that share a list get the same command, because a second one would undo the first.
    const shared = [...new Set(byOwner.get(owner)?.flatMap((one) => one.keys))];
    const fits = (policyOf(owner)?.restricted?.length ?? 0) + shared.length <= PATTERNS_MAX;
    const advice = fits ? restrictAdvice(owner, shared, policyOf) : restrictAdvice(namespace, keys, policyOf);
    const stored = keys.some((key) => current.has(key)) ? '; viewers can read what is already stored there, so rotate that' : '';
    const problem = `declared as secret, but not restricted: ${joinTruncated(keys, KEYS_NAMED_MAX)} (not-restricted)${stored}`;
    return { path: namespace, reason: `${problem}; ${advice}`, isHazard: true };
  });
  const changes = plan.changes.filter(({ namespace, operation }) => !isExposed(namespace, operation.key));
  return { ...plan, changes, refused: [...plan.refused, ...refused] };
}

/** Finds secrets in other entries, such as the one that is deleted when a value moves into a file of secrets. */
export function secretDetector({ namespaces }: Plan): (key: string, ...values: readonly (string | undefined)[]) => boolean {
  const secrets = [...namespaces.values()].flatMap(secretsIn);
  const texts = secrets.flatMap(({ value = '' }) => [value.trim(), ...leavesOf({ type: 'yaml', value }).values()]);
  const distinctive = [...new Set(texts)].filter((text) => !isCommonValue(text));
  const hasSecret = (key: string, value: string): boolean =>
    distinctive.some((text) => value.includes(text)) || secrets.some((one) => one.key === key && one.value === value);
  return (key, ...values) => values.some((value) => value !== undefined && hasSecret(key, value));
}
