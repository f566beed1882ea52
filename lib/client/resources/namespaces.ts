import { namespacePath } from '../../contract/api-paths.ts';
import { Listing, type PageOptions } from '../listing.ts';
import { query } from '../request.ts';
import type { Comparison } from '../../contract/schemas/compare.ts';
import type { DeleteNamespaceAnswer, Namespace, NamespaceList, PutNamespaceRequest } from '../../contract/schemas/entries.ts';
import type { Exchange } from '../exchange.ts';
import type { Answer, ConfirmedWriteOptions, ReadOptions, WriteOptions } from '../types.ts';

export interface CompareOptions extends ReadOptions, PageOptions {
  readonly only?: 'differences' | undefined;
  /** Only keys that contain this text, ignoring case. */
  readonly search?: string | undefined;
  /** Rows to skip. */
  readonly offset?: number | undefined;
  /** Whether to include the start of each value. */
  readonly previews?: boolean | undefined;
  /** Whether keys and their states include inherited values. */
  readonly inherited?: boolean | undefined;
}

/** Methods of `/namespaces`. All of them throw `ConfmanError`. */
export class Namespaces {
  readonly #exchange: Exchange;

  constructor(exchange: Exchange) {
    this.#exchange = exchange;
  }

  list(options: ReadOptions & PageOptions & { readonly prefix?: string | undefined } = {}): Listing<Namespace, NamespaceList> {
    const { prefix, limit } = options;
    return new Listing(
      (cursor) =>
        this.#exchange.call({
          kind: 'read',
          method: 'GET',
          path: `/api/v1/namespaces${query({ prefix, limit, cursor })}`,
          options,
          expects: 'nextCursor',
          cacheable: true,
        }),
      options.cursor,
    );
  }

  async get(namespace: string, options: ReadOptions = {}): Promise<Answer<Namespace>> {
    return this.#exchange.call({
      kind: 'read',
      method: 'GET',
      path: namespacePath(namespace),
      options,
      expects: 'entries',
      cacheable: true,
    });
  }

  /** Compares up to six namespaces key by key, and returns one page of rows. */
  async compare(namespaces: readonly string[], options: CompareOptions = {}): Promise<Answer<Comparison>> {
    const { only, search, offset, previews, inherited, limit, cursor } = options;
    const fields = new URLSearchParams(query({ only, search, offset, previews, inherited, limit, cursor }));
    for (const namespace of namespaces) fields.append('namespace', namespace);
    return this.#exchange.call({
      kind: 'read',
      method: 'GET',
      path: `/api/v1/compare?${fields.toString()}`,
      options,
      expects: 'nextCursor',
    });
  }

  /** Creates a namespace, or changes the given properties of an existing one. */
  async put(namespace: string, body: PutNamespaceRequest = {}, options: WriteOptions = {}): Promise<Answer<Namespace>> {
    return this.#exchange.call({
      kind: 'write',
      method: 'PUT',
      path: namespacePath(namespace),
      body,
      options,
      expects: 'entries',
      repeatable: 'key',
      changes: { namespace, keys: [] },
    });
  }

  /** Deletes a namespace and its entries. Their history and audit events are kept. */
  async delete(namespace: string, { confirm, ...options }: ConfirmedWriteOptions = {}): Promise<Answer<DeleteNamespaceAnswer>> {
    return this.#exchange.call({
      kind: 'write',
      method: 'DELETE',
      path: `${namespacePath(namespace)}${query({ confirm })}`,
      options,
      expects: 'entriesDeleted',
      repeatable: 'key',
      changes: { namespace },
    });
  }
}
