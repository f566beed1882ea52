/** Rebuilds the payload of a recent delivery from the audit log. */
import type { WebhookPayload } from '../../../lib/contract/schemas/webhooks.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { readDocument } from '../../services/rules/documents.ts';
import { type Batch, jsonBatch, pendingMessages, slackBatch } from './batches.ts';
import { progressOf, type Span, type StoredWebhook } from './model.ts';
import { decodeWebhook } from './storage.ts';

async function rebuild(services: Services, call: Call, hook: StoredWebhook, span: Span, origin: string): Promise<Batch | undefined> {
  const { group, after, last } = span;
  const isRetired = services.map.registry.groups.some(({ id, state }) => id === group && state === 'retired');
  const query = { type: 'eventsAfter', after, of: isRetired ? group : null } as const;
  const page = await services.groupClient(call.disconnectSignal()).readLatest(isRetired ? CLUSTER_GROUP : group, query);
  if (page === null) throw new ServiceError('no-leader', `the group ${group} is unavailable`, { retryAfterMs: 1000 });
  const events = page.data.rows.filter(({ cursor }) => (cursor.index - last.index || cursor.ordinal - last.ordinal) <= 0);
  const [first, ...rest] = pendingMessages(hook, group, events, origin);
  if (first === undefined) return undefined;
  return hook.format === 'slack' ? slackBatch(services, first, rest, call.disconnectSignal()) : jsonBatch(rest.at(-1) ?? first);
}

/** @param origin base URL of the console */
export async function getPayload(services: Services, call: Call, name: string, id: string, origin: string): Promise<WebhookPayload> {
  requireCluster(call.principal);
  const { engine } = services;
  const { document } = (await readDocument(services, call, 'webhook', name)).data;
  const hook = decodeWebhook(engine, document);
  if (hook === null) throw new ServiceError('document-not-found', `there is no webhook ${name}`);
  const { deliveries } = progressOf(hook, engine.read(CLUSTER_GROUP, { type: 'webhookProgress', name }).data);
  const { span, type } = deliveries.find((one) => one.id === id) ?? {};
  if (span === undefined) throw new ServiceError('not-found', `the webhook ${name} has no recent delivery ${id} with a payload`);
  const batch = await rebuild(services, call, hook, span, origin);
  if (batch?.id !== id || batch.type !== type)
    throw new ServiceError('not-found', 'this payload is no longer available: its events have expired, or the webhook was changed');
  return { id, body: { ...batch.body } };
}
