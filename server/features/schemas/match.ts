/** Finds the schemas of entries, has their values validated, and formats the errors. */
import type { EntryType } from '../../../lib/contract/model.ts';
import { type InForce, type SchemaRule } from '../../../lib/contract/policy.ts';
import { isSecretKey } from '../../../lib/contract/secrets.ts';
import type { SchemaError } from '../../../lib/contract/schemas/policies.ts';
import { textOf, toSchemaErrors } from '../../libraries/schema-match/schema-errors.ts';
import { keyPrefixBelow } from '../../../lib/contract/coverage.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import { mayIn } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';

const ERRORS_MAX = 20;
/** Stands for the path of a consumer that the caller may not read. */
const HIDDEN = '*';

export interface TypedValue {
  readonly key: string;
  readonly type: EntryType;
  readonly value: string;
}

/** Returns the schemas that the value of a key has to match. */
export type SchemasOf = (key: string) => readonly InForce<SchemaRule>[];

/** The schemas that a write has to match: those of its namespace, and those of the consumers, unless the key is restricted. */
export function schemasOfWrite({ rules }: Pick<Services, 'rules'>, namespace: string, key: string): readonly InForce<SchemaRule>[] {
  const own = rules.schemas(namespace, key);
  const consumers = rules.consumers(namespace);
  if (consumers.length === 0 || isRestricted(rules.restrictions, namespace, key)) return own;
  const byText = new Map(own.map((rule) => [textOf(rule.value), rule]));
  for (const consumer of consumers) {
    const added = rules.schemas(consumer, key).filter(({ value }) => !byText.has(textOf(value)));
    if (added.length > 0 && !isRestricted(rules.restrictions, consumer, key))
      for (const rule of added) byText.set(textOf(rule.value), rule);
  }
  return [...byText.values()];
}

/**
 * Returns the errors of those entries that do not match their schemas, by key.
 *
 * @throws ServiceError `schema-too-slow`, or `too-busy` if the namespace has too much waiting for validation
 */
export async function schemaErrors(
  services: Pick<Services, 'rules' | 'values'>,
  namespace: string,
  all: readonly TypedValue[],
  schemasOf: SchemasOf,
): Promise<ReadonlyMap<string, SchemaError[]>> {
  const entries = all.map(({ key, type, value }) => ({ key, type, value, own: schemasOf(key) })).filter(({ own }) => own.length > 0);
  const errors = new Map<string, SchemaError[]>();
  if (entries.length === 0) return errors;
  const used = [...new Map(entries.flatMap(({ own }) => own.map((rule) => [rule.value, rule] as const))).values()];
  const results = await services.values.match(namespace, {
    kind: 'match',
    schemas: used.map(({ value }) => textOf(value)),
    values: entries.map(({ type, value, own }) => ({
      type,
      value,
      schemas: own.map((rule) => used.findIndex((one) => one.value === rule.value)),
    })),
  });
  for (const [at, { key, type, value }] of entries.entries()) {
    const found = results[at];
    if (found === undefined)
      throw new ServiceError(
        'schema-too-slow',
        `validation stopped at ${key} in ${namespace}; the limits are 1 s per value, 3 s per batch and 256 MiB: simplify the patterns and references of its schema, or send less at once`,
      );
    if (found.length === 0) continue;
    const isSecret = isSecretKey(services.rules.inForce(namespace), key, value);
    errors.set(key, toSchemaErrors({ key, type, isSecret }, found, used));
  }
  return errors;
}

/**
 * @param pointerTo returns the JSON Pointer to the value of a key in the request body
 * @throws ServiceError `schema-mismatch` unless all entries match their schemas
 */
export async function requireSchemas(
  services: Pick<Services, 'rules' | 'values'>,
  { principal }: Call,
  namespace: string,
  entries: readonly TypedValue[],
  pointerTo: (key: string) => string | undefined = () => undefined,
): Promise<void> {
  const isShown = (path: string): boolean => keyPrefixBelow(path, namespace) !== null || mayIn(principal.grants, 'read', path);
  const found = [...(await schemaErrors(services, namespace, entries, (key) => schemasOfWrite(services, namespace, key))).values()]
    .flat()
    .slice(0, ERRORS_MAX)
    .map((error) => (isShown(error.policy) ? error : { ...error, policy: HIDDEN }));
  const [first] = found;
  if (first === undefined) return;
  const { key, policy, valuePointer, detail } = first;
  throw new ServiceError(
    'schema-mismatch',
    `${key} does not match its schema in the policy of ${policy === HIDDEN ? 'a namespace that inherits it' : policy || 'the cluster'}: ${valuePointer === '' ? 'the value' : valuePointer} ${detail}`,
    { errors: found.map((error) => ({ ...error, pointer: pointerTo(error.key) })) },
  );
}
