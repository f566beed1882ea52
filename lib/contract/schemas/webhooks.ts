/** Schemas of webhooks. */
import * as z from 'zod';
import { AUDIT_ACTIONS } from '../audit-actions.ts';
import { topicOf, WEBHOOK_FORMATS, WEBHOOK_TOPICS } from '../webhooks.ts';
import { SCOPE_PREFIXES_MAX, Time, Version } from './common.ts';
import { ScopePattern } from './people.ts';

const EVENTS: readonly string[] = [...WEBHOOK_TOPICS, ...AUDIT_ACTIONS.filter((action) => topicOf(action) !== null)];

const settings = {
  namespaces: z.array(ScopePattern).max(SCOPE_PREFIXES_MAX).meta({ description: 'Empty for all namespaces' }),
  events: z
    .array(z.enum(EVENTS, { error: `expected ${WEBHOOK_TOPICS.join(', ')}, or an event type such as config.updated` }))
    .min(1, 'choose at least one event')
    .max(EVENTS.length)
    .meta({ description: 'Topics, or single event types' }),
  format: z.enum(WEBHOOK_FORMATS),
  batch: z.boolean().meta({ description: 'One event `entries.changed` per write, instead of one event per key' }),
  paused: z.boolean(),
};

export const PutWebhookRequest = z
  .strictObject({ url: z.string().max(2000).meta({ description: 'Required for a new webhook. Never returned' }), ...settings })
  .partial()
  .meta({ id: 'PutWebhookRequest' });
export type PutWebhookRequest = z.infer<typeof PutWebhookRequest>;

export const WebhookDelivery = z
  .object({
    id: z.string().meta({ description: 'The header webhook-id' }),
    type: z.string(),
    namespace: z.string().optional().meta({ description: 'Of its first event' }),
    key: z.string().optional().meta({ description: 'Of its first event' }),
    time: Time,
    ok: z.boolean(),
    status: z.int().nullable().meta({ description: 'HTTP status; null without a response' }),
    error: z.string().nullable(),
  })
  .meta({ id: 'WebhookDelivery' });
export type WebhookDelivery = z.infer<typeof WebhookDelivery>;

export const WebhookPayload = z
  .object({ id: z.string(), body: z.record(z.string(), z.unknown()).meta({ description: 'The JSON body of the request' }) })
  .meta({ id: 'WebhookPayload' });
export type WebhookPayload = z.infer<typeof WebhookPayload>;

export const Webhook = z
  .object({
    name: z.string(),
    revision: z.int(),
    host: z.string(),
    ...settings,
    state: z.enum(['active', 'failing', 'paused', 'paused-after-failures', 'paused-after-410', 'paused-after-restore']),
    retryAt: Time.nullable(),
    deliveries: z.array(WebhookDelivery).meta({ description: 'The last 20 attempts, newest first' }),
    updatedAt: Time,
    updatedBy: z.string(),
  })
  .meta({ id: 'Webhook' });
export type Webhook = z.infer<typeof Webhook>;

export const WebhookList = z.object({ items: z.array(Webhook) }).meta({ id: 'WebhookList' });
export type WebhookList = z.infer<typeof WebhookList>;

export const WebhookChange = z
  .object({
    name: z.string(),
    revision: z.int(),
    version: Version,
    secret: z.string().nullable().meta({ description: 'The signing secret, if this change has created one' }),
  })
  .meta({ id: 'WebhookChange' });
export type WebhookChange = z.infer<typeof WebhookChange>;
