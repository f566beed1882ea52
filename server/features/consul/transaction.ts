/** The body of `PUT /v1/txn`: up to 128 operations. It is checked completely before anything is read or written. */
import * as z from 'zod';
import { ConsulError, checkFlags } from './parameters.ts';
import { decodeText } from './value.ts';
import type { PathOperation } from './fold-operations.ts';

export const OPERATIONS_MAX = 128;

type Verb = PathOperation['verb'];

const VERBS: readonly string[] = [
  'set',
  'cas',
  'delete',
  'delete-cas',
  'delete-tree',
  'get',
  'get-or-empty',
  'get-tree',
  'check-index',
  'check-not-exists',
] satisfies readonly Verb[];

/** Field names in any letter case, as Consul accepts them. */
const Fields = z
  .record(z.string(), z.unknown())
  .transform((fields) => Object.fromEntries(Object.entries(fields).map(([name, value]) => [name.toLowerCase(), value])));
const Operation = Fields.pipe(
  z.object({
    kv: Fields.pipe(
      z.object({
        verb: z.string(),
        key: z.string(),
        value: z.string().nullish(),
        flags: z.number().nullish(),
        index: z.int().min(0).nullish(),
        session: z.string().nullish(),
      }),
    ),
  }),
);

/** @throws ConsulError that names the first invalid operation */
export function parseTransaction(body: string): readonly PathOperation[] {
  let content: unknown;
  try {
    content = JSON.parse(body);
  } catch {
    throw new ConsulError(400, 'Failed to parse body: it is not JSON');
  }
  if (!Array.isArray(content)) throw new ConsulError(400, 'Failed to parse body: a transaction is a list of operations');
  if (content.length > OPERATIONS_MAX)
    throw new ConsulError(413, `Transaction contains too many operations (${content.length} > ${OPERATIONS_MAX})`);
  return content.map(operationOf);
}

function operationOf(content: unknown, at: number): PathOperation {
  const read = Operation.safeParse(content);
  if (!read.success)
    throw new ConsulError(
      400,
      `Operation ${at} is not an operation on keys: Confman knows {"KV": {"Verb": …, "Key": …}}, with Value in base64`,
    );
  const { verb, key: path, value, flags, index, session } = read.data.kv;
  if (session !== null && session !== undefined && session !== '')
    throw new ConsulError(400, `Operation ${at} names a session, which Confman does not have`);
  if (!VERBS.includes(verb))
    throw new ConsulError(400, `Operation ${at} has the verb ${JSON.stringify(verb.slice(0, 40))}: Confman knows ${VERBS.join(', ')}`);
  checkFlags(String(flags ?? 0));
  const name = verb as Verb;
  switch (name) {
    case 'set':
      return { verb: name, path, value: valueOf(value, path) };
    case 'cas':
      return { verb: name, path, value: valueOf(value, path), index: index ?? 0 };
    case 'delete-cas':
    case 'check-index':
      return { verb: name, path, index: index ?? 0 };
    case 'delete':
    case 'delete-tree':
    case 'get':
    case 'get-or-empty':
    case 'get-tree':
    case 'check-not-exists':
      return { verb: name, path };
  }
}

function valueOf(base64: string | null | undefined, path: string): string {
  const text = base64 ?? '';
  if (text.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(text))
    throw new ConsulError(400, `Failed to decode the value of ${JSON.stringify(path.slice(0, 100))}: it is not base64`);
  return decodeText(Buffer.from(text, 'base64'), path);
}
