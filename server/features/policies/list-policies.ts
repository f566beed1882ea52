/** Lists the policies of all paths, for views that show many namespaces at once. There are few of them. */
import { overlap } from '../../../lib/contract/scope.ts';
import type { PolicyList } from '../../../lib/contract/schemas/policies.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireRight } from '../../services/guards.ts';
import { revisionOf } from './policies.ts';

/** The policies that apply to namespaces which the caller may read, including those of the paths above them. */
export async function listPolicies(services: Services, call: Call): Promise<ReadResult<PolicyList>> {
  requireRight(call.principal, 'read');
  const { scope } = call.principal;
  const isVisible = (path: string): boolean => path === '' || scope === null || scope.some((one) => overlap(one, path) !== null);
  const read = await services.reads.readCluster({ type: 'documents', kind: 'policy' }, call);
  const items = read.data.rows
    .filter(({ name }) => isVisible(name))
    .map(revisionOf)
    // Exceptions and labels may name namespaces that the caller may not see.
    .map((one) => ({
      ...one,
      policy:
        one.policy === null
          ? null
          : {
              ...one.policy,
              except: one.policy.except?.filter(isVisible),
              review: one.policy.review && { ...one.policy.review, except: one.policy.review.except?.filter(isVisible) },
              labels: one.policy.labels?.filter(({ namespaces }) => isVisible(namespaces)),
            },
    }));
  return { ...read, data: { items } };
}
