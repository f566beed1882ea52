import { namespacePath } from '../../contract/api-paths.ts';
import { POLICY_SCAN_MS_MAX } from '../../contract/policy.ts';
import type {
  PolicyAnswer,
  PolicyChange,
  PolicyHistory,
  PolicyList,
  PutPolicyRequest,
  SchemaCheck,
} from '../../contract/schemas/policies.ts';
import { Listing, type PageOptions } from '../listing.ts';
import { query } from '../transport/request.ts';
import type { Answer, ReadOptions, ConditionalWriteOptions } from '../types.ts';
import { Resource } from './resource.ts';
import type { PolicyFilters } from '../../contract/policy-selection.ts';

export interface PolicyWriteOptions extends ConditionalWriteOptions {
  /** Only validates the change, and reports its effect. */
  readonly dryRun?: boolean | undefined;
  /** Saves a review policy even if too few users could approve. The name of the namespace also lets it lose many inherited keys. */
  readonly confirm?: boolean | string | undefined;
  /** Reason for a change of `inherits` that alters values without review. */
  readonly emergency?: string | undefined;
  /** Removes the links of consumers with which the namespace is no longer shared. */
  readonly unlink?: boolean | undefined;
}

interface PolicyListOptions extends ReadOptions, PolicyFilters {
  /** Also reports the nested keys that `restricted` misses, for the policies that the caller administers. */
  readonly check?: boolean | undefined;
}

/** The empty path stands for the whole cluster. */
function policyPath(path: string): string {
  return path === '' ? '/api/v1/policy' : `${namespacePath(path)}/policy`;
}

/** Methods of `/policies` and `/namespaces/{path}/policy`: settings that apply to a path and everything below it. */
export class Policies extends Resource {
  /** Lists the policies that concern any namespace the caller may read. */
  async list({ paths, namespaces, consumersOf, sharedWith, check, ...options }: PolicyListOptions = {}): Promise<Answer<PolicyList>> {
    const filters = {
      paths: paths?.join(),
      namespaces: namespaces?.join(),
      consumersOf: consumersOf?.join(),
      sharedWith: sharedWith?.join(),
      check,
    };
    return this.read(`/api/v1/policies${query(filters)}`, { options, expects: 'items', cacheable: check !== true });
  }

  /** Lists the stored entries of a namespace that do not match their schemas. */
  mismatches(namespace: string, options: ReadOptions = {}): Listing<SchemaCheck['items'][number], SchemaCheck> {
    const path = `${namespacePath(namespace)}/schema-mismatches`;
    return new Listing((cursor) => this.read(path + query({ cursor }), { options, expects: 'nextCursor' }), undefined);
  }

  /** Returns the policy of a path, and the settings in force there. */
  async get(path: string, options: ReadOptions = {}): Promise<Answer<PolicyAnswer>> {
    return this.read(policyPath(path), { options, expects: 'inForce', cacheable: true });
  }

  /** Returns a page of the revisions of a policy, newest first. The empty path stands for the cluster. */
  async history(path: string, options: ReadOptions & PageOptions = {}): Promise<Answer<PolicyHistory>> {
    const url = `${path === '' ? '/api/v1' : namespacePath(path)}/policy/history${query({ limit: options.limit, cursor: options.cursor })}`;
    return this.read(url, { options, expects: 'nextCursor' });
  }

  /** Replaces the policy of a path. `ifMatch` takes the revision that the policy must have. */
  async put(
    path: string,
    body: PutPolicyRequest,
    { dryRun, confirm, emergency, unlink, ...options }: PolicyWriteOptions = {},
  ): Promise<Answer<PolicyChange>> {
    return this.write('PUT', policyPath(path) + query({ dryRun, confirm, emergency, unlink }), {
      body,
      options,
      expects: 'revision',
      repeatable: 'always',
      workMs: POLICY_SCAN_MS_MAX,
    });
  }

  /** Deletes the policy of a path. Its history is kept. */
  async delete(path: string, { dryRun, confirm, emergency, unlink, ...options }: PolicyWriteOptions = {}): Promise<Answer<PolicyChange>> {
    return this.write('DELETE', policyPath(path) + query({ dryRun, confirm, emergency, unlink }), {
      options,
      expects: 'revision',
      repeatable: 'always',
      workMs: POLICY_SCAN_MS_MAX,
    });
  }
}
