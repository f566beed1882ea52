/** Writes several entries of one namespace in one command: all of them or none. */
import type { BatchAnswer, BatchChange, BatchDryRun, BatchOperation, BatchRequest } from '../../../lib/contract/schemas/entries.ts';
import type { ProblemDetailError } from '../../../lib/contract/schemas/problem.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import type { Change, Precondition } from '../../state/types.ts';
import type { ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { versionPosition } from '../../services/routing/version-position.ts';
import { requireUnbound, stopsOfWrite } from '../stops/enforce.ts';
import { verifyUndos } from '../stops/undone.ts';
import { requireKeptResolved } from '../undo/keep-resolved.ts';
import { dryRunEntries } from './dry-run.ts';
import { requireDescription } from './require-description.ts';
import { type OperationInput, writeEntries } from './write-entries.ts';
import { RefusalCollector } from '../../services/write/check-runner.ts';
import { BATCH_BYTES_MAX } from '../../../lib/contract/batch-limits.ts';

interface BatchInput {
  readonly namespace: string;
  readonly body: BatchRequest;
}

const pointerTo = (at: number): string => `/operations/${at}/value`;

async function operationInputsOf(services: Services, call: WriteCall, { namespace, body }: BatchInput): Promise<readonly OperationInput[]> {
  requireNamespace(call.principal, 'write', namespace);
  checkKeys(body.operations);
  checkBytes(body.operations);
  const inputs: OperationInput[] = [];
  const undone = await verifyUndos(services, call, namespace, body.operations);
  for (const [at, operation] of body.operations.entries()) {
    const input = await toOperationInput(services, call, operation, at);
    const undo = undone.get(input.key);
    if (input.op === 'put') inputs.push({ ...input, type: undo?.type ?? input.type, undoes: undo?.undoes });
    else inputs.push(input.op === 'delete' ? { ...input, undoes: undo?.undoes } : input);
  }
  return inputs;
}

/** Validates a batch, and writes nothing. */
export async function dryRunBatch(services: Services, call: WriteCall, input: BatchInput): Promise<ReadResult<BatchDryRun>> {
  const { namespace, body } = input;
  const inputs = await operationInputsOf(services, call, input);
  const refusals = new RefusalCollector();
  await refusals.run(async () => requireKeptResolved(services, call, namespace, body.operations));
  if (body.unlessStopped === true)
    await refusals.run(async () => requireUnbound(await stopsOfWrite(services, call, namespace, inputs), false));
  for (const one of inputs)
    if (one.op === 'describe') await refusals.run(async () => requireDescription(services, call, namespace, one), one.key);
  const read = await dryRunEntries(services, call, namespace, inputs, pointerTo, refusals);
  return { ...read, data: { dryRun: true, namespace, namespaceCreated: read.data.namespaceCreated, resolved: read.data.resolved } };
}

export async function writeBatch(services: Services, call: WriteCall, input: BatchInput): Promise<WriteResult<BatchAnswer>> {
  const { namespace, body } = input;
  const inputs = await operationInputsOf(services, call, input);
  await requireKeptResolved(services, call, namespace, body.operations);
  const written = await writeEntries(services, call, namespace, inputs, {
    message: body.message ?? '',
    pointerTo,
    unlessStopped: body.unlessStopped,
  });
  const { changes, namespaceCreated } = written.data;
  const version = formatVersion(written.group, written.position);
  return { ...written, data: { version, namespace, namespaceCreated, changes: changes.map(toBatchChange) } };
}

export function checkKeys(operations: readonly { readonly key: string }[]): void {
  const firstIndexByKey = new Map<string, number>();
  const errors: ProblemDetailError[] = [];
  for (const [at, { key }] of operations.entries()) {
    const firstIndex = firstIndexByKey.get(key);
    if (firstIndex === undefined) firstIndexByKey.set(key, at);
    else errors.push({ pointer: `/operations/${at}/key`, detail: `operation ${firstIndex} has the same key` });
  }
  if (errors.length > 0)
    throw new ServiceError('duplicate-key', 'a key may occur only once in a batch, because all of it happens at once', { errors });
}

export function checkBytes(operations: readonly { readonly key: string; readonly value?: string }[]): void {
  let bytes = 0;
  for (const { key, value = '' } of operations) bytes += Buffer.byteLength(key) + Buffer.byteLength(value);
  if (bytes > BATCH_BYTES_MAX)
    throw new ServiceError(
      'body-too-large',
      `keys and values of this batch have ${bytes} bytes: at most ${BATCH_BYTES_MAX} go into one batch`,
    );
}

async function toOperationInput(services: Services, call: WriteCall, operation: BatchOperation, at: number): Promise<OperationInput> {
  const { op, key, ifMatch } = operation;
  const condition: Precondition =
    ifMatch === undefined ? {} : { ifMatch: await versionPosition(services, call, ifMatch, { pointer: `/operations/${at}/ifMatch` }) };
  if (op === 'delete') return { op, key, ...condition };
  if (op === 'describe') return { op, key, description: operation.description, ifDescription: operation.ifDescription, ...condition };
  const { value, type, typeOrigin, description, ifNoneMatch, ifRestricted, ifChanged } = operation;
  if (ifMatch !== undefined && ifNoneMatch !== undefined) {
    throw new ServiceError('invalid-body', `operation ${at} asks for a version and for no entry at the same time`, {
      errors: [{ pointer: `/operations/${at}/ifNoneMatch`, detail: 'ifMatch and ifNoneMatch cannot be used together' }],
    });
  }
  return {
    op,
    key,
    value,
    type: type ?? null,
    typeOrigin,
    description,
    ifRestricted,
    ifChanged,
    ...condition,
    ...(ifNoneMatch === undefined ? {} : { ifAbsent: true }),
  };
}

function toBatchChange(change: Change): BatchChange {
  if (change.op === 'delete')
    return {
      op: 'delete',
      key: change.key,
      type: null,
      created: false,
      revision: change.revision,
      previousRevision: change.previousRevision,
    };
  const { entry, created, previousRevision } = change;
  return { op: change.op, key: entry.key, type: entry.type, created, revision: entry.revision, previousRevision };
}
