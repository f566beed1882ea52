import { namespacePath } from '../../contract/api-paths.ts';
import type { PolicyAnswer, PolicyChange, PolicyList, PutPolicyRequest, SchemaCheck } from '../../contract/schemas/policies.ts';
import type { Exchange } from '../exchange.ts';
import { Listing } from '../listing.ts';
import { query } from '../request.ts';
import type { Answer, ReadOptions, ConditionalWriteOptions } from '../types.ts';

/** Methods of `/policies` and `/namespaces/{path}/policy`: settings that apply to a path and everything below it. */
export class Policies {
  readonly #exchange: Exchange;

  constructor(exchange: Exchange) {
    this.#exchange = exchange;
  }

  /** Lists the policies that concern any namespace the caller may read. */
  async list(options: ReadOptions = {}): Promise<Answer<PolicyList>> {
    return this.#exchange.call({ kind: 'read', method: 'GET', path: '/api/v1/policies', options, cacheable: true });
  }

  /** Lists the stored entries of a namespace that do not match their schemas. */
  mismatches(namespace: string, options: ReadOptions = {}): Listing<SchemaCheck['items'][number], SchemaCheck> {
    const path = `${namespacePath(namespace)}/schema-mismatches`;
    return new Listing(
      (cursor) => this.#exchange.call({ kind: 'read', method: 'GET', path: path + query({ cursor }), options, cacheable: false }),
      undefined,
    );
  }

  /** Returns the policy of a path, and the settings in force there. */
  async get(path: string, options: ReadOptions = {}): Promise<Answer<PolicyAnswer>> {
    return this.#exchange.call({ kind: 'read', method: 'GET', path: `${namespacePath(path)}/policy`, options, cacheable: true });
  }

  /** Replaces the policy of a path. `ifMatch` takes the revision that the policy must have. */
  async put(path: string, body: PutPolicyRequest, options: ConditionalWriteOptions = {}): Promise<Answer<PolicyChange>> {
    return this.#exchange.call({
      kind: 'write',
      method: 'PUT',
      path: `${namespacePath(path)}/policy`,
      body,
      options,
      repeatable: 'always',
    });
  }
}
