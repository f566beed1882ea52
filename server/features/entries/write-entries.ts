/** Writes entries of one namespace in one command. */
import type {
  Change,
  CheckOperation,
  CommandBody,
  DeleteOperation,
  DescribeOperation,
  Operation,
  PutOperation,
} from '../../state/types.ts';
import type { WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { changedKeys, ownEmergenciesOf, stopsOfWrite } from '../stops/enforce.ts';
import { withStopWarning } from '../stops/warning.ts';
import { type PutInput, revalidatePut, validatePut, withoutValue } from './validate-put.ts';
import { refusalOf } from '../../services/write/refusals.ts';
import { writeCommand, writeDeadline } from '../../services/write/write-command.ts';
import { type RunCheck, stopAtRefusal } from '../../services/write/check-runner.ts';

export type OperationInput = ({ readonly op: 'put' } & PutInput) | DeleteOperation | CheckOperation | DescribeOperation;

export interface EntriesWritten {
  readonly changes: readonly Change[];
  readonly namespaceCreated: boolean;
}

/** Maximum number of attempts at a command whose puts have to be validated again because the type of an entry has changed. */
const ATTEMPTS_MAX = 4;

const nameOf = (change: Change): { op: string; key: string } =>
  change.op === 'delete' ? change : { op: change.op, key: change.entry.key };

/**
 * Writes all entries or none.
 *
 * @param pointerTo returns the JSON Pointer to the value of an operation, by its number
 */
export async function writeEntries(
  services: Services,
  call: WriteCall,
  namespace: string,
  inputs: readonly OperationInput[],
  options: { readonly message: string; readonly pointerTo: (operation: number) => string; readonly unlessStopped?: true | undefined },
): Promise<WriteResult<EntriesWritten>> {
  const deadlineMs = writeDeadline(services, call);
  const { message, pointerTo } = options;
  const operations = await validateOperations(services, call, namespace, inputs, pointerTo);
  const freesSpace = operations.every(({ op }) => op === 'delete' || op === 'check');
  const subject = { namespace, keys: operations.map((operation) => operation.key) };
  const ownEmergencies = options.unlessStopped && ownEmergenciesOf(await stopsOfWrite(services, call, namespace, operations));
  for (let attempt = 1; ; attempt += 1) {
    const plain = writeBody(services, namespace, operations, message);
    const body = ownEmergencies === undefined ? plain : { ...plain, ownEmergencies };
    const written = await writeCommand(services, call, { namespace, body, frees: freesSpace, pointerTo }, deadlineMs);
    const { data } = written;
    if (data.kind === 'written') {
      const { group, position, replayed, clock, clockIgnored, change } = written;
      const warnings =
        data.stopped === undefined
          ? written.warnings
          : withStopWarning(written, namespace, changedKeys(data.changes.map(nameOf)), data.stopped);
      return { data, group, position, replayed, clock, clockIgnored, change, warnings };
    }
    if (data.kind !== 'refused') throw new TypeError(`a write was answered with ${data.kind}`);
    if (data.code !== 'type-changed' || attempt === ATTEMPTS_MAX) throw await refusalOf(services, call, written, data, subject);
    services.types.record(namespace, data.type);
    const put = operations[data.operation] as PutOperation;
    operations[data.operation] = await revalidatePut(services, put, data.type, pointerTo(data.operation));
  }
}

/** Validates the size and the type of each put. */
export async function validateOperations(
  services: Services,
  call: WriteCall,
  namespace: string,
  inputs: readonly OperationInput[],
  pointerTo: (operation: number) => string,
  run: RunCheck = stopAtRefusal,
): Promise<Operation[]> {
  // Only a proposal finds out that a type was guessed wrong, and each such guess costs an attempt.
  const mayGuess = run === stopAtRefusal && inputs.length === 1;
  const operations: Operation[] = [];
  for (const [at, input] of inputs.entries()) {
    const operation =
      input.op === 'put' ? await run(async () => validatePut(services, call, namespace, input, pointerTo(at), mayGuess), input.key) : input;
    operations.push(operation ?? withoutValue(input));
  }
  return operations;
}

export function createsNamespace({ settings }: Services, operations: readonly Pick<Operation, 'op'>[]): boolean {
  return !settings.strictNamespaces && operations.some(({ op }) => op === 'put');
}

export function writeBody(
  services: Services,
  namespace: string,
  operations: readonly Operation[],
  message: string,
): Extract<CommandBody, { type: 'write' }> {
  const createNamespace = createsNamespace(services, operations);
  return { type: 'write', namespace, operations: [...operations], message, createNamespace };
}
