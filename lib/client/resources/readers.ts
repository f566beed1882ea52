import { query } from '../transport/request.ts';
import { RUNNING_HEADER } from '../../contract/client-status.ts';
import type { ReaderList, ReportReaderAnswer, ReportReaderRequest, ReportedRunning } from '../../contract/schemas/readers.ts';
import type { Answer, CallOptions, ReadOptions } from '../types.ts';
import { Resource } from './resource.ts';

/** The keys for which a report counts. */
export type ReaderUsage = Pick<ReportReaderRequest, 'keys' | 'pinned' | 'fallback'>;

type ReportOptions = CallOptions & ReaderUsage & Pick<ReportReaderRequest, 'rejected'> & { readonly running?: ReportedRunning | undefined };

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
    { keys, pinned, fallback, rejected, running, ...options }: ReportOptions = {},
  ): Promise<Answer<ReportReaderAnswer>> {
    const body = { namespace, version, keys, pinned, fallback, rejected };
    const headers = running === undefined ? {} : { [RUNNING_HEADER]: JSON.stringify(running) };
    return this.write('POST', '/api/v1/readers', { body, headers, options, expects: 'name', repeatable: 'always' });
  }
}
