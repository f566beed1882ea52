/** Builds, signs and sends the messages of webhooks, as Standard Webhooks 1.0 specifies. */
import { createHmac, hash } from 'node:crypto';
import { formatFullVersion, formatVersion } from '../../../lib/contract/token.ts';
import type { CursorEvent } from '../../state/webhooks/types.ts';
import type { Services } from '../../services/context.ts';
import { send } from '../../services/outbound/send.ts';
import { timeOf } from '../../services/rows.ts';
import type { Attempt, StoredWebhook } from './model.ts';
import { requestOf } from '../../../lib/contract/text-v06.ts';

export const SECRET_PREFIX = 'whsec_';
const DELIVERY_MS = 20_000;

export interface Message {
  readonly id: string;
  readonly type: string;
  readonly timestamp: string;
  readonly data: Pick<CursorEvent, 'namespace' | 'key' | 'actor' | 'message'> & {
    readonly url: string;
    readonly request?: number | undefined;
    readonly changes?: readonly (Pick<CursorEvent, 'key' | 'oldRevision' | 'newRevision'> & { readonly type: string })[];
    readonly [more: string]: unknown;
  };
}

/** What one request sends. */
export interface Payload extends Pick<Message, 'id' | 'type'> {
  readonly body: object;
}

/** The page of the console that shows an event. */
function pageOf(event: CursorEvent): string {
  const { action, namespace, key } = event;
  if (action.startsWith('access-rule.')) return '/access/rules';
  if (namespace === null || action === 'namespace.deleted' || /^(?:policy|secret)\./.test(action)) return '/audit';
  const number = requestOf(event);
  if (number !== undefined && /^(?:request|rollout)\./.test(action)) return `/requests/${namespace}?number=${number}`;
  return key === null ? `/namespace/${namespace}` : `/history/${namespace}?key=${encodeURIComponent(key)}`;
}

/** @param origin base URL of the console */
export function messageOf({ id, history }: StoredWebhook, group: string, event: CursorEvent, origin: string): Message {
  const { action, namespace, key, oldRevision, newRevision, actor, message, hlc } = event;
  const position = { term: event.term, index: event.cursor.index };
  return {
    // The stamp tells apart events that have the same index before and after a restore.
    id: `msg_${hash('sha256', `${id} ${group} ${event.id} ${hlc}`).slice(0, 32)}`,
    type: action,
    timestamp: timeOf(Number.parseInt(hlc, 10)),
    data: {
      namespace,
      key,
      oldRevision,
      newRevision,
      request: requestOf(event),
      change: event.change ?? undefined,
      version: formatVersion(group, position),
      token: formatFullVersion(history, group, position),
      actor,
      message,
      url: origin + pageOf(event),
    },
  };
}

/** One message for the changes of entries that a command has made. @param last the message of the last of them */
export function batchOf(last: Message, events: readonly CursorEvent[], origin: string): Message {
  const { namespace, request, change, version, token, actor, message } = last.data;
  const changes = events.map(({ action, key, oldRevision, newRevision }) => ({ type: action, key, oldRevision, newRevision }));
  const url = events.length === 1 ? last.data.url : `${origin}/history/${namespace}`;
  return {
    ...last,
    type: 'entries.changed',
    data: { namespace, key: null, changes, request, change, version, token, actor, message, url },
  };
}

export async function deliver(
  { settings, sources, version }: Services,
  { url, secret, previous }: StoredWebhook,
  { id, type, body: content }: Payload,
  signal: AbortSignal,
): Promise<Attempt> {
  const wallMs = sources.wallMs();
  const seconds = String(Math.floor(wallMs / 1000));
  const body = JSON.stringify(content);
  const signatures = [secret, ...(previous !== null && wallMs < previous.untilMs ? [previous.secret] : [])].map((one) => {
    const key = Buffer.from(one.slice(SECRET_PREFIX.length), 'base64');
    return `v1,${createHmac('sha256', key).update(`${id}.${seconds}.${body}`).digest('base64')}`;
  });
  const headers = {
    'content-type': 'application/json',
    'user-agent': `Confman/${version}`,
    'webhook-id': id,
    'webhook-timestamp': seconds,
    'webhook-signature': signatures.join(' '),
  };
  const result = await send({
    url,
    method: 'POST',
    headers,
    body,
    timeoutMs: DELIVERY_MS,
    signal,
    allow: settings.webhookAllow,
    usesProxy: settings.webhookProxy,
    isQueued: true,
  });
  const sent = { id, type, time: timeOf(wallMs) };
  if ('error' in result) return { delivery: { ...sent, ok: false, status: null, error: result.error } };
  const { status, retryAfter } = result;
  return { delivery: { ...sent, ok: status >= 200 && status < 300, status, error: null }, retryAfter };
}
