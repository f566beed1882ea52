/** Routes of change requests. Approvers may be viewers, so routes that they use ask only for `read`; the services check the rest. */
import * as schemas from '../../../lib/contract/schemas/change-requests.ts';
import * as queries from '../../../lib/contract/schemas/queries.ts';
import type { WriteCall } from '../../services/call.ts';
import type { RequestName } from './errors.ts';
import { createRequest, editRequest, revertRequest } from './propose.ts';
import { getRequest, listRequests } from './read.ts';
import { acknowledgeEmergency, addStep, commentOnRequest, dismissReview, publishRequest, reviewRequest } from './review.ts';
import type { Submitted } from './submit.ts';
import { supersedeRequest } from './supersede.ts';
import type { Services } from '../../services/context.ts';
import { readAnswer, wroteAnswer } from '../../http/response.ts';
import { BATCH_BODY_BYTES_MAX } from '../../http/limits.ts';
import { type AnyRoute, type Route, route } from '../../http/route.ts';
import { Rollout, RolloutControl, RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import { controlRollout, dryRunRollout } from '../rollouts/control.ts';
import { getRollout, previewRollout } from '../rollouts/status.ts';

const REQUESTS = '/api/v1/namespaces/:namespace/change-requests';
const PAGE = { 200: { description: 'A page of requests; an empty page may still have a next', schema: schemas.RequestList } };
/** Room for the longest comment in JSON escapes. */
const TEXT_BODY_BYTES_MAX = 128 * 1024;

function nameOf({ namespace, number }: Readonly<Record<'namespace' | 'number', string>>): RequestName {
  return { namespace, number: Number(number) };
}

interface Action<B> extends Omit<Route<unknown, B>, 'method' | 'path' | 'kind' | 'answers' | 'handle'> {
  readonly status?: number;
  readonly run: (services: Services, call: WriteCall, name: RequestName, body: B) => Submitted;
}

/** A POST below one request. */
function action<B>(segment: string, { status = 200, run, ...declaration }: Action<B>): AnyRoute {
  return route<unknown, B>({
    method: 'POST',
    path: `${REQUESTS}/:number/${segment}`,
    kind: 'write',
    bodyBytesMax: () => TEXT_BODY_BYTES_MAX,
    answers: { [status]: { description: 'Number, iteration and state of the request', schema: schemas.RequestReceipt } },
    handle: async ({ api, write, params, body }) => wroteAnswer(await run(api.services, write(), nameOf(params), body), status),
    ...declaration,
  });
}

function editorAction(kind: 'close' | 'reopen' | 'cancel-auto-publish', id: string, summary: string, description: string): AnyRoute {
  return action(kind, {
    id,
    summary,
    description,
    right: 'write',
    body: schemas.RequestAction,
    run: async (services, call, name, body) => addStep(services, call, name, body, { kind, text: '' }, 'write'),
  });
}

export const changeRequestRoutes = [
  route<queries.RequestsQuery>({
    id: 'listAllChangeRequests',
    method: 'GET',
    path: '/api/v1/change-requests',
    right: 'read',
    kind: 'read',
    summary: 'List change requests in all namespaces',
    description: 'Newest first. Editors, administrators and approvers see the requests of their namespaces. Only its author sees a draft.',
    query: queries.RequestsQuery,
    answers: PAGE,
    handle: async ({ api, call, query }) => readAnswer(await listRequests(api.services, call, { ...query, namespace: null })),
  }),
  route<queries.RequestsQuery>({
    id: 'listChangeRequests',
    method: 'GET',
    path: REQUESTS,
    right: 'read',
    kind: 'read',
    summary: 'List the change requests of a namespace',
    description: 'Newest first. For editors, administrators and approvers of the namespace.',
    query: queries.RequestsQuery,
    answers: PAGE,
    handle: async ({ api, call, params, query }) =>
      readAnswer(await listRequests(api.services, call, { ...query, namespace: params.namespace })),
  }),
  route<Record<string, never>, schemas.NewChangeRequest>({
    id: 'createChangeRequest',
    method: 'POST',
    path: REQUESTS,
    right: 'write',
    kind: 'write',
    summary: 'Open a change request',
    description: 'Takes the operations of a batch, and validates their types and schemas. No entry changes until the request is published.',
    body: schemas.NewChangeRequest,
    bodyBytesMax: () => BATCH_BODY_BYTES_MAX,
    answers: { 201: { description: 'Created', schema: schemas.RequestReceipt } },
    handle: async ({ api, write, params, body }) => wroteAnswer(await createRequest(api.services, write(), params.namespace, body), 201),
  }),
  route({
    id: 'getChangeRequest',
    method: 'GET',
    path: `${REQUESTS}/:number`,
    right: 'read',
    kind: 'read',
    summary: 'Get a change request',
    description: 'Returns its changes with their base values, its reviews and comments, and what it still needs.',
    answers: { 200: { description: 'The request', schema: schemas.ChangeRequest } },
    handle: async ({ api, call, params }) => readAnswer(await getRequest(api.services, call, nameOf(params))),
  }),
  action('edits', {
    id: 'editChangeRequest',
    right: 'write',
    summary: 'Edit a change request',
    description:
      'Starts a new iteration, which voids all reviews and turns `whenApproved` off. The editor can no longer approve the request.',
    body: schemas.RequestEdit,
    bodyBytesMax: () => BATCH_BODY_BYTES_MAX,
    run: editRequest,
  }),
  action('reviews', {
    id: 'reviewChangeRequest',
    right: 'read',
    summary: 'Approve, request changes, or withdraw a review',
    description:
      'For approvers, by session or personal key. Fails with `iteration-changed` if the request was edited since the named iteration.',
    body: schemas.RequestReview,
    run: reviewRequest,
  }),
  action('dismissals', {
    id: 'dismissReview',
    right: 'admin',
    summary: 'Dismiss a request for changes',
    description: 'The review no longer blocks publication. The reason is recorded in the change request.',
    body: schemas.RequestDismissal,
    run: dismissReview,
  }),
  action('comments', {
    id: 'commentOnChangeRequest',
    right: 'read',
    summary: 'Comment on a change request',
    description: 'For everybody who sees the request, in any state. `key` attaches the comment to one change.',
    body: schemas.RequestComment,
    run: commentOnRequest,
  }),
  route<queries.BatchQuery, schemas.RequestPublication>({
    method: 'POST',
    path: `${REQUESTS}/:number/publish`,
    kind: 'write',
    id: 'publishChangeRequest',
    right: 'write',
    summary: 'Publish a change request',
    description:
      'Writes all changes at one version, or none. A retry returns the first version. With `whenApproved`, the state stays `open` until the approvals are there. With `rollout`, it stays `open` until the last stage has passed.',
    query: queries.BatchQuery,
    body: schemas.RequestPublication,
    answers: {
      200: {
        description: 'The state of the request; with `dryRun`, who would take part in the rollout',
        schema: schemas.RequestReceipt.or(RolloutPreview),
      },
      202: { description: 'The rollout has started, or starts once the request is approved', schema: schemas.RequestReceipt },
    },
    handle: async ({ api, write, params, query, body }) =>
      query.dryRun
        ? readAnswer(await dryRunRollout(api.services, write(), nameOf(params), body))
        : wroteAnswer(await publishRequest(api.services, write(), nameOf(params), body), body.rollout === undefined ? 200 : 202),
  }),
  route({
    id: 'previewRollout',
    method: 'GET',
    path: '/api/v1/namespaces/:namespace/rollout',
    right: 'read',
    kind: 'read',
    summary: 'Get the rollout plan and instances of a namespace',
    description: 'Returns the plan in force, how many readers would take part, and the latest rollout. For those who see change requests.',
    answers: { 200: { description: 'What a rollout would do now', schema: RolloutPreview } },
    handle: async ({ api, call, params }) => readAnswer(await previewRollout(api.services, call, params.namespace)),
  }),
  route<queries.PageQuery>({
    id: 'getRollout',
    method: 'GET',
    path: `${REQUESTS}/:number/rollout`,
    right: 'read',
    kind: 'read',
    summary: 'Get the rollout of a change request',
    description: 'The latest attempt, with a page of its instances. Their order changes as reports arrive.',
    query: queries.PageQuery,
    answers: { 200: { description: 'The rollout', schema: Rollout } },
    handle: async ({ api, call, params, query }) => readAnswer(await getRollout(api.services, call, nameOf(params), query)),
  }),
  action('rollout', {
    id: 'controlRollout',
    right: 'write',
    summary: 'Pause, resume, advance or roll back a rollout',
    description: 'Needs no approval. `resume` repeats the current stage, and `advance` ends its bake time.',
    body: RolloutControl,
    run: controlRollout,
  }),
  editorAction('cancel-auto-publish', 'cancelAutoPublish', 'Cancel automatic publication', 'Turns `whenApproved` off. Reviews stay.'),
  action('acknowledge', {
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
    path: `${REQUESTS}/:number/supersede`,
    right: 'write',
    kind: 'write',
    summary: 'Supersede a change request',
    description:
      'For its author. Closes it, unless it has exactly the given changes. The state `published` in the response means that a publication came first. A superseded request of `apply` cannot be reopened.',
    body: schemas.RequestSupersession,
    bodyBytesMax: () => BATCH_BODY_BYTES_MAX,
    answers: { 200: { description: 'Number, iteration and state of the request', schema: schemas.RequestReceipt } },
    handle: async ({ api, write, params, body }) => {
      const result = await supersedeRequest(api.services, write(), nameOf(params), body);
      return 'replayed' in result ? wroteAnswer(result, 200) : readAnswer(result);
    },
  }),
  action('revert', {
    id: 'revertChangeRequest',
    right: 'write',
    summary: 'Revert a published change request',
    description: 'Opens a new request that restores the replaced values, and returns its number. It needs review like any other.',
    body: schemas.RequestAction,
    status: 201,
    run: revertRequest,
  }),
];
