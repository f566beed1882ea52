import { namespacePath } from '../../contract/api-paths.ts';
import type { Listing, PageOptions } from '../listing.ts';
import { query } from '../transport/request.ts';
import type { Comparison } from '../../contract/schemas/compare.ts';
import type { DeleteNamespaceAnswer, Namespace, NamespaceList, PutNamespaceRequest } from '../../contract/schemas/entries.ts';
import type { Answer, ConditionalWriteOptions, ConfirmedWriteOptions, ReadOptions } from '../types.ts';
import { Resource } from './resource.ts';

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

interface ListNamespacesOptions extends ReadOptions, PageOptions {
  readonly prefix?: string | undefined;
  /**
   * `natural` sorts `svc20` before `svc100`. The following options require it. `relevance` puts the
   * best matches of `search` first.
   */
  readonly order?: 'bytes' | 'natural' | 'relevance' | undefined;
  /** Only namespaces at or below this path, in which `*` stands for one segment. */
  readonly within?: string | undefined;
  /** Only names that contain all of these words, ignoring case. */
  readonly search?: string | undefined;
  /** Only names with at most this many segments. */
  readonly depth?: number | undefined;
  /** For each path with `depth` segments, list the first and the last namespace at or below it. */
  readonly outline?: boolean | undefined;
}

/** Methods of `/namespaces`. All of them throw `ConfmanError`. */
export class Namespaces extends Resource {
  list(options: ListNamespacesOptions = {}): Listing<Namespace, NamespaceList> {
    const { prefix, order, within, search, depth, outline, limit } = options;
    return this.listing((cursor) => `/api/v1/namespaces${query({ prefix, order, within, search, depth, outline, limit, cursor })}`, {
      options,
      cacheable: true,
    });
  }

  async get(namespace: string, options: ReadOptions = {}): Promise<Answer<Namespace>> {
    return this.read(namespacePath(namespace), { options, expects: 'entries', cacheable: true });
  }

  /** Compares up to six namespaces key by key, and returns one page of rows. */
  async compare(namespaces: readonly string[], options: CompareOptions = {}): Promise<Answer<Comparison>> {
    const { only, search, offset, previews, inherited, limit, cursor } = options;
    const fields = new URLSearchParams(query({ only, search, offset, previews, inherited, limit, cursor }));
    for (const namespace of namespaces) fields.append('namespace', namespace);
    return this.read(`/api/v1/compare?${fields.toString()}`, { options, expects: 'nextCursor' });
  }

  /** Creates a namespace, or changes the given properties of an existing one. */
  async put(namespace: string, body: PutNamespaceRequest = {}, options: ConditionalWriteOptions = {}): Promise<Answer<Namespace>> {
    return this.write('PUT', namespacePath(namespace), {
      body,
      options,
      expects: 'entries',
      repeatable: 'hedged',
      changes: { namespace, keys: [] },
    });
  }

  /** Deletes a namespace and its entries. Their history and audit events are kept. */
  async delete(namespace: string, { confirm, ...options }: ConfirmedWriteOptions = {}): Promise<Answer<DeleteNamespaceAnswer>> {
    return this.write('DELETE', `${namespacePath(namespace)}${query({ confirm })}`, {
      options,
      expects: 'entriesDeleted',
      repeatable: 'hedged',
      changes: { namespace },
    });
  }
}
