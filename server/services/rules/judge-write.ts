/**
 * Judges every change of a namespace, whatever route it comes by: permission, confirmation and schemas. Dry runs pass it too. The
 * verdict is valid for one epoch of the rules, which the command carries.
 */
import type { Principal, Right } from '../../auth/principal.ts';
import type { CommandBody } from '../../state/types.ts';
import type { WriteCall } from '../call.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { requireNamespace } from '../guards.ts';
import { type PointerTo, validateCommand } from '../schemas/validate-command.ts';

/** Most deletions in one batch that a protected namespace accepts without a confirmation. */
const DELETIONS_MAX = 10;

export interface Judged {
  readonly namespace: string;
  readonly body: CommandBody;
  /** Number of this attempt, from 1. */
  readonly attempt: number;
  /** Right that the caller needs, where it differs from the usual one of the command. */
  readonly right?: Right | undefined;
  /** Returns the JSON Pointer to the value of an operation in the request body. */
  readonly pointerTo?: PointerTo | undefined;
}

/**
 * @returns the epoch of the rules by which the write was judged, and the command to propose
 * @throws ServiceError that says why the write is not allowed, and what would help
 */
export async function judgeWrite(
  services: Services,
  call: WriteCall,
  { namespace, body, attempt, right, pointerTo }: Judged,
): Promise<{ readonly epoch: number; readonly body: CommandBody }> {
  const { rules, refresh } = services;
  const epoch = rules.epoch();
  const { principal, relayed } = call;
  // The first attempt of a relayed request is not checked again: the relaying node may know a new API key that this one has not applied
  // yet.
  if (rules.changedLately() && !(relayed && attempt === 1)) {
    const now = refresh(principal);
    if (now === null) throw goneOf(principal);
    requireNamespace(now, right ?? usualRight(body), namespace);
  }
  const deleted = deletionOf(body);
  if (deleted !== null && call.write.confirmed !== namespace) checkProtection(rules.inForce(namespace).protectedBy, namespace, deleted);
  return { epoch, body: rules.schemas(namespace).length === 0 ? body : await validateCommand(services, call, body, pointerTo) };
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
  if (body.type !== 'write') return null;
  const { length } = body.operations.filter(({ op }) => op === 'delete');
  return length > DELETIONS_MAX ? `deleting ${length} entries at once` : null;
}

function checkProtection([path]: readonly string[], namespace: string, deleted: string): void {
  if (path === undefined) return;
  const by = path === '' ? 'the policy of the cluster' : `the policy of ${path}`;
  throw new ServiceError(
    'confirmation-needed',
    `${namespace} is protected by ${by}: ${deleted} needs ?confirm=${encodeURIComponent(namespace)}; nothing was deleted`,
  );
}
