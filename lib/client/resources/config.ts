import { entryPath, namespacePath } from '../../contract/api-paths.ts';
import type { Listing, PageOptions } from '../listing.ts';
import { query } from '../transport/request.ts';
import type {
  BatchAnswer,
  BatchDryRun,
  BatchRequest,
  DeletedList,
  DeleteEntryAnswer,
  DryRunAnswer,
  Entry,
  EntryList,
  FingerprintList,
  History,
  PutEntryRequest,
  RestoreRequest,
  Revision,
  WriteAnswer,
} from '../../contract/schemas/entries.ts';
import type { PlainValueOptions, TypedValueOptions } from '../typed-value.ts';
import type { Answer, ConditionalWriteOptions, ConfirmedWriteOptions, ReadOptions } from '../types.ts';
import type { PurgeDryRun, PurgeRequest, Purged } from '../../contract/schemas/encryption.ts';
import { Resource } from './resource.ts';

export interface ListEntriesOptions extends ReadOptions, PageOptions {
  /** Only keys that start with this text. */
  readonly prefix?: string | undefined;
  /** `false` leaves the values out. */
  readonly values?: boolean | undefined;
  /** Version or RFC 3339 time of the entries, to read them as they were then. */
  readonly at?: string | undefined;
}

/** An entry read by itself, which has its value unless the read says `restricted: 'omit'`. */
export type FullEntry = Entry & { readonly value: string };

/** Methods of `/namespaces/{namespace}/config`. All of them throw `ConfmanError`. */
export class Config extends Resource {
  list(namespace: string, options: ListEntriesOptions = {}): Listing<Entry, EntryList> {
    const { prefix, values, at, limit } = options;
    return this.listing((cursor) => `${namespacePath(namespace)}/config${query({ prefix, values, at, limit, cursor })}`, {
      options,
      cacheable: options.restricted === undefined,
      entries: at === undefined ? { namespace, prefix } : undefined,
    });
  }

  async get(namespace: string, key: string, options: ReadOptions = {}): Promise<Answer<FullEntry>> {
    const cacheable = options.restricted === undefined;
    return this.read(entryPath(namespace, key), { options, expects: 'revision', cacheable, entries: { namespace, key } });
  }

  /** Returns the entry, or null in `data` if it is still at `version` (conditional GET). */
  async getIfChanged(namespace: string, key: string, version: string, options: ReadOptions = {}): Promise<Answer<FullEntry | null>> {
    const headers = { 'if-none-match': `"${version}"` };
    return this.read(entryPath(namespace, key), { headers, options, expects: 'revision' });
  }

  /**
   * Returns a retained revision. A revision that deleted the key has no value; `revision-not-found` (404) means that the revision is not
   * retained.
   */
  async getRevision(namespace: string, key: string, revision: number, options: ReadOptions = {}): Promise<Answer<Revision>> {
    return this.read(`${entryPath(namespace, key)}${query({ revision })}`, { options, expects: 'revision' });
  }

  /**
   * Returns the value of an entry, converted by its type, and checked by `schema` if there is one. For programs that read their settings.
   *
   * @throws ConfmanError; `entry-not-found` only without a `fallback`
   */
  async value<T>(namespace: string, key: string, options: TypedValueOptions<T>): Promise<T>;
  async value(namespace: string, key: string, options?: PlainValueOptions): Promise<unknown>;
  async value(namespace: string, key: string, options: PlainValueOptions = {}): Promise<unknown> {
    const { typedValue } = await import('../typed-value.ts');
    return typedValue(async () => this.get(namespace, key, { ...options, restricted: undefined }), options);
  }

  async put(namespace: string, key: string, body: PutEntryRequest, options: ConditionalWriteOptions = {}): Promise<Answer<WriteAnswer>> {
    return this.write('PUT', entryPath(namespace, key), {
      body,
      options,
      expects: 'revision',
      repeatable: 'hedged',
      changes: { namespace, keys: [key] },
    });
  }

