/** Keeps a weaker policy from publishing requests that were to be published only once they are approved. */
import { reviewInForce } from '../../../lib/contract/policy.ts';
import type { RequestSortKey, RequestRow } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { asServiceError } from '../../services/errors.ts';
import { type PolicyEdit, weakeningsOf } from './weakened.ts';
import { Approvals } from '../change-requests/approvals.ts';
import { sortKeyOf, scanRequests, automaticRequests } from '../change-requests/read.ts';
import { driverCall, stepBody, submit } from '../change-requests/submit.ts';
import { policyName } from '../../services/rules/policy-names.ts';

const PAGE_ROWS = 200;

/** Returns the automatic requests that lack approvals now, and would lack none after a change of a policy. */
export async function releasedRequests(
  services: Services,
  call: Call,
  { path, before, after }: PolicyEdit,
): Promise<readonly RequestRow[]> {
  const reviewFields = ({ review, except }: typeof before): typeof before => ({ review, except });
  if (weakeningsOf(path, reviewFields(before), reviewFields(after)).length === 0) return [];
  const released: RequestRow[] = [];
  for (let cursor: RequestSortKey | null = null; ;) {
    const query = automaticRequests(cursor, PAGE_ROWS);
    const { rows, more } = await scanRequests(services, linearizable(call), query);
    const approvals = new Approvals(services);
    for (const row of rows) {
      const reviewAfter = reviewInForce(row.namespace, (from) => (from === path ? after : services.rules.policyOf(from)), row.keys);
      if (approvals.statusOf(row).missing.length > 0 && approvals.statusOf(row, reviewAfter).missing.length === 0) released.push(row);
      cursor = sortKeyOf(row);
    }
    if (!more) return released;
  }
}

/** Has to finish before the policy is saved. The node acts for the caller, who may have no right to the namespace of a request. */
export async function cancelAutoPublish(services: Services, call: Call, path: string, rows: readonly RequestRow[]): Promise<void> {
  const actor = { id: call.principal.keyId, name: call.principal.name };
  const text = `${policyName(path)} was weakened before the request had its approvals`;
  for (const row of rows) {
    const body = stepBody(row, row.iteration, { kind: 'cancel-auto-publish', text });
    await submit(services, driverCall(call.disconnectSignal(), actor, row.namespace), body, 'open').catch((error: unknown) => {
      // The request was finished meanwhile.
      if (asServiceError(error)?.code !== 'request-state') throw error;
    });
  }
}
