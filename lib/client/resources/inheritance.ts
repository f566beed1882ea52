import { namespacePath } from '../../contract/api-paths.ts';
import type { InheritedList } from '../../contract/schemas/entries.ts';
import type { Reach } from '../../contract/schemas/inheritance.ts';
import { query } from '../transport/request.ts';
import type { Answer, ReadOptions } from '../types.ts';
import { Resource } from './resource.ts';
import type { ConsumerFilter } from '../../contract/consumer-filter.ts';

interface ReachOptions extends ReadOptions {
  readonly keys?: readonly string[] | undefined;
  /** Nested, because callers share their options with lists, where `limit` is the size of a page. */
  readonly filter?: Partial<ConsumerFilter> | undefined;
}

export interface InheritedOptions extends ReadOptions {
  readonly key?: string | undefined;
  readonly prefix?: string | undefined;
  readonly values?: boolean | undefined;
  /** Lists every layer, also own and overridden entries. */
  readonly layers?: boolean | undefined;
}

/** Methods for values that namespaces inherit. Links are fields of policies. */
export class Inheritance extends Resource {
  /** Lists the entries that a namespace inherits, including those that it overrides. Their `namespace` is their origin. */
  async list(namespace: string, { key, prefix, values, layers, ...options }: InheritedOptions = {}): Promise<Answer<InheritedList>> {
    const path = `${namespacePath(namespace)}/inherited${query({ key, prefix, values, layers })}`;
    return this.read(path, { options, expects: 'nextCursor' });
  }

  /** Returns the consumers that a change of some keys in a source reaches; by default, of all its keys. */
  async reach(namespace: string, { keys, filter, ...options }: ReachOptions = {}): Promise<Answer<Reach>> {
    const path = `${namespacePath(namespace)}/reach`;
    return this.read(path, { method: 'POST', body: { keys, ...filter }, options, expects: 'consumers' });
  }
}
