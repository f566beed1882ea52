import { namespacePath } from '../../contract/api-paths.ts';
import type { RequestState } from '../../contract/change-requests.ts';
import type {
  ChangeRequest,
  NewChangeRequest,
  RequestAction,
  RequestComment,
  RequestDismissal,
  RequestEdit,
  RequestList,
  RequestPublication,
  RequestReceipt,
  RequestReview,
  RequestSummary,
  RequestSupersession,
} from '../../contract/schemas/change-requests.ts';
import type { Listing, PageOptions } from '../listing.ts';
import { type WriteRequest, query } from '../transport/request.ts';
import type { Answer, ConfirmedWriteOptions, ReadOptions, WriteOptions } from '../types.ts';
import type { Rollout, RolloutControl, RolloutPreview } from '../../contract/schemas/rollouts.ts';
import { Resource } from './resource.ts';

/** Names a change request. A receipt or an item of a list will do. */
export interface RequestName {
  readonly namespace: string;
  readonly number: number;
}

export interface ListRequestsOptions extends ReadOptions, PageOptions {
  /** Only the requests of this namespace. */
  readonly namespace?: string | undefined;
  /** Without `namespace`: only namespaces whose names start with this. */
  readonly prefix?: string | undefined;
  readonly state?: RequestState | undefined;
  /** `me`: only requests on which the caller has to act. */
  readonly waitingFor?: 'me' | undefined;
}

function pathOf({ namespace, number }: RequestName): string {
  return `${namespacePath(namespace)}/change-requests/${number}`;
}

/** Methods of `/change-requests`. All of them throw `ConfmanError`. */
export class ChangeRequests extends Resource {
  /** Lists the requests that the caller may see, newest first. */
  list(options: ListRequestsOptions = {}): Listing<RequestSummary, RequestList> {
    const { namespace, prefix, state, waitingFor, limit } = options;
    const path = `${namespace === undefined ? '/api/v1' : namespacePath(namespace)}/change-requests`;
    return this.listing((cursor) => path + query({ prefix, state, waitingFor, limit, cursor }), { options });
  }

  /** With `iteration`, the changes are those of an earlier iteration that was reviewed or rolled out. */
  async get(
    request: RequestName,
    { iteration, ...options }: ReadOptions & { readonly iteration?: number | undefined } = {},
  ): Promise<Answer<ChangeRequest>> {
    return this.read(pathOf(request) + query({ iteration }), { options, expects: 'iteration' });
  }

  async create(namespace: string, body: NewChangeRequest, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${namespacePath(namespace)}/change-requests`, body, options);
  }

  /** Writes all changes at one version. With `whenApproved`, the state is still `open` if approvals are missing. */
  async publish(
    request: RequestName,
    body: RequestPublication,
    { confirm, ...options }: ConfirmedWriteOptions = {},
  ): Promise<Answer<RequestReceipt>> {
    return this.#post(
      `${pathOf(request)}/publish${query({ confirm })}`,
      body,
      options,
      body.rollout === undefined ? { namespace: request.namespace } : undefined,
    );
  }

  /** Returns the plan in force, how many readers would take part in a rollout, and the namespace's latest one. */
  async previewRollout(namespace: string, options: ReadOptions = {}): Promise<Answer<RolloutPreview>> {
    return this.read(`${namespacePath(namespace)}/rollout`, { options, expects: 'instances' });
  }

  /** Returns the latest rollout of a request, with a page of its instances. `publish` with `rollout` starts one. */
  async rollout(request: RequestName, { limit, cursor, ...options }: ReadOptions & PageOptions = {}): Promise<Answer<Rollout>> {
    const path = `${pathOf(request)}/rollout${query({ limit, cursor })}`;
    return this.read(path, { options, expects: 'instances' });
  }

  /** Pauses, resumes, advances, publishes or rolls back. */
  async controlRollout(request: RequestName, body: RolloutControl, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(
      `${pathOf(request)}/rollout`,
      body,
      options,
      body.action === 'publish' ? { namespace: request.namespace } : undefined,
    );
  }

  /** Starts a new iteration, which voids all reviews. */
  async edit(request: RequestName, body: RequestEdit, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${pathOf(request)}/edits`, body, options);
  }

  /** Approves, requests changes, or withdraws the caller's review. */
  async review(request: RequestName, body: RequestReview, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${pathOf(request)}/reviews`, body, options);
  }

  /** Dismisses somebody's request for changes. */
  async dismiss(request: RequestName, body: RequestDismissal, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${pathOf(request)}/dismissals`, body, options);
  }

  async comment(request: RequestName, body: RequestComment, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${pathOf(request)}/comments`, body, options);
  }

  /** Turns `whenApproved` off. */
  async cancelAutoPublish(request: RequestName, body: RequestAction = {}, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${pathOf(request)}/cancel-auto-publish`, body, options);
  }

  async close(request: RequestName, body: RequestAction = {}, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${pathOf(request)}/close`, body, options);
  }

  /** Closes one's own request, unless it has exactly the changes in `unless`. The state `published` means that it is too late. */
  async supersede(request: RequestName, body: RequestSupersession, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${pathOf(request)}/supersede`, body, options);
  }

  async reopen(request: RequestName, body: RequestAction = {}, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${pathOf(request)}/reopen`, body, options);
  }

  /** Creates a request that restores what a published one replaced. */
  async revert(request: RequestName, body: RequestAction = {}, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${pathOf(request)}/revert`, body, options);
  }

  /** Acknowledges an emergency publication. */
  async acknowledge(request: RequestName, body: RequestAction = {}, options: WriteOptions = {}): Promise<Answer<RequestReceipt>> {
    return this.#post(`${pathOf(request)}/acknowledge`, body, options);
  }

  async #post(path: string, body: unknown, options: WriteOptions, changes?: WriteRequest['changes']): Promise<Answer<RequestReceipt>> {
    return this.write('POST', path, { body, options, expects: 'iteration', repeatable: 'hedged', changes });
  }
}
