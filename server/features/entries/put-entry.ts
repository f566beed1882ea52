/** Creates or changes one entry, or says what that would do (`dryRun`). */
import type { DryRunAnswer, PutEntryRequest, WriteAnswer } from '../../../lib/contract/schemas/entries.ts';
import type { Change, Precondition } from '../../state/types.ts';
import type { ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireNamespace } from '../../services/guards.ts';
import { requireUnbound, stopsOfWrite } from '../stops/enforce.ts';
import { dryRunEntries } from './dry-run.ts';
import { stateToEntry } from '../../services/rows.ts';
import { writeEntries } from './write-entries.ts';

export interface PutEntryInput {
  readonly namespace: string;
  readonly key: string;
  readonly body: PutEntryRequest;
  readonly precondition: Precondition;
}

const POINTER = '/value';

export async function putEntry(services: Services, call: WriteCall, input: PutEntryInput): Promise<WriteResult<WriteAnswer>> {
  const { namespace, key, body, precondition } = input;
  requireNamespace(call.principal, 'write', namespace);
  const put = { op: 'put', key, value: body.value, type: body.type ?? null, description: body.description } as const;
  const operation = precondition.ifMatch === undefined && precondition.ifAbsent !== true ? put : { ...put, ...precondition };
  const written = await writeEntries(services, call, namespace, [operation], {
    message: body.message ?? '',
    pointerTo: () => POINTER,
    unlessStopped: body.unlessStopped,
  });
  const { group, position, replayed, clock, clockIgnored, change, warnings } = written;
  const data = entryWriteResponse(group, namespace, written.data.changes, written.data.namespaceCreated);
  return { data, group, position, replayed, clock, clockIgnored, change, warnings };
}

/** Response to a write that stores one entry. */
export function entryWriteResponse(group: string, namespace: string, changes: readonly Change[], namespaceCreated: boolean): WriteAnswer {
  const [change] = changes;
  if (change === undefined || change.op === 'delete') throw new TypeError('a put was answered without its change');
  return Object.assign(stateToEntry(group, namespace, change.entry), {
    created: change.created,
    previousRevision: change.previousRevision,
    namespaceCreated,
  });
}

/** Validates a put, and writes nothing. */
export async function dryRunPut(services: Services, call: WriteCall, input: PutEntryInput): Promise<ReadResult<DryRunAnswer>> {
  const { namespace, key, body, precondition } = input;
  requireNamespace(call.principal, 'write', namespace);
  const operation = { op: 'put', key, value: body.value, type: body.type ?? null, description: body.description, ...precondition } as const;
  if (body.unlessStopped === true) requireUnbound(await stopsOfWrite(services, call, namespace, [operation]), false);
  const read = await dryRunEntries(services, call, namespace, [operation], () => POINTER);
  const [entry = null] = read.data.entries;
  const { resolved } = read.data;
  const data: DryRunAnswer = {
    dryRun: true,
    namespace,
    key,
    type: body.type ?? entry?.type ?? resolved?.[0]?.before?.type ?? 'text',
    created: entry === null,
    previousRevision: entry?.revision ?? null,
    namespaceCreated: read.data.namespaceCreated,
    resolved,
  };
  return { ...read, data };
}
