/** Enforces the policy field `protected`: large deletions need a confirmation. */
import { bindingPolicies, DELETIONS_MAX, isProtectedKey, type PolicyContent } from '../../../lib/contract/policy.ts';
import type { WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { resolveWrite } from '../../services/rules/resolve-write.ts';
import { mayIn } from '../../auth/principal.ts';
import { policyName } from '../../services/rules/policy-names.ts';

/** @param deleted keys that the change deletes. If that is the whole namespace, one protected key is enough, or a policy with required keys */
export function checkProtection(
  { rules }: Services,
  call: WriteCall,
  namespace: string,
  deleted: readonly string[],
  isWhole: boolean,
): void {
  const allowed = isWhole ? 0 : DELETIONS_MAX;
  if (deleted.length <= allowed || call.write.confirmed === namespace) return;
  const protects = ({ protected: isProtected, required = [] }: PolicyContent): boolean =>
    isProtected === true || (isWhole && required.length > 0);
  const paths = deleted.flatMap((key) => bindingPolicies(namespace, rules.policyOf, key).find(({ value }) => protects(value))?.from ?? []);
  const [path] = paths;
  if (path === undefined || paths.length <= allowed) return;
  const what = isWhole ? 'deleting it' : `deleting ${paths.length} entries at once`;
  throw new ServiceError(
    'confirmation-needed',
    `${namespace} is protected by ${policyName(path)}: ${what} needs ?confirm=${encodeURIComponent(namespace)}; nothing was deleted`,
  );
}

/** A protected consumer loses many keys only with a confirmation too, if its source deletes them. */
export async function checkConsumerProtection(
  services: Services,
  call: WriteCall,
  namespace: string,
  deleted: readonly string[],
): Promise<void> {
  const { rules } = services;
  if (deleted.length <= DELETIONS_MAX || call.write.confirmed === namespace) return;
  for (const consumer of rules.consumers(namespace)) {
    const operations = deleted.filter((key) => isProtectedKey(consumer, rules.policyOf, key)).map((key) => ({ op: 'delete', key }));
    if (operations.length <= DELETIONS_MAX) continue;
    const outcome = await resolveWrite(services, call, consumer, { namespace, operations });
    const lost = outcome.changes().filter(({ effect }) => effect === 'removed').length;
    if (lost <= DELETIONS_MAX) continue;
    const who = mayIn(call.principal.grants, 'read', consumer) ? consumer : 'a namespace';
    throw new ServiceError(
      'confirmation-needed',
      `${who} is protected, and would lose ${lost} keys that it inherits: that needs ?confirm=${encodeURIComponent(namespace)}; nothing was deleted`,
    );
  }
}
