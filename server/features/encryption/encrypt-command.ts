/** Encrypts a validated command on a namespace. `writeCommand` calls this for every such command, so no route has to. */
import { EncryptionError, formatRequestHash, parseRequestHash, requestHashName } from '../../libraries/encryption/envelope.ts';
import type { Applied, CommandBody, PublishBody } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { CommandEncryption, Idempotency } from '../../services/write/stages.ts';

/** Each read may be a request to another node, which takes only so many at once. */
const PARALLEL_READS_MAX = 250;

type Unchanged = NonNullable<PublishBody['unchanged']>;

interface Change {
  readonly key: string;
  readonly value?: string | null | undefined;
  readonly description?: string | null | undefined;
  readonly ifChanged?: true | undefined;
}

/**
 * A put with a description or `ifChanged` makes no revision if its value is unchanged. The state machine cannot decrypt, so the values are
 * compared here. It uses the result only once it has accepted the write.
 */
async function findUnchanged(
  { reads }: Services,
  call: Call,
  { namespace, blind = [] }: Pick<PublishBody, 'namespace' | 'blind'>,
  changes: readonly Change[],
): Promise<PublishBody['unchanged']> {
  const blindKeys = new Set(blind);
  const comparedPuts = changes.filter(
    ({ key, value, description, ifChanged }) =>
      typeof value === 'string' && (ifChanged === true || (typeof description === 'string' && !blindKeys.has(key))),
  );
  if (comparedPuts.length === 0) return undefined;
  const compare = async ({ key, value, ifChanged }: Change): Promise<Unchanged> => {
    try {
      const { data } = await reads.read(namespace, { type: 'entry', namespace, key }, withRestricted(linearizable(call), 'unchecked'));
      if (data !== null && ifChanged === true) return [{ key, revision: data.revision, differs: Number(data.value !== value) }];
      return data !== null && data.value === value ? [{ key, revision: data.revision }] : [];
    } catch (error) {
      // A value that cannot be decrypted can still be replaced.
      if (error instanceof EncryptionError) return [];
      throw error;
    }
  };
  const found: Unchanged[] = [];
  for (let at = 0; at < comparedPuts.length; at += PARALLEL_READS_MAX)
    found.push(...(await Promise.all(comparedPuts.slice(at, at + PARALLEL_READS_MAX).map(compare))));
  return found.flat();
}

async function encryptBody(services: Services, call: Call, keyId: string, body: CommandBody): Promise<CommandBody> {
  if (!('namespace' in body)) return body;
  const { namespace } = body;
  const encrypt = <C extends Change>(change: C): C => {
    const { key, value } = change;
    if (typeof value !== 'string') return change;
    return { ...change, value: '', envelope: services.engine.keyring.encrypt(keyId, { namespace, key }, value).toString('base64') };
  };
  // No default: a new command on a namespace does not compile until it is listed here.
  switch (body.type) {
    case 'write':
      return { ...body, operations: body.operations.map(encrypt), unchanged: await findUnchanged(services, call, body, body.operations) };
    case 'step-change':
      return 'changes' in body.step ? { ...body, step: { ...body.step, changes: body.step.changes.map(encrypt) } } : body;
    case 'publish-change': {
      const query = { type: 'changeRequest', namespace, number: body.number, detail: 'changes' } as const;
      const { data } = await services.reads.scan(namespace, query, withRestricted(linearizable(call), 'unchecked'));
      return { ...body, unchanged: await findUnchanged(services, call, body, data?.changes ?? []) };
    }
    case 'restore':
    case 'stop-values':
    case 'lift-stops':
    case 'agree-stops':
    case 'note-instance':
    case 'put-namespace':
    case 'delete-namespace':
      return body;
  }
}

/** A password could be guessed against the plain hash of the request that wrote it. */
function encryptIdempotency({ engine }: Services, keyId: string, { scope, request }: Idempotency): Idempotency {
  return { scope, request: formatRequestHash(engine.keyring.encrypt(keyId, requestHashName(scope), request)) };
}

/** Decides a replay that the state machine could not: it is refused if the first request had another body. */
function checkReplay({ engine }: Services, { scope, request }: Idempotency, applied: Applied): Applied {
  const { firstRequest, position, stamp } = applied;
  if (firstRequest === undefined || engine.keyring.decrypt(requestHashName(scope), parseRequestHash(firstRequest)) === request)
    return applied;
  return { position, stamp, result: { kind: 'refused', code: 'idempotency-key-reused' }, replayed: false, resultPosition: position };
}

export const COMMAND_ENCRYPTION: CommandEncryption = { encryptBody, encryptIdempotency, checkReplay };
