/** Keys that policies require: they cannot be deleted, and are reported while they are missing. */
import { keyPrefixBelow, matchesEntry } from './coverage.ts';
import { bindingPolicies, type InForce, policiesOfKeys, type PolicyOf } from './policy.ts';

const leafOf = (key: string): string => key.slice(key.lastIndexOf('/') + 1);

/** Returns the path of the nearest policy that requires an entry; null if none does. */
export function requiredBy(namespace: string, policyOf: PolicyOf, key: string): string | null {
  const leaf = leafOf(key);
  const policy = bindingPolicies(namespace, policyOf, key).find(({ value: { required = [] }, from }) =>
    required.some((name) => name.endsWith(leaf) && matchesEntry(name, from, namespace, key)),
  );
  return policy?.from ?? null;
}

/** Returns the required names of all policies that apply to a whole namespace. */
export function requiredInForce(namespace: string, policyOf: PolicyOf): InForce<string>[] {
  return bindingPolicies(namespace, policyOf).flatMap(({ value: { required = [] }, from }) => required.map((value) => ({ value, from })));
}

/** Explains why a deletion is refused. */
export function requiredText(path: string, namespace: string, key: string): string {
  return `the policy of ${path || 'the cluster'} requires ${key} in ${namespace}: to delete it, first remove it from the policy's required keys`;
}

/** Explains why a deletion in a source is refused. */
export function requiredInConsumerText(consumer: string, source: string, key: string): string {
  return `${consumer} inherits from ${source}, and its policy requires ${key}: to delete it here, first remove it from those required keys`;
}

/** Returns the key that a name of the policy at `path` has in a namespace. The namespace `shop/db` holds `db/host` as `host`. */
function keyOf(name: string, path: string, namespace: string): string {
  const prefix = keyPrefixBelow(path, namespace) ?? '';
  const segments = name.split('/');
  const suffixes = prefix === '' ? segments.map((_, at) => segments.slice(at).join('/')) : [];
  return suffixes.findLast((suffix) => matchesEntry(name, path, namespace, suffix)) ?? prefix + name;
}

/** Returns the required keys that a namespace with these keys lacks, each with the nearest policy that requires it. */
export function missingKeys(namespace: string, policyOf: PolicyOf, keys: readonly string[]): readonly InForce<string>[] {
  const missing = new Map<string, InForce<string>>();
  const folders = [...new Set(['', ...keys.map((key) => key.slice(0, key.lastIndexOf('/') + 1))])];
  const byLeaf = new Map<string, string[]>();
  for (const key of keys) {
    const same = byLeaf.get(leafOf(key));
    if (same === undefined) byLeaf.set(leafOf(key), [key]);
    else same.push(key);
  }
  for (const { value: policy, from } of policiesOfKeys(namespace, policyOf, folders)) {
    for (const name of policy.required ?? []) {
      const value = keyOf(name, from, namespace);
      if (missing.has(value) || !bindingPolicies(namespace, policyOf, value).some((one) => one.from === from)) continue;
      if (!(byLeaf.get(leafOf(name)) ?? []).some((key) => matchesEntry(name, from, namespace, key))) missing.set(value, { value, from });
    }
  }
  return [...missing.values()];
}
