/** Closes a request that a later run of its pipeline has made obsolete. */
import { compareValues } from '../../../lib/contract/compare-values.ts';
import type { RequestSupersession } from '../../../lib/contract/schemas/change-requests.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { RequestName } from './errors.ts';
import { type FoundRequest, findRequest } from './read.ts';
import { type SubmitResult, stepBody, submit } from './submit.ts';

function proposesExactly({ changes, outOfDate }: FoundRequest, operations: RequestSupersession['unless'] = []): boolean {
  const expected = new Map(operations.map((operation) => [operation.key, operation]));
  if (outOfDate.length > 0 || expected.size !== changes.length) return false;
  return changes.every(({ op, key, type, value, description, ifRestricted }) => {
    const operation = expected.get(key);
    if (operation?.op !== op) return false;
    if (operation.op === 'delete') return true;
    if (operation.op === 'put' && operation.ifRestricted !== ifRestricted) return false;
    const isSameValue = compareValues({ type, ...operation }, { op, value, type }) === 'equal';
    return isSameValue && (operation.description ?? null) === description;
  });
}

/**
 * The comparison includes restricted values, which a pipeline may write but not read. It cannot be used to try guesses: both outcomes are
 * the same command, so only its result tells them apart, and after a wrong guess nothing is compared any more.
 */
export async function supersedeRequest(
  services: Services,
  call: WriteCall,
  name: RequestName,
  { iteration, reason, unless, keepsStopped, continued }: RequestSupersession,
): SubmitResult {
  const { namespace, number } = name;
  requireNamespace(call.principal, 'write', namespace);
  const head = await findRequest(services, linearizable(call), name, 'head');
  if (!head.approvals.isAuthor(call.principal, head.data))
    throw new ServiceError('forbidden', `only its author can supersede change request ${number}: close it instead`);
  // Any other request can be reopened, which would allow another guess.
  const restricted = head.data.origin === 'apply' ? 'unchecked' : 'omit';
  const { data } = await findRequest(services, withRestricted(linearizable(call), restricted), name, 'changes');
  // Without `keepsStopped`, the caller may start the rollout of a request that it keeps. So it has to open a new one, with new approvals.
  const mayKeep = data.state === 'open' && data.iteration === iteration && (keepsStopped === true || data.isStoppedByUser === undefined);
  const keeps = mayKeep && proposesExactly(data, unless);
  const step = { kind: 'supersede', text: reason, keeps, continued } as const;
  return submit(services, call, stepBody(name, iteration, step), 'write');
}
