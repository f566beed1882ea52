/** Builds, signs and sends the messages of webhooks, as Standard Webhooks 1.0 specifies. */
import { createHmac, hash } from 'node:crypto';
import type { WebhookDelivery } from '../../../lib/contract/schemas/webhooks.ts';
import { formatFullVersion, formatVersion } from '../../../lib/contract/token.ts';
import type { CursorEvent } from '../../state/webhooks/types.ts';
import type { Services } from '../context.ts';
import { send } from '../outbound/send.ts';
import { timeOf } from '../rows.ts';
import type { StoredWebhook } from './model.ts';

export const SECRET_PREFIX = 'whsec_';
const DELIVERY_MS = 10_000;

export interface Message {
  readonly id: string;
  readonly type: string;
  readonly timestamp: string;
  readonly data: Pick<CursorEvent, 'namespace' | 'key' | 'actor' | 'message'> & { readonly url: string; readonly [more: string]: unknown };
}

function requestNumberOf({ action, message }: CursorEvent): number | undefined {
  return /^(?:request|rollout)\./.test(action) ? Number.parseInt(message.slice(1), 10) : undefined;
}

/** The page of the console that shows an event. */
function pageOf(event: CursorEvent): string {
  const { action, namespace, key } = event;
  if (action.startsWith('access-rule.')) return '/access/rules';
  if (namespace === null || action === 'namespace.deleted' || action.startsWith('policy.')) return '/audit';
  const number = requestNumberOf(event);
  if (number !== undefined) return `/requests/${namespace}?number=${number}`;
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
      request: requestNumberOf(event),
      version: formatVersion(group, position),
      token: formatFullVersion(history, group, position),
      actor,
      message,
      url: origin + pageOf(event),
    },
  };
}

const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
/** Slack has no escape for formatting, mentions and bare links, but leaves inline code alone. */
const literal = (text: string): string => `\`${escaped(text).replaceAll('`', "'").replaceAll(/\s+/g, ' ')}\``;

function slackText({ type, data: { namespace, key, actor, message, url } }: Message): string {
  const names = [namespace, key].filter((name) => name !== null).map(literal);
  return [`<${escaped(url)}|${type}>`, ...names, `by ${literal(actor)}`].join(' ') + (message === '' ? '' : `: ${literal(message)}`);
}

export async function deliver(
  { settings, sources, version }: Services,
  { url, format, secret, previous }: StoredWebhook,
  message: Message,
  signal: AbortSignal,
): Promise<WebhookDelivery> {
  const { id, type } = message;
  const nowMs = sources.nowMs();
  const seconds = String(Math.floor(nowMs / 1000));
  const body = JSON.stringify(format === 'slack' ? { text: slackText(message) } : message);
  const signatures = [secret, ...(previous !== null && nowMs < previous.untilMs ? [previous.secret] : [])].map((one) => {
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
  const result = await send({ url, method: 'POST', headers, body, timeoutMs: DELIVERY_MS, signal, allow: settings.webhookAllow });
  const ok = 'status' in result && result.status >= 200 && result.status < 300;
  return { id, type, time: timeOf(nowMs), ok, status: null, error: null, ...result };
}
