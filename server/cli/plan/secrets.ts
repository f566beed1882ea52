/** Keeps the values of declared secrets, and those of other systems, in restricted keys, and out of all output. */
import { type Edit, editId } from '../../../lib/changes/edit.ts';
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

type EntryName = Pick<Edit, 'namespace' | 'key'>;

/** Groups unrestricted keys by their namespaces, each with the command that restricts them. */
function withAdvice(
  exposed: readonly EntryName[],
  policyOf: PolicyOf,
): readonly { readonly namespace: string; readonly keys: readonly string[]; readonly advice: string }[] {
  const groups = Array.from(
    groupBy(exposed, ({ namespace }) => namespace),
    ([namespace, names]) => ({ namespace, keys: names.map(({ key }) => key) }),
  ).toSorted((a, b) => (a.namespace < b.namespace ? -1 : 1));
  return [...groupBy(groups, ({ namespace }) => listOwner(namespace, policyOf))].flatMap(([owner, sharing]) => {
    // Namespaces that share a list get the same command, because a second one would undo the first.
    const shared = [...new Set(sharing.flatMap(({ keys }) => keys))];
    const fits = (policyOf(owner)?.restricted?.length ?? 0) + shared.length <= PATTERNS_MAX;
    return sharing.map(({ namespace, keys }) => ({
      namespace,
      keys,
      advice: fits ? restrictAdvice(owner, shared, policyOf) : restrictAdvice(namespace, keys, policyOf),
    }));
  });
}

/** Refuses the declared secrets whose keys are not restricted, even those that are already stored there. */
export function withoutExposedSecrets(plan: Plan, policyOf: PolicyOf, hasSecretsOption: boolean): Plan {
  const exposed = [...plan.namespaces].flatMap(([namespace, planned]) =>
    secretsIn(planned).flatMap(({ key, secretIn }) =>
      secretIn === undefined && !isRestrictedKey({ origin: { namespace, policyOf } }, key) ? { namespace, key } : [],
    ),
  );
  if (exposed.length === 0) return plan;
  const declared = hasSecretsOption ? 'declared as secret' : 'declared as secret by its export';
  const refused = withAdvice(exposed, policyOf).map(({ namespace, keys, advice }): Refused => {
    const isStored = keys.some((key) => plan.namespaces.get(namespace)?.current.has(key));
    const stored = isStored ? '; viewers can read what is already stored there, so rotate that' : '';
    const problem = `${declared}, but not restricted: ${joinTruncated(keys, KEYS_NAMED_MAX)} (not-restricted)${stored}`;
    return { path: namespace, reason: `${problem}; ${advice}`, isHazard: true };
  });
  const ids = new Set(exposed.map(editId));
  const changes = plan.changes.filter(({ namespace, operation: { key } }) => !ids.has(editId({ namespace, key })));
  return { ...plan, changes, refused: [...plan.refused, ...refused] };
}

/** Returns by `editId` the error of another system's secrets whose keys are not restricted. Those of a namespace share one. */
export function sourceSecretSummaries(exposed: readonly EntryName[], policyOf: PolicyOf): ReadonlyMap<string, string> {
  return new Map(
    withAdvice(exposed, policyOf).flatMap(({ namespace, keys, advice }) => {
      const problem = `secret in the source, but not restricted: ${joinTruncated(keys, KEYS_NAMED_MAX)}`;
      const summary = `${namespace}: ${problem}; add --allow-unrestricted to let every viewer read that, or ${advice}`;
      return keys.map((key) => [editId({ namespace, key }), summary] as const);
    }),
  );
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
