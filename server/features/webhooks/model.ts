/** What is stored about a webhook, and the decisions that follow from it, as pure functions. */
import type { Webhook, WebhookDelivery } from '../../../lib/contract/schemas/webhooks.ts';
import { covers, overlap } from '../../../lib/contract/scope.ts';
import { topicOf } from '../../../lib/contract/webhooks.ts';
import { backoffMs } from '../../../lib/kernel/backoff.ts';
import type { WallMs } from '../../clock/clock.ts';
import type { CursorEvent, EventCursor } from '../../state/webhooks/types.ts';

export const DAY_MS = 86_400_000;
const BACKOFF_MS = { first: 5_000, max: 3_600_000 } as const;
const DELIVERIES_MAX = 20;

export const WEBHOOK_DOCUMENTS = { type: 'documents', kind: 'webhook' } as const;

/** Position in each group. A group that is not listed is read from its start. */
export type Cursors = Readonly<Record<string, EventCursor>>;

/** Content of a webhook's document. */
export interface StoredWebhook extends Pick<Webhook, 'namespaces' | 'events' | 'format'> {
  /** Distinguishes this webhook from earlier ones of the same name. */
  readonly id: string;
  readonly url: string;
  readonly state: 'active' | 'paused' | 'paused-after-failures';
  /** Whether the last pause after failures was for a 410. */
  readonly isGone?: boolean;
  readonly batch?: boolean | undefined;
  /** Cluster and lineage in which `state` was set. A restore begins another lineage, which pauses the webhook. */
  readonly history: string;
  readonly start: Cursors;
  readonly secret: string;
  readonly previous: { readonly secret: string; readonly untilMs: number } | null;
}

/** The events of a delivery, from which its payload can be rebuilt. A stored payload would outlive a redaction. */
export interface Span {
  readonly group: string;
  readonly after: EventCursor | 'start';
  readonly last: EventCursor;
}

export type StoredDelivery = WebhookDelivery & { readonly span?: Span };

export interface Progress {
  readonly cursors: Cursors;
  readonly deliveries: readonly StoredDelivery[];
  /** Failures in a row. They count only for their revision, so any change of the webhook retries at once. */
  readonly failure: { readonly revision: number; readonly count: number; readonly sinceMs: number; readonly retryAtMs: number } | null;
}

export interface Attempt {
  readonly delivery: StoredDelivery;
  /** The header of the response. */
  readonly retryAfter?: string | undefined;
}

export function progressOf({ start }: StoredWebhook, recorded: string | null): Progress {
  return recorded === null ? { cursors: start, deliveries: [], failure: null } : (JSON.parse(recorded) as Progress);
}

export function stateOf(hook: StoredWebhook, history: string): Webhook['state'] {
  if (hook.state === 'paused-after-failures' && hook.isGone === true) return 'paused-after-410';
  return hook.state === 'active' && hook.history !== history ? 'paused-after-restore' : hook.state;
}

export function failureAt({ failure }: Progress, revision: number): Progress['failure'] {
  return failure?.revision === revision ? failure : null;
}

export function withDelivery(progress: Progress, delivery: WebhookDelivery): Progress {
  return { ...progress, deliveries: [delivery, ...progress.deliveries].slice(0, DELIVERIES_MAX) };
}

/** The wait that `Retry-After` asks for, as seconds or a date, up to a day; 0 if it is invalid. */
function requestedWaitMs(retryAfter: string, wallMs: WallMs): number {
  // An HTTP date is in GMT, but its asctime form does not say so.
  const waitMs = /^\d+$/.test(retryAfter)
    ? 1000 * Number(retryAfter)
    : Date.parse(retryAfter.replace(/^([A-Z]\D.*\d)$/, '$1 GMT')) - wallMs;
  return Number.isNaN(waitMs) ? 0 : Math.min(DAY_MS, waitMs);
}

export function afterAttempt(progress: Progress, { delivery, retryAfter = '' }: Attempt, revision: number, wallMs: WallMs): Progress {
  const { count = 0, sinceMs = wallMs } = failureAt(progress, revision) ?? {};
  const retryAtMs = wallMs + Math.max(backoffMs(count, BACKOFF_MS.first, BACKOFF_MS.max), requestedWaitMs(retryAfter, wallMs));
  return { ...withDelivery(progress, delivery), failure: delivery.ok ? null : { revision, count: count + 1, sinceMs, retryAtMs } };
}

export function isSubscribed({ events, namespaces }: StoredWebhook, { action, namespace }: CursorEvent): boolean {
  const topic = topicOf(action);
  if (topic === null || !(events.includes(topic) || events.includes(action))) return false;
  if (namespace === null || namespaces.length === 0) return true;
  // A policy also applies to the namespaces below its path.
  return topic === 'policies' ? namespaces.some((pattern) => overlap(pattern, namespace) !== null) : covers(namespaces, namespace);
}
