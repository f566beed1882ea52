import { isWithin } from '../../../lib/contract/hierarchy.ts';
import {
  type PolicyContent,
  type PolicyOf,
  policiesOfKeys,
  policyInForce,
  policyPaths,
  reviewInForce,
} from '../../../lib/contract/policy.ts';

interface Copy {
  readonly source: string;
  readonly target: string;
  readonly keys: readonly string[];
  /** An administrator's copy gets `copiedSettings`, and the patterns of the source and of the paths above it. */
  readonly isAdmin: boolean;
}

/** What the policy of a duplicate needs for the protection and the label of its source. */
export function copiedSettings(source: string, target: string, policyOf: PolicyOf): Pick<PolicyContent, 'protected' | 'label' | 'colour'> {
  const [from, to] = [policyInForce(source, policyOf), policyInForce(target, policyOf)];
  // A label that the target has anyway yields only to the source's own.
  const takesLabel = from.label !== null && (to.label === null || (from.label.from === source && to.label.from !== target));
  return {
    ...(from.protectedBy.length > 0 && to.protectedBy.length === 0 && { protected: true }),
    ...(takesLabel && { label: from.label.value, ...(from.colour && { colour: from.colour.value }) }),
  };
}

/** Names the rules that apply to a namespace, but would not apply to its duplicate. */
export function droppedRules({ source, target, keys, isAdmin }: Copy, before: PolicyOf): readonly string[] {
  const copied = isAdmin ? copiedSettings(source, target, before) : {};
  const rulesOf = (namespace: string, policyOf: PolicyOf): Readonly<Record<string, readonly unknown[]>> => {
    const binding = policiesOfKeys(namespace, policyOf, keys).map(({ value }) => value);
    const patterns = [...new Set(['', ...keys].flatMap((key) => policyPaths(namespace, key)))]
      .filter((path) => !isAdmin || (path !== '' && !isWithin(source, path)))
      .flatMap((path) => policyOf(path) ?? []);
    return {
      approval: reviewInForce(namespace, policyOf, keys).review.map(({ value }) => value),
      'ban on emergency changes': binding.map(({ emergency }) => emergency === false),
      protection: binding.map((policy) => policy.protected),
      label: [policyInForce(namespace, policyOf).label?.value],
      'rollout plan': binding.map(({ rollout }) => rollout),
      schemas: binding.flatMap(({ schemas = [] }) => schemas),
      'required keys': binding.flatMap(({ required = [] }) => required),
      'restricted keys': patterns.flatMap(({ restricted = [] }) => restricted),
      'masked keys': patterns.flatMap(({ secret = [] }) => secret),
      'environment-specific keys': patterns.flatMap(({ own = [] }) => own),
      sharing: policyOf(namespace)?.sharedWith ?? [],
    };
  };
  const kept = rulesOf(target, (path) => (path === target ? { ...before(path), ...copied } : before(path)));
  return Object.entries(rulesOf(source, before)).flatMap(([name, rules]) => {
    const present = new Set(kept[name]?.map((rule) => JSON.stringify(rule)));
    return rules.filter(Boolean).every((rule) => present.has(JSON.stringify(rule))) ? [] : name;
  });
}
