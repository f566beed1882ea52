/**
 * Judges every change of a namespace, whatever route it comes by: permission, confirmation, review and schemas. Dry runs pass it too.
 * The verdict is valid for one epoch of the rules, which the command carries.
 */
import type { Principal, Right } from '../../auth/principal.ts';
import type { CommandBody } from '../../state/types.ts';
import type { WriteCall } from '../call.ts';
import { checkDirectWrite, validateRequestCommand } from '../change-requests/validate.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { requireNamespace } from '../guards.ts';
import { type PointerTo, validateCommand } from '../schemas/validate-command.ts';
import { checkRestrictedWrite } from '../restricted/writes.ts';

/** Most deletions in one batch that a protected namespace accepts without a confirmation. */
const DELETIONS_MAX = 10;

export interface Judged {
  readonly namespace: string;
  readonly body: CommandBody;
  /** Number of this attempt, from 1. */
  readonly attempt: number;
  /** Right that the caller needs, where it differs from the usual one of the command; `open` if the node itself acts. */
  readonly right?: Right | undefined;
  /** Returns the JSON Pointer to the value of an operation in the request body. */
  readonly pointerTo?: PointerTo | undefined;
  /** A dry run reports schema errors before `review-required`, so that it also tells whether the change could be proposed. */
  readonly isDryRun?: boolean | undefined;
}

/**
 * @returns the epoch of the rules by which the write was judged, and the command to propose
 * @throws ServiceError that says why the write is not allowed, and what would help
 */
export async function judgeWrite(
  services: Services,
  call: WriteCall,
  { namespace, body, attempt, right, pointerTo, isDryRun = false }: Judged,
): Promise<{ readonly epoch: number; readonly body: CommandBody }> {
  const { rules, refresh } = services;
  const epoch = rules.epoch();
  const { principal, relayed } = call;
  // The first attempt of a relayed request is not checked again: the relaying node may know a new API key that this one has not applied
  // yet.
  if (right !== 'open' && rules.changedLately() && !(relayed && attempt === 1)) {
    const now = refresh(principal);
    if (now === null) throw goneOf(principal);
    requireNamespace(now, right ?? usualRight(body), namespace);
  }
  if (body.type === 'step-change' || body.type === 'publish-change') {
    const validated = await validateRequestCommand(services, call, body);
    checkProtection(services, call, namespace, bulkDeletion(validated.deletions));
    return { epoch, body: validated.body };
  }
  checkProtection(services, call, namespace, deletionOf(body));
  const permitted = checkRestrictedWrite(services, call, namespace, body);
  const direct = isDryRun ? permitted : checkDirectWrite(services, namespace, permitted);
  const validated = rules.schemas(namespace).length === 0 ? direct : await validateCommand(services, call, direct, pointerTo);
  return { epoch, body: isDryRun ? checkDirectWrite(services, namespace, validated) : validated };
}

const usualRight = ({ type }: CommandBody): Right => (type === 'put-namespace' || type === 'delete-namespace' ? 'admin' : 'write');

/** The error for a caller who has lost access since their request was authenticated. */
function goneOf({ vouched, by }: Principal): ServiceError {
  return vouched === undefined && by === undefined
    ? new ServiceError('unauthenticated', 'this API key was revoked, or has expired, while the write was on its way: nothing was written')
    : new ServiceError('no-access', 'no access rule lets you in any more, or your session has ended: nothing was written');
}

/** Names what a change deletes if a policy may require a confirmation for it; null otherwise. */
function deletionOf(body: CommandBody): string | null {
  if (body.type === 'delete-namespace') return 'deleting it';
  return body.type === 'write' ? bulkDeletion(body.operations.filter(({ op }) => op === 'delete').length) : null;
}

function bulkDeletion(count: number): string | null {
  return count > DELETIONS_MAX ? `deleting ${count} entries at once` : null;
}

function checkProtection({ rules }: Services, call: WriteCall, namespace: string, deleted: string | null): void {
  if (deleted === null || call.write.confirmed === namespace) return;
  const [path] = rules.inForce(namespace).protectedBy;
  if (path === undefined) return;
  const by = path === '' ? 'the policy of the cluster' : `the policy of ${path}`;
  throw new ServiceError(
    'confirmation-needed',
    `${namespace} is protected by ${by}: ${deleted} needs ?confirm=${encodeURIComponent(namespace)}; nothing was deleted`,
  );
}
