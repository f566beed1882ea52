/** Lists the policies of all paths, or those that concern some of them. */
import { overlap } from '../../../lib/contract/scope.ts';
import type { PoliciesQuery, PolicyList } from '../../../lib/contract/schemas/policies.ts';
import { hasRightIn, mayAdminister } from '../../auth/principal.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireRight } from '../../services/guards.ts';
import { missedKeys } from './missed-keys.ts';
import { revisionOf } from './policies.ts';
import { type PolicyFilters, PolicyIndex } from '../../../lib/contract/policy-selection.ts';

type Items = PolicyList['items'];

async function readSelected(
  { reads, rules }: Services,
  call: Call,
  filters: PolicyFilters,
  isVisible: (path: string) => boolean,
): Promise<ReadResult<Items>> {
  const isFiltered = Object.values(filters).some((paths) => paths !== undefined);
  if (isFiltered) {
    const epoch = rules.epoch();
    const names = rules.index.select(filters, isVisible);
    const read = await reads.readCluster({ type: 'documents', kind: 'policy', names: [...names].toSorted() }, call);
    // The index holds only for its epoch. The read may have waited for a later one, or been served by the leader.
    if (read.data.epoch === epoch) return { ...read, data: read.data.rows.filter(({ name }) => names.has(name)).map(revisionOf) };
  }
  const read = await reads.readCluster({ type: 'documents', kind: 'policy' }, call);
  const items = read.data.rows.filter(({ name }) => isVisible(name)).map(revisionOf);
  if (!isFiltered) return { ...read, data: items };
  const names = new PolicyIndex(new Map(items.map(({ path, policy }) => [path, policy ?? {}]))).select(filters);
  return { ...read, data: items.filter(({ path }) => names.has(path)) };
}

/** The policies that apply to namespaces which the caller may read, including those of the paths above them. */
export async function listPolicies(services: Services, call: Call, { check, ...filters }: PoliciesQuery): Promise<ReadResult<PolicyList>> {
  requireRight(call.principal, 'read');
  const { scope } = call.principal;
  const isVisible = (path: string): boolean => path === '' || scope === null || scope.some((one) => overlap(one, path) !== null);
  const read = await readSelected(services, call, filters, isVisible);
  const items = read.data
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
  if (check !== true) return { ...read, data: { items } };
  const { grants } = call.principal;
  const administered = items
    .map(({ path }) => path)
    .filter((path) => (path === '' ? mayAdminister(grants) : hasRightIn(grants, 'admin', path)));
  const listed = new Map(read.data.map(({ path, policy }) => [path, policy ?? {}]));
  const findings = await missedKeys(services, call, administered, (path) => listed.get(path) ?? services.rules.policyOf(path));
  return { ...read, data: { items, findings: [...findings] } };
}
