/** Routes of change requests. Approvers may be viewers, so routes that they use ask only for `read`; the services check the rest. */
import * as schemas from '../../../lib/contract/schemas/change-requests.ts';
import * as queries from '../../../lib/contract/schemas/queries.ts';
import type { WriteCall } from '../../services/call.ts';
import type { RequestName } from './errors.ts';
import { createRequest, editRequest, revertRequest } from './propose.ts';
import { getRequest, listRequests } from './read.ts';
import { acknowledgeEmergency, addStep, commentOnRequest, dismissReview, publishRequest, reviewRequest } from './review.ts';
import type { SubmitResult } from './submit.ts';
import { supersedeRequest } from './supersede.ts';
import { readResponse, writeResponse } from '../../http/response.ts';
import { BATCH_BODY_BYTES_MAX } from '../../http/limits.ts';
import { type Route, route, type ApiRoute, routeWith } from '../../http/route.ts';
import { RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import type { ApiRuntime } from '../../http/runtime.ts';
import type { StagedPublisher } from './staged-publisher.ts';

export interface ChangeRequestRuntime extends ApiRuntime {
  readonly rollouts: StagedPublisher;
}

export const REQUESTS_PATH = '/api/v1/namespaces/:namespace/change-requests';
const PAGE = { 200: { description: 'A page of requests; an empty page may still have a next', schema: schemas.RequestList } };
/** Room for the longest comment in JSON escapes. */
const TEXT_BODY_BYTES_MAX = 128 * 1024;

export function requestNameOf({ namespace, number }: Readonly<Record<'namespace' | 'number', string>>): RequestName {
  return { namespace, number: Number(number) };
}

interface Action<B, A extends ApiRuntime> extends Omit<Route<unknown, B>, 'method' | 'path' | 'kind' | 'responses' | 'handle'> {
  readonly status?: number;
  readonly run: (services: A['services'], call: WriteCall, name: RequestName, body: B) => SubmitResult;
}

/** A POST below one request. */
export function requestAction<B, A extends ApiRuntime = ApiRuntime>(
  segment: string,
  { status = 200, run, ...declaration }: Action<B, A>,
): ApiRoute<A> {
  return routeWith<A>()<unknown, B>({
    method: 'POST',
    path: `${REQUESTS_PATH}/:number/${segment}`,
    kind: 'write',
    bodyBytesMax: () => TEXT_BODY_BYTES_MAX,
    responses: { [status]: { description: 'Number, iteration and state of the request', schema: schemas.RequestReceipt } },
    handle: async ({ api, writeCall, params, body }) =>
      writeResponse(await run(api.services, writeCall(), requestNameOf(params), body), status),
    ...declaration,
  });
}

function editorAction(kind: 'close' | 'reopen' | 'cancel-auto-publish', id: string, summary: string, description: string): ApiRoute {
  return requestAction(kind, {
    id,
    summary,
    description,
    right: 'write',
    body: schemas.RequestAction,
    run: async (services, call, name, body) => addStep(services, call, name, body, { kind, text: '' }, 'write'),
  });
}

export const changeRequestRoutes = [
  route<queries.AllRequestsQuery>({
    id: 'listAllChangeRequests',
    method: 'GET',
    path: '/api/v1/change-requests',
    right: 'read',
    kind: 'read',
    summary: 'List change requests in all namespaces',
    description: 'Newest first. Editors, administrators and approvers see the requests of their namespaces. Only its author sees a draft.',
    query: queries.AllRequestsQuery,
    responses: PAGE,
    handle: async ({ api, call, query }) => readResponse(await listRequests(api.services, call, { ...query, namespace: null })),
  }),
  route<queries.RequestsQuery>({
    id: 'listChangeRequests',
    method: 'GET',
    path: REQUESTS_PATH,
    right: 'read',
    kind: 'read',
    summary: 'List the change requests of a namespace',
    description: 'Newest first. For editors, administrators and approvers of the namespace.',
    query: queries.RequestsQuery,
    responses: PAGE,
    handle: async ({ api, call, params, query }) =>
      readResponse(await listRequests(api.services, call, { ...query, namespace: params.namespace })),
  }),
  route<Record<string, never>, schemas.NewChangeRequest>({
    id: 'createChangeRequest',
    method: 'POST',
    path: REQUESTS_PATH,
    right: 'write',
    kind: 'write',
    summary: 'Open a change request',
    description: 'Takes the operations of a batch, and validates their types and schemas. No entry changes until the request is published.',
    body: schemas.NewChangeRequest,
    bodyBytesMax: () => BATCH_BODY_BYTES_MAX,
    responses: { 201: { description: 'Created', schema: schemas.RequestReceipt } },
    handle: async ({ api, writeCall, params, body }) =>
      writeResponse(await createRequest(api.services, writeCall(), params.namespace, body), 201),
  }),
  route<queries.RequestQuery>({
    id: 'getChangeRequest',
    method: 'GET',
    path: `${REQUESTS_PATH}/:number`,
    right: 'read',
    kind: 'read',
    summary: 'Get a change request',
    description: 'Returns its changes with their base values, its reviews and comments, and what it still needs.',
    query: queries.RequestQuery,
    responses: { 200: { description: 'The request', schema: schemas.ChangeRequest } },
    handle: async ({ api, call, params, query }) =>
      readResponse(await getRequest(api.services, call, requestNameOf(params), query.iteration ?? undefined)),
  }),
  requestAction('edits', {
    id: 'editChangeRequest',
    right: 'write',
    summary: 'Edit a change request',
    description:
      'Starts a new iteration, which voids all reviews and turns `whenApproved` off. The editor can no longer approve the request.',
    body: schemas.RequestEdit,
    bodyBytesMax: () => BATCH_BODY_BYTES_MAX,
    run: editRequest,
  }),
  requestAction('reviews', {
    id: 'reviewChangeRequest',
    right: 'read',
    summary: 'Approve, request changes, or withdraw a review',
    description:
      'For approvers, by session or personal key. Fails with `iteration-changed` if the request was edited since the named iteration.',
    body: schemas.RequestReview,
    run: reviewRequest,
  }),
  requestAction('dismissals', {
    id: 'dismissReview',
    right: 'admin',
    summary: 'Dismiss a request for changes',
    description: 'The review no longer blocks publication. The reason is recorded in the change request.',
    body: schemas.RequestDismissal,
    run: dismissReview,
  }),
  requestAction('comments', {
    id: 'commentOnChangeRequest',
    right: 'read',
    summary: 'Comment on a change request',
    description: 'For everybody who sees the request, in any state. `key` attaches the comment to one change.',
    body: schemas.RequestComment,
    run: commentOnRequest,
  }),
  routeWith<ChangeRequestRuntime>()<queries.BatchQuery, schemas.RequestPublication>({
    method: 'POST',
    path: `${REQUESTS_PATH}/:number/publish`,
    kind: 'write',
    id: 'publishChangeRequest',
    right: 'write',
    summary: 'Publish a change request',
    description:
      'Writes all changes at one version, or none. A retry returns the first version. With `whenApproved`, the state stays `open` until the approvals are there. With `rollout`, it stays `open` until the last stage has passed.',
    query: queries.BatchQuery,
    body: schemas.RequestPublication,
    responses: {
      200: {
        description: 'The state of the request; with `dryRun`, who would take part in the rollout',
        schema: schemas.RequestReceipt.or(RolloutPreview),
      },
      202: { description: 'The rollout has started, or starts once the request is approved', schema: schemas.RequestReceipt },
    },
    handle: async ({ api, writeCall, params, query, body }) => {
      const name = requestNameOf(params);
      if (query.dryRun) return readResponse(await api.rollouts.dryRun(writeCall(), name, body));
      if (body.rollout === undefined) return writeResponse(await publishRequest(api.services, api.rollouts, writeCall(), name, body), 200);
      const result = await api.rollouts.start(writeCall(), name, body);
      return 'replayed' in result ? writeResponse(result, 202) : { ...readResponse(result), status: 202 };
    },
  }),
];

/** A list of its own, because the OpenAPI document has the routes of rollouts before these. */
export const requestLifecycleRoutes = [
  editorAction('cancel-auto-publish', 'cancelAutoPublish', 'Cancel automatic publication', 'Turns `whenApproved` off. Reviews stay.'),
  requestAction('acknowledge', {
    id: 'acknowledgeEmergency',
    right: 'read',
    summary: 'Acknowledge an emergency publication',
    description: 'For an approver other than the publisher. Until then the request stays in the inboxes of approvers.',
    body: schemas.RequestAction,
    run: acknowledgeEmergency,
  }),
  editorAction(
    'close',
    'closeChangeRequest',
    'Close a change request',
    'Nothing is published. The request can be reopened until it expires.',
  ),
  editorAction(
    'reopen',
    'reopenChangeRequest',
    'Reopen a change request',
    'Its iteration and reviews are as they were when it was closed.',
  ),
  route<unknown, schemas.RequestSupersession>({
    id: 'supersedeChangeRequest',
    method: 'POST',
    path: `${REQUESTS_PATH}/:number/supersede`,
    right: 'write',
    kind: 'write',
    summary: 'Supersede a change request',
    description:
      'For its author. Closes it, unless it has exactly the given changes. The state `published` in the response means that a publication came first. A superseded request of `apply` cannot be reopened.',
    body: schemas.RequestSupersession,
    bodyBytesMax: () => BATCH_BODY_BYTES_MAX,
    responses: { 200: { description: 'Number, iteration and state of the request', schema: schemas.RequestReceipt } },
    handle: async ({ api, writeCall, params, body }) => {
      const result = await supersedeRequest(api.services, writeCall(), requestNameOf(params), body);
      return 'replayed' in result ? writeResponse(result, 200) : readResponse(result);
    },
  }),
  requestAction('revert', {
    id: 'revertChangeRequest',
    right: 'write',
    summary: 'Revert a published change request',
    description:
      'Opens a new request that restores the replaced values, and returns its number. It needs review like any other. Open requests of the same change in this namespace are then closed, which rolls back their rollout. They stay open if the revert is refused or out of date.',
    body: schemas.RequestAction,
    status: 201,
    run: revertRequest,
  }),
];
