/** Reads the linked namespaces that changes concern, each layer once. */
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { ReadOptions } from '../../../lib/client/types.ts';
import { type PolicyOf, isRestrictedKey } from '../../../lib/contract/policy.ts';
import type { Layers } from '../../../lib/contract/resolution.ts';
import type { LinkedEntry } from '../../../lib/contract/resolved-masking.ts';
import type { Reach } from '../../../lib/contract/schemas/inheritance.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { readLayers } from '../inherited.ts';

const READS_AT_ONCE = 16;

export function nullIfUnavailable(error: unknown): null {
  if (isConfmanError(error) && (error.status === 403 || error.status === 404)) return null;
  throw error;
}

export class LinkedNamespaces {
  readonly policyOf: PolicyOf;
  /** The consumers of each source that `readReach` was given. */
  readonly reach = new Map<string, Reach>();
  /** The consumers that have been read, with their sources. */
  readonly links = new Map<string, readonly string[]>();
  readonly #client: ConfmanClient;
  readonly #readOptions: ReadOptions;
  readonly #entries = new Map<string, readonly LinkedEntry[]>();

  constructor(client: ConfmanClient, read: ReadOptions, policyOf: PolicyOf) {
    this.#client = client;
    this.#readOptions = { ...read, restricted: 'omit' };
    this.policyOf = policyOf;
  }

  get layers(): Layers<LinkedEntry> {
    return { links: this.links, entries: [...this.#entries.values()].flat() };
  }

  entriesOf(namespace: string): readonly LinkedEntry[] {
    return this.#entries.get(namespace) ?? [];
  }

  /** Whether a namespace is a consumer, or may be a source. */
  concerns(namespace: string): boolean {
    const { inherits = [], sharedWith = [] } = this.policyOf(namespace) ?? {};
    return inherits.length + sharedWith.length > 0;
  }

  /** Takes own entries that the caller has read, so that the result agrees with the conditions of its writes. */
  adopt(namespace: string, entries: Iterable<LinkedEntry>): void {
    if (this.concerns(namespace)) this.#entries.set(namespace, [...entries]);
  }

  /** Reads those of the namespaces that are consumers, with their sources, which the caller may see only through them. */
  async readConsumers(namespaces: Iterable<string>): Promise<void> {
    const claimed = new Set(this.#entries.keys());
    const reads = [...new Set(namespaces)].flatMap((namespace) => {
      const sources = this.policyOf(namespace)?.inherits ?? [];
      if (sources.length === 0 || this.links.has(namespace)) return [];
      this.links.set(namespace, sources);
      const unread = [...sources, namespace].filter((layer) => !claimed.has(layer));
      for (const layer of unread) claimed.add(layer);
      return unread.length === 0 ? [] : [{ namespace, unread }];
    });
    await mapConcurrently(reads, READS_AT_ONCE, async ({ namespace, unread }) => {
      const entries = groupBy(await this.#readLayers(namespace, unread), (entry) => entry.namespace);
      for (const layer of unread) this.#entries.set(layer, entries.get(layer) ?? []);
    });
  }

  /** Reads the consumers of changed sources, as far as the caller may. */
  async readReach(namespaces: Iterable<string>): Promise<void> {
    const sources = [...namespaces].filter((namespace) => this.policyOf(namespace)?.sharedWith !== undefined);
    await mapConcurrently(sources, READS_AT_ONCE, async (source) => {
      this.reach.set(source, (await this.#client.inheritance.reach(source, { ...this.#readOptions, keys: [] })).data);
    });
    await this.readConsumers([...this.reach.values()].flatMap(({ consumers }) => consumers.map(({ namespace }) => namespace)));
  }

  /** Reads the restricted values that new unrestricted entries override, as far as the caller may. Such a read is audited. */
  async readOverridden(edits: readonly Edit[]): Promise<readonly LinkedEntry[]> {
    const unread = new Set([...this.layers.entries].filter(({ value }) => value === undefined).map(editId));
    const found = await mapConcurrently(edits, READS_AT_ONCE, async ({ namespace, key, before }) => {
      const overrides = this.links.get(namespace)?.some((source) => unread.has(editId({ namespace: source, key }))) === true;
      if (before !== null || !overrides || isRestrictedKey({ origin: { namespace, policyOf: this.policyOf } }, key)) return [];
      const layers = await readLayers(this.#client, namespace, { ...this.#readOptions, key, restricted: undefined }).catch(
        nullIfUnavailable,
      );
      return layers?.entries.filter((entry) => unread.has(editId(entry))) ?? [];
    });
    return found.flat();
  }

  async #readLayers(namespace: string, unread: readonly string[]): Promise<readonly LinkedEntry[]> {
    try {
      if (unread.every((layer) => layer === namespace))
        return await this.#client.config.list(namespace, { ...this.#readOptions, limit: 1000 }).all();
      return (await readLayers(this.#client, namespace, this.#readOptions)).entries;
    } catch (error) {
      if (isConfmanError(error, 'namespace-not-found')) return [];
      throw error;
    }
  }
}
