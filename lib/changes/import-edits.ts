import { policyInForce, type PolicyOf, schemasOfKey } from '../contract/policy.ts';
import { keysExpandingSecrets, masksAmong, secrecyOf } from '../contract/secrets.ts';
import type { Shape } from '../values/shape.ts';
import { type Edit, storedContentOf } from './edit.ts';
import type { ImportRow } from './plan-import.ts';

export interface ImportEditOptions extends Pick<Shape, 'separator'> {
  readonly overwrite: boolean;
  /** Policies, by their paths. */
  readonly policies: { readonly get: PolicyOf };
}

/** Returns the edits of an import plan. */
export function importEdits(
  namespace: string,
  plan: readonly ImportRow[] | null,
  { overwrite, separator, policies }: ImportEditOptions,
): readonly Edit[] {
  const policyOf: PolicyOf = (path) => policies.get(path);
  const entries = (plan ?? []).map(({ desired }) => ({ ...desired, secret: desired.isMasked }));
  const masks = masksAmong(policyInForce(namespace, policyOf), entries);
  const expandingKeys = keysExpandingSecrets(masks, entries);
  return (plan ?? [])
    .filter(({ kind }) => kind === 'added' || (kind === 'changed' && overwrite))
    .map(({ key, current, desired }) => ({
      namespace,
      key,
      before: current && storedContentOf(current),
      after: desired,
      separator,
      description: desired.description,
      secret:
        desired.isSecret === true ||
        desired.isMasked === true ||
        expandingKeys.has(key) ||
        secrecyOf(masks, key, desired.value) === 'whole',
      warning: desired.note ?? (typeof separator === 'string' ? flatteningWarning(namespace, policyOf, key, separator) : undefined),
    }));
}

/** Warns if the document that a key was flattened from has a schema that the key itself has not. */
function flatteningWarning(namespace: string, policyOf: PolicyOf, key: string, separator: string): string | undefined {
  const keySchemas = schemasOfKey(namespace, policyOf, key).map(({ value }) => value);
  const parents = key
    .split(separator)
    .map((_, at, steps) => steps.slice(0, at).join(separator))
    .slice(1);
  const parent = parents.find((one) => schemasOfKey(namespace, policyOf, one).some(({ value }) => !keySchemas.includes(value)));
  return parent === undefined
    ? undefined
    : `The schema for ${parent} does not cover flattened keys, so this value is not validated against it.`;
}
