/** Methods for groups, routes and moves, which determine the group of each namespace. With `dryRun`, a change is only planned. */
import type {
  CreateGroupRequest,
  MovePartitionsRequest,
  PutRouteRequest,
  Registry,
  ShardChange,
  ShardPlacement,
  ShardPlan,
} from '../../contract/schemas/shards.ts';
import { query } from '../transport/request.ts';
import type { Answer, ReadOptions, WriteOptions } from '../types.ts';
import { Resource } from './resource.ts';

/** Result of a change. With `plan: true`, nothing was changed, and the other fields say what the change would do. */
export type ShardOutcome = ({ readonly plan: true } & ShardPlan) | ({ readonly plan: false } & ShardChange);

export interface ShardOptions extends WriteOptions {
  readonly dryRun?: boolean | undefined;
  /** Epoch that the registry must have, such as that of a plan. */
  readonly ifMatch?: string | undefined;
}

export class Shards extends Resource {
  /** Returns the groups, prefix routes, partitions, and moves, finished ones included. */
  async registry(options: ReadOptions = {}): Promise<Answer<Registry>> {
    return this.read('/api/v1/cluster/registry', { options, expects: 'epoch' });
  }

  /** Returns the group that stores a namespace, and the reason. */
  async placement(namespace: string, options: ReadOptions = {}): Promise<Answer<ShardPlacement>> {
    const path = `/api/v1/cluster/placement${query({ namespace })}`;
    return this.read(path, { options, expects: 'epoch' });
  }

  async createGroup(body: CreateGroupRequest, options: ShardOptions = {}): Promise<Answer<ShardOutcome>> {
    return this.#change('POST', '/groups', body, options);
  }

  /** Retires a group that no route leads to. */
  async deleteGroup(id: string, options: ShardOptions = {}): Promise<Answer<ShardOutcome>> {
    return this.#change('DELETE', `/groups/${encodeURIComponent(id)}`, undefined, options);
  }

  /** Routes a prefix to a group; the namespaces that it covers move there. */
  async putRoute(body: PutRouteRequest, options: ShardOptions = {}): Promise<Answer<ShardOutcome>> {
    return this.#change('PUT', '/routes', body, options);
  }

  async deleteRoute(prefix: string, options: ShardOptions = {}): Promise<Answer<ShardOutcome>> {
    return this.#change('DELETE', `/routes/${encodeURIComponent(prefix)}`, undefined, options);
  }

  async movePartitions(body: MovePartitionsRequest, options: ShardOptions = {}): Promise<Answer<ShardOutcome>> {
    return this.#change('POST', '/partitions/move', body, options);
  }

  /** Spreads the partitions evenly over the groups. */
  async rebalance(options: ShardOptions = {}): Promise<Answer<ShardOutcome>> {
    return this.#change('POST', '/rebalance', undefined, options);
  }

  /** Requests to abort a move. This is possible until the move is decided. */
  async abortMove(id: string, options: ShardOptions = {}): Promise<Answer<ShardOutcome>> {
    return this.#change('DELETE', `/moves/${encodeURIComponent(id)}`, undefined, options);
  }

  async #change(
    method: 'POST' | 'PUT' | 'DELETE',
    path: string,
    body: unknown,
    { dryRun = false, ...options }: ShardOptions,
  ): Promise<Answer<ShardOutcome>> {
    const { data, meta } = await this.write<ShardPlan | ShardChange>(
      method,
      `/api/v1/cluster${path}${query({ dryRun: dryRun ? 'true' : undefined })}`,
      { body, options, expects: 'epoch', repeatable: 'key' },
    );
    return { data: 'dryRun' in data ? { plan: true, ...data } : { plan: false, ...data }, meta };
  }
}
