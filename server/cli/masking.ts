/** Masks the secrets in what the CLI prints. */
import { LRUCache } from 'lru-cache';
import { isNotFound } from '../../lib/client/errors.ts';
import { type PolicyOf, policyInForce } from '../../lib/contract/policy.ts';
import type { WatchChange } from '../../lib/contract/schemas/audit.ts';
import { isSecretKey, type Masks, masksAmong, masksOf, mayBeSecret } from '../../lib/contract/secrets.ts';
import { mapConcurrently } from '../../lib/kernel/concurrently.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { flagOption } from './arguments.ts';
import type { Connection } from './connect.ts';
import type { Run } from './declaration.ts';
import { readPolicies } from './read-policies.ts';

export const MASK = '********';
export const MASKED_NOTE = 'confman: secrets are masked; --reveal shows them\n';
const CONCURRENCY = 8;
const MASKS_TTL_MS = 1000;
const UNKNOWN_POLICY: PolicyOf = () => ({ secret: ['**'] });

interface ValueItem {
  readonly namespace: string;
  readonly key: string;
  readonly value?: string | null | undefined;
  /** Whether the node says that a revision is to be masked. */
  readonly secret?: boolean | undefined;
}

/** A masked item has no value. */
export type Masked<T extends ValueItem> = T & { readonly masked?: true };

/** An agent has neither policies nor fingerprints. What is not known masks. */
function orUnknown<T>(unknown: T): (error: unknown) => T {
  return (error) => {
    if (isNotFound(error)) return unknown;
    throw error;
  };
}

/** What masks the values of a namespace, by the same facts as in the console. */
export async function readMasks({ client, read }: Connection, policyOf: PolicyOf, namespace: string): Promise<Masks> {
  const response = await client.config.fingerprints(namespace, read).catch(orUnknown(null));
  return masksOf(policyInForce(namespace, policyOf), response?.data.items);
}

/** For a command that must not fail for the sake of its masks. After a failure, every value is masked. */
export async function readMasksOrUnknown(connection: Connection, namespace: string): Promise<Masks> {
  return readPolicies(connection.client, connection.read)
    .then(async (policyOf) => readMasks(connection, policyOf, namespace))
    .catch(() => masksOf(policyInForce(namespace, UNKNOWN_POLICY), undefined));
}

/**
 * Returns the items as they are to be printed, and says on standard error if some are masked.
 *
 * @param consumer the namespace that has or inherits all items. Its policies apply, and the node has marked the secrets of its sources
 */
export async function maskSecrets<T extends ValueItem>(
  run: Run,
  connection: Connection,
  items: readonly T[],
  consumer?: string,
): Promise<readonly Masked<T>[]> {
  const itemsWithValue = items.filter(({ value }) => typeof value === 'string');
  if (itemsWithValue.length === 0 || flagOption(run, 'reveal')) return items;
  const policyOf = await readPolicies(connection.client, connection.read).catch(orUnknown(UNKNOWN_POLICY));
  const groups = [...groupBy(itemsWithValue, (item) => consumer ?? item.namespace)];
  const found = await mapConcurrently(groups, CONCURRENCY, async ([namespace, printed]) => {
    // An earlier or proposed secret is not among the stored ones.
    const masks = masksAmong(await readMasks(connection, policyOf, namespace), printed);
    return printed.filter(({ key, value, secret }) => secret === true || isSecretKey(masks, key, value));
  });
  const secrets = new Set(found.flat());
  if (secrets.size === 0) return items;
  await run.io.stderr.write(MASKED_NOTE);
  return items.map((item) => (secrets.has(item) ? { ...item, value: null, masked: true } : item));
}

/** Like `maskSecrets`, for a list. A program that reads JSON or YAML from a pipe gets the exact values. */
export async function maskListed<T extends ValueItem>(
  run: Run,
  connection: Connection,
  items: readonly T[],
): Promise<readonly Masked<T>[]> {
  const isForProgram = (connection.output ?? 'table') !== 'table' && !run.io.stdout.isTerminal;
  return isForProgram ? items : maskSecrets(run, connection, items);
}

/** Returns a function that masks the values of a stream's changes. It reads the masks at most once a second, or after a change of a secret. */
export function changeMasker(connection: Connection): (changes: readonly WatchChange[]) => Promise<readonly WatchChange[]> {
  const cache = new LRUCache<string, Masks>({ max: 1000, ttl: MASKS_TTL_MS });
  const masksFor = async (namespace: string, entries: readonly ValueItem[]): Promise<Masks> => {
    const stored = cache.get(namespace) ?? (await readMasksOrUnknown(connection, namespace));
    const hasSecret = entries.some(({ key }) => mayBeSecret(stored, key));
    if (hasSecret) cache.delete(namespace);
    else if (!cache.has(namespace)) cache.set(namespace, stored);
    return hasSecret ? masksAmong(stored, entries) : stored;
  };
  return async (changes) => {
    const puts = changes.flatMap(({ namespace, key, value }) => (typeof value === 'string' ? { namespace, key: key ?? '', value } : []));
    const masks = new Map<string, Masks>();
    for (const [namespace, entries] of groupBy(puts, (put) => put.namespace)) masks.set(namespace, await masksFor(namespace, entries));
    const isSecret = ({ namespace, key, value }: WatchChange): boolean =>
      typeof value === 'string' && isSecretKey(masks.get(namespace) ?? {}, key ?? '', value);
    return changes.map((change) => (isSecret(change) ? { ...change, value: MASK } : change));
  };
}
