/** Validates values before they are proposed: applying a command never parses a value. */
import type { EntryType } from '../../../lib/contract/model.ts';
import type { Operation, PutOperation } from '../../state/types.ts';
import { linearizableDueToLag } from '../../services/routing/linearizable.ts';
import type { WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { type ValueViolation, violationAt } from '../../../lib/values/violation.ts';
import { lossAsYaml } from '../../../lib/values/yaml-scalars.ts';

/** A put as the caller sent it. Its value has not been validated yet. */
export type PutInput = Omit<PutOperation, 'op' | 'envelope' | 'validFor'>;

/** JSON Pointer to the value in the request body. */
export type ValuePointer = string;

/**
 * Validates a put. A put without a type is validated for the type that the entry has on this replica. If the entry has another type when
 * the command is applied, the state machine refuses it and the put is validated again.
 *
 * @param mayGuess whether the type may be guessed without reading the entry; only for puts that are proposed, where a wrong guess is found
 * out
 * @throws ServiceError `value-too-large` or `invalid-value`
 */
export async function validatePut(
  services: Services,
  call: WriteCall,
  namespace: string,
  input: PutInput,
  pointer: ValuePointer,
  mayGuess: boolean,
): Promise<PutOperation> {
  checkSize(services, input, pointer);
  const { key, type, value } = input;
  const put = (validFor: readonly EntryType[]): PutOperation => {
    const { ifMatch, ifAbsent, description, typeOrigin, ifRestricted, ifChanged, undoes } = input;
    if ((ifMatch ?? ifAbsent ?? description ?? typeOrigin ?? ifRestricted ?? ifChanged ?? undoes) === undefined)
      return { op: 'put', key, value, type, validFor };
    return { op: 'put', ...input, validFor };
  };
  if (type !== null) {
    // A verified undo restores what was valid when it was stored, even if the rules have become stricter since.
    if (input.undoes === undefined) await checkValue(services, type, input, pointer);
    return put([type]);
  }
  const assumedType = mayGuess && services.types.isText(namespace) ? 'text' : localType(services, namespace, key);
  const error = keptTypeViolation(assumedType, input) ?? (await services.values.validate(assumedType, value));
  if (error === null) return put(assumedType === 'text' ? ['text'] : ['text', assumedType]);
  // This replica may be behind, so the value is refused only for the type that a linearizable read returns.
  const { data } = await services.reads.read(namespace, { type: 'entryType', namespace, key }, linearizableDueToLag(call));
  const currentType = data ?? 'text';
  if (currentType === assumedType) throw invalidValue(assumedType, error, input, pointer);
  await checkValue(services, currentType, input, pointer);
  return put(currentType === 'text' ? ['text'] : ['text', currentType]);
}

/** Validates a put for one more type, which the state machine has found the entry to have. */
export async function revalidatePut(services: Services, put: PutOperation, type: EntryType, pointer: ValuePointer): Promise<PutOperation> {
  await checkValue(services, type, put, pointer);
  return { ...put, validFor: [...put.validFor, type] };
}

/** Stands for a put whose value a dry run has refused, so that the remaining checks still see a change of its key. */
export function withoutValue({ key }: Pick<PutInput, 'key'>): Operation {
  return { op: 'describe', key, description: '' };
}

function localType({ reads, types }: Services, namespace: string, key: string): EntryType {
  const type = reads.peek(namespace, { type: 'entryType', namespace, key })?.data ?? 'text';
  types.record(namespace, type);
  return type;
}

function checkSize(services: Services, { key, value }: PutInput, pointer: ValuePointer): void {
  const { valueBytesMax } = services.settings;
  if (value.length * 3 <= valueBytesMax) return;
  const bytes = Buffer.byteLength(value);
  if (bytes <= valueBytesMax) return;
  throw new ServiceError('value-too-large', `the value of ${key} has ${bytes} bytes: at most ${valueBytesMax} are kept`, {
    errors: [{ pointer, detail: `at most ${valueBytesMax} bytes` }],
  });
}

export async function checkValue(services: Services, type: EntryType, put: PutInput, pointer: ValuePointer): Promise<void> {
  const error = keptTypeViolation(type, put) ?? (await services.values.validate(type, put.value));
  if (error !== null) throw invalidValue(type, error, put, pointer);
}

/** For a put without a type, whose type the caller has taken from the entry. @throws ServiceError `invalid-value` */
export function checkKeptType(type: EntryType, put: PutInput, pointer: ValuePointer): void {
  const error = keptTypeViolation(type, { ...put, type: null });
  if (error !== null) throw invalidValue(type, error, put, pointer);
}

function keptTypeViolation(type: EntryType, put: PutInput): ValueViolation | null {
  const loss = type === 'yaml' && put.type === null ? lossAsYaml(put.value) : null;
  return loss === null ? null : violationAt(put.value, 0, `${loss}: state the type text to store it as it is, or yaml if you mean that`);
}

function invalidValue(type: EntryType, error: ValueViolation, { key, ifRestricted }: PutInput, pointer: ValuePointer): ServiceError {
  // The messages of these parsers can quote a part of the value.
  const detail = ifRestricted === true && (type === 'json' || type === 'yaml') ? 'the cause is not shown for a secret' : error.detail;
  return new ServiceError(
    'invalid-value',
    `the value of ${key} is not valid ${type}: line ${error.line}, column ${error.column}: ${detail}`,
    {
      errors: [{ pointer, detail, line: error.line, column: error.column, offset: error.offset }],
    },
  );
}
