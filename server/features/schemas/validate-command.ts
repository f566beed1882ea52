/** Validates the values that a command would store against the schemas of its namespace. */
import type { CommandBody, Operation } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { checkValue } from '../entries/validate-put.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireSchemas, schemasOfWrite, type TypedValue } from './match.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { PointerTo } from '../../services/write/stages.ts';

type Body<T extends CommandBody['type']> = Extract<CommandBody, { type: T }>;

/** Returns the command to propose in place of `body`. */
export async function validateCommand(
  services: Services,
  call: WriteCall,
  body: CommandBody,
  pointerTo: PointerTo = () => '',
): Promise<CommandBody> {
  if (body.type === 'write') return validatePuts(services, call, body, pointerTo);
  if (body.type === 'restore') await validateRestore(services, call, body);
  return body;
}

/** A put without a type becomes valid for the entry's present type alone, so a concurrent change of type forces a new validation. */
async function validatePuts(services: Services, call: WriteCall, body: Body<'write'>, pointerTo: PointerTo): Promise<CommandBody> {
  const { namespace } = body;
  const putsWithSchemas = new Set(
    body.operations.filter(({ op, key }) => op === 'put' && schemasOfWrite(services, namespace, key).length > 0),
  );
  if (putsWithSchemas.size === 0) return body;
  const resolveType = async (operation: Operation, at: number): Promise<readonly [Operation, TypedValue | null]> => {
    if (operation.op !== 'put' || !putsWithSchemas.has(operation)) return [operation, null];
    const { key, value } = operation;
    const type =
      operation.type ?? (await services.reads.read(namespace, { type: 'entryType', namespace, key }, linearizable(call))).data ?? 'text';
    if (!operation.validFor.includes(type)) await checkValue(services, type, value, key, pointerTo(at));
    return [
      { ...operation, validFor: [type] },
      { key, type, value },
    ];
  };
  const pairs = await Promise.all(body.operations.map(resolveType));
  const entries = pairs.flatMap(([, entry]) => entry ?? []);
  await requireSchemas(services, call, namespace, entries, (key) => pointerTo(pairs.findIndex(([, entry]) => entry?.key === key)));
  return { ...body, operations: pairs.map(([operation]) => operation) };
}

async function validateRestore(services: Services, call: WriteCall, { namespace, key, revision }: Body<'restore'>): Promise<void> {
  if (schemasOfWrite(services, namespace, key).length === 0) return;
  const read = await services.reads.read(
    namespace,
    { type: 'revision', namespace, key, revision },
    withRestricted(linearizable(call), 'compare'),
  );
  // The state machine always refuses to restore a purged revision.
  if (read.data?.purged === true) return;
  if (read.data === null || read.data.value === null)
    throw new ServiceError('revision-not-found', `${key} has no revision ${revision} with a value`, {}, { read });
  await requireSchemas(services, call, namespace, [{ key, type: read.data.type, value: read.data.value }]);
}
