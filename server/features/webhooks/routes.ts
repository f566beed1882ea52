/** Routes of webhooks. */
import * as schemas from '../../../lib/contract/schemas/webhooks.ts';
import { deleteWebhook, getWebhook, listWebhooks, putWebhook, rotateWebhookSecret, testWebhook } from './webhooks.ts';
import { getPayload } from './payload.ts';
import { plainResponse, readResponse, writeResponse } from '../../http/response.ts';
import { expectedRevision } from '../../http/preconditions.ts';
import { publicUrlOf } from '../../http/public-url.ts';
import { route } from '../../http/route.ts';

const WEBHOOKS = '/api/v1/webhooks';
const HEADERS = { 'If-Match': 'Only if the webhook is at this revision', 'If-None-Match': '`*`: only if there is no such webhook' };

export const webhookRoutes = [
  route({
    id: 'listWebhooks',
    method: 'GET',
    path: WEBHOOKS,
    right: 'admin',
    kind: 'read',
    summary: 'List webhooks',
    description: 'With their states and recent deliveries. Of a URL, only the host is returned.',
    responses: { 200: { description: 'All webhooks, in order of name', schema: schemas.WebhookList } },
    handle: async ({ api, call }) => readResponse(await listWebhooks(api.services, call)),
  }),
  route({
    id: 'getWebhook',
    method: 'GET',
    path: `${WEBHOOKS}/:name`,
    right: 'admin',
    kind: 'read',
    summary: 'Get a webhook',
    description: 'Its state and recent deliveries may be five seconds old.',
    responses: { 200: { description: 'The webhook', schema: schemas.Webhook } },
    handle: async ({ api, call, params }) => readResponse(await getWebhook(api.services, call, params.name)),
  }),
  route({
    id: 'getWebhookPayload',
    method: 'GET',
    path: `${WEBHOOKS}/:name/deliveries/:id`,
    right: 'admin',
    kind: 'node',
    summary: 'Get the payload of a recent delivery',
    description: "It is rebuilt from the audit log, with the webhook's current format.",
    responses: { 200: { description: 'The payload', schema: schemas.WebhookPayload } },
    handle: async ({ api, call, params, request }) =>
      plainResponse(await getPayload(api.services, call, params.name, params.id, publicUrlOf(api.settings, request))),
  }),
  route<Record<string, never>, schemas.PutWebhookRequest>({
    id: 'putWebhook',
    method: 'PUT',
    path: `${WEBHOOKS}/:name`,
    right: 'admin',
    kind: 'write',
    summary: 'Create or change a webhook',
    description:
      'Omitted fields keep their values. By default a new webhook gets all topics except `secrets` from now on, as JSON. Its signing secret is returned once.',
    body: schemas.PutWebhookRequest,
    headers: HEADERS,
    responses: {
      200: { description: 'Changed', schema: schemas.WebhookChange },
      201: { description: 'Created', schema: schemas.WebhookChange },
    },
    handle: async ({ api, writeCall, params, body, request }) => {
      const written = await putWebhook(api.services, writeCall(), { name: params.name, expected: expectedRevision(request) }, body);
      return writeResponse(written, written.data.secret === null ? 200 : 201);
    },
  }),
  route({
    id: 'deleteWebhook',
    method: 'DELETE',
    path: `${WEBHOOKS}/:name`,
    right: 'admin',
    kind: 'write',
    summary: 'Delete a webhook',
    description: 'Events that it has not delivered yet are dropped.',
    headers: HEADERS,
    responses: { 200: { description: 'Deleted', schema: schemas.WebhookChange } },
    handle: async ({ api, writeCall, params, request }) =>
      writeResponse(await deleteWebhook(api.services, writeCall(), { name: params.name, expected: expectedRevision(request) })),
  }),
  route({
    id: 'rotateWebhookSecret',
    method: 'POST',
    path: `${WEBHOOKS}/:name/rotate`,
    right: 'admin',
    kind: 'write',
    summary: 'Rotate the signing secret of a webhook',
    description: 'Returns the new secret once. For a day, deliveries are signed with the previous one too.',
    responses: { 200: { description: 'Rotated', schema: schemas.WebhookChange } },
    handle: async ({ api, writeCall, params }) => writeResponse(await rotateWebhookSecret(api.services, writeCall(), params.name)),
  }),
  route({
    id: 'testWebhook',
    method: 'POST',
    path: `${WEBHOOKS}/:name/test`,
    right: 'admin',
    kind: 'node',
    whenBehind: 'forward',
    summary: 'Send a test event to a webhook',
    description: 'The responding node sends `webhook.test` once, even if the webhook is paused.',
    responses: { 200: { description: 'The result, also of a failed delivery', schema: schemas.WebhookDelivery } },
    handle: async ({ api, call, params, request }) =>
      plainResponse(await testWebhook(api.services, call, params.name, publicUrlOf(api.settings, request))),
  }),
];
