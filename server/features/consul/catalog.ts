/**
 * The lists of Consul's catalog and agent, which are always empty. Libraries read them to check the connection, often without a token. A
 * query for one service remains a 404, so that a load balancer which was pointed here by mistake does not drop its backends.
 */
import { ServiceError } from '../../services/errors.ts';
import type { ApiRuntime } from '../../http/runtime.ts';
import { DATACENTER, readParameters } from './parameters.ts';
import type { ConsulResponse } from './response.ts';

/** The constant response of each path. */
export const CATALOG: Readonly<Record<string, object>> = {
  'catalog/services': {},
  'catalog/nodes': [],
  'catalog/datacenters': [DATACENTER],
  'agent/services': {},
  'agent/checks': {},
};

export const CATALOG_INDEX = 1;

export class Catalog {
  readonly #api: ApiRuntime;
  /** Counted apart from the blocking queries of keys, whose room an anonymous caller must not take. */
  #waitingCount = 0;

  constructor(api: ApiRuntime) {
    this.#api = api;
  }

  /** A blocking query waits for its whole time, because a watch would otherwise repeat it without a pause. */
  async read(json: object, query: URLSearchParams, disconnectSignal: () => AbortSignal): Promise<ConsulResponse> {
    const { index, waitMs, mode } = readParameters(query);
    if (index === CATALOG_INDEX) await this.#wait(waitMs, disconnectSignal());
    return {
      status: 200,
      body: { json },
      facts: { index: CATALOG_INDEX, read: null, effective: mode === 'eventual' ? 'stale' : 'leader' },
    };
  }

  async #wait(ms: number, disconnectSignal: AbortSignal): Promise<void> {
    const { services, settings } = this.#api;
    if (this.#waitingCount >= settings.blockingQueriesMax)
      throw new ServiceError('too-many-waiters', `${this.#waitingCount} watches of the catalog are already waiting on this node`);
    this.#waitingCount += 1;
    try {
      await services.waits.pause(ms, Infinity, disconnectSignal);
    } finally {
      this.#waitingCount -= 1;
    }
  }
}
