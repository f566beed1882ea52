/** Validates a write as `writeEntries` would, predicts the state machine's result, and writes nothing. */
import type { OriginChange } from '../../../lib/contract/schemas/inheritance.ts';
import type { EntryRow, EntryState, Precondition } from '../../state/types.ts';
import { linearizableFallback } from '../../services/routing/linearizable.ts';
import type { Call, ReadResult, WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { toEntry } from '../../services/rows.ts';
import { readDocument } from '../../services/rules/documents.ts';
import { previewWrite } from '../../services/rules/preview-changes.ts';
import { validateOperations, type OperationInput, writeBody } from './write-entries.ts';
import { withRestricted } from '../../services/reveal-permission.ts';

export interface DryRun {
  /** The entry that each operation would change; null if there is none. */
  readonly entries: readonly (EntryState | null)[];
  readonly namespaceCreated: boolean;
  /** Absent unless the namespace has sources. */
  readonly resolved: OriginChange[] | undefined;
}

function meetsPrecondition({ ifMatch, ifAbsent }: Precondition, { group, data: entry }: ReadResult<EntryState | null>): boolean {
  if (ifAbsent === true) return entry === null;
  if (ifMatch === undefined) return true;
  return (
    entry?.position.index === ifMatch.index && entry.position.term === ifMatch.term && (entry.group ?? group) === (ifMatch.group ?? group)
  );
}

function refusalOf(
  namespace: string,
  input: OperationInput,
  read: ReadResult<EntryRow | null>,
  operation: number | undefined,
): ServiceError | null {
  if (!meetsPrecondition(input, read)) {
    const current = read.data === null ? null : toEntry(read.group, read.data);
    const detail = current === null ? `${input.key} does not exist` : `${input.key} is at version ${current.version}`;
    return new ServiceError('version-conflict', detail, { current, operation }, { read });
  }
  if (input.op === 'put' || read.data !== null) return null;
  return new ServiceError('entry-not-found', `there is no entry ${input.key} in ${namespace}`, { operation }, { read });
}

export async function dryRunEntries(
  services: Services,
  call: WriteCall,
  namespace: string,
  inputs: readonly OperationInput[],
  pointerTo: (operation: number) => string,
): Promise<ReadResult<DryRun>> {
  // These reads also wait until the policies and the entries are as fresh as the call requires.
  await readDocument(services, call, 'policy', namespace);
  const read = await services.reads.read(namespace, { type: 'namespace', namespace }, call);
  const body = writeBody(services, namespace, await validateOperations(services, call, namespace, inputs, pointerTo, false), '');
  await services.checkWrite(services, call, { namespace, body, pointerTo, attempt: 1, isDryRun: true });
  if (read.data === null && !body.createNamespace)
    throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}`, {}, { read });
  const entries: (EntryState | null)[] = [];
  for (const [at, operation] of inputs.entries()) {
    const readEntry = async (readCall: Call): Promise<ReadResult<EntryRow | null>> =>
      services.reads.read(namespace, { type: 'entry', namespace, key: operation.key }, withRestricted(readCall, 'omit'));
    let entryRead = await readEntry(call);
    // This replica may be behind. Only a linearizable read can tell whether the write itself would be refused.
    if (refusalOf(namespace, operation, entryRead, at) !== null) entryRead = await readEntry(linearizableFallback(call));
    const refusal = refusalOf(namespace, operation, entryRead, inputs.length > 1 ? at : undefined);
    if (refusal !== null) throw refusal;
    entries.push(entryRead.data);
  }
  const resolved = await previewWrite(services, call, namespace, inputs);
  return { ...read, data: { entries, namespaceCreated: read.data === null, resolved } };
}
