/**
 * Judges every change of a namespace, whatever route it comes by: permission, confirmation, review and schemas. Dry runs pass it too.
 * The verdict is valid for one epoch of the rules, which the command carries.
 */
import { bindingPolicies, DELETIONS_MAX, type PolicyContent } from '../../lib/contract/policy.ts';
import type { Principal, Right } from '../auth/principal.ts';
import type { CommandBody } from '../state/types.ts';
import { linearizable } from '../services/routing/linearizable.ts';
import type { WriteCall } from '../services/call.ts';
import { policyName } from './change-requests/approvals.ts';
import { checkDirectWrite, validateRequestCommand } from './change-requests/validate.ts';
import type { Services } from '../services/context.ts';
import { ServiceError } from '../services/errors.ts';
import { requireNamespace } from '../services/guards.ts';
import { type PointerTo, validateCommand } from './schemas/validate-command.ts';
import { keepRequiredKeys } from './schemas/required-keys.ts';
import { checkRestrictedWrite } from './restricted/writes.ts';

export interface WriteToCheck {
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
export async function checkWrite(
  services: Services,
  call: WriteCall,
  { namespace, body, attempt, right, pointerTo, isDryRun = false }: WriteToCheck,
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
    checkProtection(services, call, namespace, validated.deletions, false);
    return { epoch, body: validated.body };
  }
  if (body.type === 'write') keepRequiredKeys(services, namespace, body.operations);
  const keys = await changedKeys(services, call, namespace, body);
  const deleted = body.type === 'write' ? body.operations.filter(({ op }) => op === 'delete').map(({ key }) => key) : [];
  const isWhole = body.type === 'delete-namespace';
  checkProtection(services, call, namespace, isWhole ? keys : deleted, isWhole);
  const permitted = checkRestrictedWrite(services, call, namespace, body);
  const direct = isDryRun ? permitted : checkDirectWrite(services, namespace, permitted, keys);
  const validated = await validateCommand(services, call, direct, pointerTo);
  return { epoch, body: isDryRun ? checkDirectWrite(services, namespace, validated, keys) : validated };
}

const usualRight = ({ type }: CommandBody): Right => (type === 'put-namespace' || type === 'delete-namespace' ? 'admin' : 'write');

/** The error for a caller who has lost access since their request was authenticated. */
function goneOf({ vouched, by }: Principal): ServiceError {
  return vouched === undefined && by === undefined
    ? new ServiceError('unauthenticated', 'this API key was revoked, or has expired, while the write was on its way: nothing was written')
    : new ServiceError('no-access', 'no access rule lets you in any more, or your session has ended: nothing was written');
}

/**
 * Returns the keys that a command changes. For a whole namespace, the empty key stands for its ordinary entries, and the start of a key
 * for the entries that have policies of their own.
 */
async function changedKeys({ rules, reads }: Services, call: WriteCall, namespace: string, body: CommandBody): Promise<readonly string[]> {
  if (body.type === 'put-namespace') return [];
  if (body.type === 'write') return body.operations.filter(({ op }) => op !== 'check').map(({ key }) => key);
  if (body.type === 'restore') return [body.key];
  const keys = [''];
  for (const prefix of body.type === 'delete-namespace' ? rules.folders(namespace) : []) {
    const query = { type: 'entries', namespace, prefix, values: false, after: null, asOf: null, rowsMax: 1, bytesMax: 1 } as const;
    if ((await reads.scan(namespace, query, linearizable(call))).data.rows.length > 0) keys.push(prefix);
  }
  return keys;
}

/** @param deleted keys that the change deletes. If that is the whole namespace, one protected key is enough, or a policy with required keys */
function checkProtection({ rules }: Services, call: WriteCall, namespace: string, deleted: readonly string[], isWhole: boolean): void {
  const allowed = isWhole ? 0 : DELETIONS_MAX;
  if (deleted.length <= allowed || call.write.confirmed === namespace) return;
  const guards = ({ protected: isProtected, required = [] }: PolicyContent): boolean =>
    isProtected === true || (isWhole && required.length > 0);
  const paths = deleted.flatMap((key) => bindingPolicies(namespace, rules.policyOf, key).find(({ value }) => guards(value))?.from ?? []);
  const [path] = paths;
  if (path === undefined || paths.length <= allowed) return;
  const what = isWhole ? 'deleting it' : `deleting ${paths.length} entries at once`;
  throw new ServiceError(
    'confirmation-needed',
    `${namespace} is protected by ${policyName(path)}: ${what} needs ?confirm=${encodeURIComponent(namespace)}; nothing was deleted`,
  );
}
