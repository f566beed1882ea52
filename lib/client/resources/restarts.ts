import { query } from '../transport/request.ts';
import type { Restarts as RestartStatus } from '../../contract/schemas/restarts.ts';
import type { Answer, ReadOptions } from '../types.ts';
import { Resource } from './resource.ts';

/** Methods of `/restarts`: instances that do not run the current values. */
export class Restarts extends Resource {
  /** Returns the instances that wait, are down or run on last known good values. By default of all namespaces. */
  async status({ namespace, ...options }: ReadOptions & { readonly namespace?: string | undefined } = {}): Promise<Answer<RestartStatus>> {
    return this.read(`/api/v1/restarts${query({ namespace })}`, { options, expects: 'instances' });
  }
}