  /** Returns what `put` would do, but changes nothing. */
  async dryRun(
    namespace: string,
    key: string,
    body: PutEntryRequest,
    options: ConditionalWriteOptions = {},
  ): Promise<Answer<DryRunAnswer>> {
    return this.write('PUT', `${entryPath(namespace, key)}?dryRun=true`, { body, options, expects: 'dryRun', repeatable: 'always' });
  }

  async delete(namespace: string, key: string, options: ConditionalWriteOptions = {}): Promise<Answer<DeleteEntryAnswer>> {
    return this.write('DELETE', entryPath(namespace, key), {
      options,
      expects: 'revision',
      repeatable: 'hedged',
      changes: { namespace, keys: [key] },
    });
  }

  /** Lists the retained revisions of a key, newest first. */
  history(namespace: string, key: string, options: ReadOptions & PageOptions = {}): Listing<Revision, History> {
    const { limit } = options;
    return this.listing((cursor) => `${entryPath(namespace, key)}/history${query({ limit, cursor })}`, { options });
  }

  /** Lists the keys that are deleted now, each by the revision that deleted it. Works for a deleted namespace too. */
  deleted(
    namespace: string,
    options: ReadOptions & PageOptions & { readonly prefix?: string | undefined } = {},
  ): Listing<Revision, DeletedList> {
    const { prefix, limit } = options;
    return this.listing((cursor) => `${namespacePath(namespace)}/deleted${query({ prefix, limit, cursor })}`, { options });
  }

  /** Lists the fingerprints by which the console and the CLI mask the values that contain a secret. */
  async fingerprints(namespace: string, options: ReadOptions = {}): Promise<Answer<FingerprintList>> {
    return this.read(`${namespacePath(namespace)}/fingerprints`, { options, expects: 'items' });
  }

  /** Writes the value of an old revision as a new one. Restores a deleted key too. */
  async restore(namespace: string, key: string, body: RestoreRequest, options: ConditionalWriteOptions = {}): Promise<Answer<WriteAnswer>> {
    return this.write('POST', `${entryPath(namespace, key)}/restore`, {
      body,
      options,
      expects: 'revision',
      // The node recreates a deleted namespace before it looks at the idempotency key.
      repeatable: 'key',
      changes: { namespace, keys: [key] },
    });
  }

  /** Erases the values of old revisions. `confirm` has to name the namespace. */
  async purge(
    namespace: string,
    key: string,
    body: PurgeRequest,
    { confirm, ...options }: ConfirmedWriteOptions = {},
  ): Promise<Answer<Purged>> {
    const path = `${entryPath(namespace, key)}/purge${query({ confirm })}`;
    return this.write('POST', path, { body, options, expects: 'revisions', repeatable: 'key', changes: { namespace, keys: [key] } });
  }

  /** Returns what `purge` would erase. */
  async dryRunPurge(namespace: string, key: string, body: PurgeRequest, options: ConfirmedWriteOptions = {}): Promise<Answer<PurgeDryRun>> {
    const path = `${entryPath(namespace, key)}/purge?dryRun=true`;
    return this.write('POST', path, { body, options, expects: 'dryRun', repeatable: 'always' });
  }

  /** Throws what `batch` would throw, but changes nothing. */
  async dryRunBatch(
    namespace: string,
    body: BatchRequest,
    { confirm, ...options }: ConfirmedWriteOptions = {},
  ): Promise<Answer<BatchDryRun>> {
    const path = `${namespacePath(namespace)}/batch${query({ confirm, dryRun: true })}`;
    return this.write('POST', path, { body, options, expects: 'dryRun', repeatable: 'always' });
  }

  /** Applies all operations or none: at most 1,000 operations and 4 MiB. */
  async batch(namespace: string, body: BatchRequest, { confirm, ...options }: ConfirmedWriteOptions = {}): Promise<Answer<BatchAnswer>> {
    return this.write('POST', `${namespacePath(namespace)}/batch${query({ confirm })}`, {
      body,
      options,
      expects: 'changes',
      repeatable: 'hedged',
      changes: { namespace, keys: body.operations.map(({ key }) => key) },
    });
  }
}
