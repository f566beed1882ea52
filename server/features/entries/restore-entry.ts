/** Writes the value of an old revision as a new revision. This also brings a deleted key back. */
import type { RestoreRequest, WriteAnswer } from '../../../lib/contract/schemas/entries.ts';
import type { CommandBody, Precondition } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireNamespace } from '../../services/guards.ts';
import { undoneByRestore } from '../stops/undone.ts';
import { entryWriteResponse } from './put-entry.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import { writeCommand, writeDeadline } from '../../services/write/write-command.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { ServiceError } from '../../services/errors.ts';

export interface RestoreInput {
  readonly namespace: string;
  readonly key: string;
  readonly body: RestoreRequest;
  readonly precondition: Precondition;
}

export async function restoreEntry(services: Services, call: WriteCall, input: RestoreInput): Promise<WriteResult<WriteAnswer>> {
  const { namespace, key, body, precondition } = input;
  requireNamespace(call.principal, 'write', namespace);
  const { revision, message = `Restored from revision ${revision}` } = body;
  const command = { type: 'restore', namespace, key, revision, message, ...precondition } as const;
  const deadlineMs = writeDeadline(services, call);
  const namespaceCreated = !services.settings.strictNamespaces && (await recreateNamespace(services, call, input, command, deadlineMs));
  const undoes = await undoneByRestore(services, linearizable(call), namespace, key, revision);
  const written = await writeOrThrow(services, call, { namespace, body: { ...command, undoes }, frees: false }, deadlineMs);
  const { data } = written;
  if (data.kind !== 'written') throw new TypeError(`a restore was answered with ${data.kind}`);
  return { ...written, data: entryWriteResponse(written.group, namespace, data.changes, namespaceCreated) };
}

/** Creates the namespace again if it was deleted together with the entry, as a put of the value would. @returns whether it did */
async function recreateNamespace(
  services: Services,
  call: WriteCall,
  { namespace, key, body: { revision }, precondition }: RestoreInput,
  restore: CommandBody,
  deadlineMs: number,
): Promise<boolean> {
  const { reads } = services;
  // A version precondition cannot hold in a deleted namespace: the restore itself will be refused.
  if (precondition.ifMatch !== undefined) return false;
  const latestCall = linearizable(call);
  if ((await reads.read(namespace, { type: 'namespace', namespace }, latestCall)).data !== null) return false;
  // The namespace is not created for a revision that cannot be restored.
  const oldRead = await reads.read(namespace, { type: 'revision', namespace, key, revision }, withRestricted(latestCall, 'omit'));
  if (oldRead.data?.purged === true)
    throw new ServiceError('revision-purged', `the value of revision ${revision} of ${key} was purged`, {}, { read: oldRead });
  if (oldRead.data === null || oldRead.data.deleted) return false;
  await services.checkWrite(services, call, { namespace, body: restore, attempt: 1 });
  const create = { type: 'put-namespace', namespace, description: null, owner: null } as const;
  const createCall: WriteCall = { ...call, write: { ...call.write, idempotencyKey: null } };
  const { data } = await writeCommand(services, createCall, { namespace, body: create, frees: false, right: 'write' }, deadlineMs);
  return data.kind === 'namespace' && data.created;
}
