import { query } from '../transport/request.ts';
import type { ReaderList, ReportReaderAnswer, ReportReaderRequest } from '../../contract/schemas/readers.ts';
import type { Answer, CallOptions, ReadOptions } from '../types.ts';
import { Resource } from './resource.ts';

/** The keys for which a report counts. */
export type ReaderUsage = Pick<ReportReaderRequest, 'keys' | 'pinned' | 'fallback'>;

/** Methods of `/readers`: the programs that follow a namespace, and the version that each has reached. */
export class Readers extends Resource {
  /** Lists the readers of a namespace. With `key`, shows for each reader whether it has the present value of that entry. */
  async list(
    namespace: string,
    options: ReadOptions & { readonly key?: string | undefined; readonly search?: string | undefined } = {},
  ): Promise<Answer<ReaderList>> {
    const { key, search, ...rest } = options;
    return this.read(`/api/v1/readers${query({ namespace, key, search })}`, { options: rest, expects: 'readers' });
  }

  /** Counts the readers of several sets of namespaces, each reader once per set. */
  async totals(sets: readonly (readonly string[])[], options: ReadOptions = {}): Promise<Answer<Pick<ReaderList, 'totals' | 'missing'>>> {
    return this.read(`/api/v1/readers${query({ totalsOf: sets.map((set) => set.join(' ')).join() })}`, { options, expects: 'missing' });
  }

  /** Reports that this program uses the namespace as it was at `version`. */
  async report(
    namespace: string,
    version: string,
    { keys, pinned, fallback, rejected, ...options }: CallOptions & ReaderUsage & Pick<ReportReaderRequest, 'rejected'> = {},
  ): Promise<Answer<ReportReaderAnswer>> {
    const body = { namespace, version, keys, pinned, fallback, rejected };
    return this.write('POST', '/api/v1/readers', { body, options, expects: 'name', repeatable: 'always' });
  }
}
