/** Manages webhooks, for cluster administrators. The URL is never returned, and a secret only by the change that creates it. */
import type { PutWebhookRequest, Webhook, WebhookChange, WebhookDelivery, WebhookList } from '../../../lib/contract/schemas/webhooks.ts';
import { covers } from '../../../lib/contract/scope.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { DEFAULT_TOPICS, topicOf } from '../../../lib/contract/webhooks.ts';
import { historyOf } from '../../consistency/token-check.ts';
import type { DocumentRow } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { requireMayGrant } from '../../services/credential-guards.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError, invalidField } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { urlErrorOf } from '../../services/outbound/rules.ts';
import { requireStillAuthorized } from '../../services/reauthorize.ts';
import { timeOf } from '../../services/rows.ts';
import { changeDocument, readChange, readDocument } from '../../services/rules/documents.ts';
import { deliver, SECRET_PREFIX } from './message.ts';
import { type Cursors, DAY_MS, failureAt, progressOf, stateOf, type StoredWebhook, WEBHOOK_DOCUMENTS } from './model.ts';
import { slackLine } from './slack.ts';
import { encodeWebhook, tryDecodeWebhook, decodeWebhook } from './storage.ts';

const WEBHOOKS_MAX = 50;

export interface WebhookTarget {
  readonly name: string;
  /** Revision that the webhook must have; 0 if it must not exist, null for no condition. */
  readonly expected: number | null;
}

type ChangeResult = Promise<WriteResult<WebhookChange>>;

function requireFound<T>(name: string, found: T | null | undefined): T {
  if (found === null || found === undefined) throw new ServiceError('document-not-found', `there is no webhook ${name}`);
  return found;
}

const randomId = ({ sources }: Services): string => Buffer.from(sources.randomBytes(16)).toString('hex');
const randomSecret = ({ sources }: Services): string => SECRET_PREFIX + Buffer.from(sources.randomBytes(32)).toString('base64');

function describeWebhook({ engine }: Services, row: DocumentRow): Webhook {
  const { name, revision } = row;
  const hook = requireFound(name, decodeWebhook(engine, row));
  const progress = progressOf(hook, engine.read(CLUSTER_GROUP, { type: 'webhookProgress', name }).data);
  const state = stateOf(hook, historyOf(engine, CLUSTER_GROUP));
  const failure = state === 'active' ? failureAt(progress, revision) : null;
  return {
    name,
    revision,
    host: new URL(hook.url).host,
    namespaces: hook.namespaces,
    events: hook.events,
    format: hook.format,
    batch: hook.batch ?? false,
    paused: state !== 'active',
    state: failure === null ? state : 'failing',
    retryAt: failure === null ? null : timeOf(failure.retryAtMs),
    deliveries: progress.deliveries.map(({ span: _span, ...delivery }) => delivery),
    updatedAt: timeOf(row.timeMs),
    updatedBy: row.actor,
  };
}

export async function listWebhooks(services: Services, call: Call): Promise<ReadResult<WebhookList>> {
  requireCluster(call.principal);
  const read = await services.reads.readCluster(WEBHOOK_DOCUMENTS, call);
  return { ...read, rendered: undefined, data: { items: read.data.rows.map((row) => describeWebhook(services, row)) } };
}

export async function getWebhook(services: Services, call: Call, name: string): Promise<ReadResult<Webhook>> {
  const read = await listWebhooks(services, call);
  return {
    ...read,
    data: requireFound(
      name,
      read.data.items.find((item) => item.name === name),
    ),
  };
}

/**
 * @param note text for the audit event, after the host
 * @param update null deletes the webhook, even if it cannot be decrypted
 */
async function changeWebhook(
  services: Services,
  call: WriteCall,
  { name, expected }: WebhookTarget,
  note: string,
  update: ((current: StoredWebhook | null) => StoredWebhook) | null,
): ChangeResult {
  requireCluster(call.principal);
  const written = await changeDocument(services, call, { kind: 'webhook', name }, (row) => {
    if (expected !== null && expected !== (row?.revision ?? 0))
      throw new ServiceError(
        'version-conflict',
        row === null ? `there is no webhook ${name}` : `the webhook ${name} exists at revision ${row.revision}`,
      );
    const { engine } = services;
    const hook = update?.(decodeWebhook(engine, row)) ?? null;
    const url = (hook ?? tryDecodeWebhook(engine, requireFound(name, row)))?.url;
    const host = url === undefined ? '' : new URL(url).host;
    return {
      content: hook === null ? null : encodeWebhook(engine, name, hook),
      message: note === '' ? host : `${host}, ${note}`,
      weakens: false,
    };
  });
  // The secret is read back, so that a retry with an idempotency key gets the one that was stored.
  const { revision } = written.data;
  const rows = await readChange(services, call, { kind: 'webhook', name }, revision);
  const [secret = null, before] = [rows.after, rows.before].map((row) => tryDecodeWebhook(services.engine, row)?.secret);
  return {
    ...written,
    data: { name, revision, version: formatVersion(CLUSTER_GROUP, written.position), secret: secret === before ? null : secret },
  };
}

/** The present end of every group's events, where a new webhook begins. */
async function endCursors({ groupClient, map }: Services, call: Call): Promise<Cursors> {
  const client = groupClient(call.disconnectSignal());
  map.refresh();
  const all = map.registry.groups.map(async ({ id, state }) => {
    const of = state === 'retired' ? id : null;
    const read = await client.readLatest(of === null ? id : CLUSTER_GROUP, { type: 'eventsAfter', after: 'end', of });
    if (read === null)
      throw new ServiceError('no-leader', `the group ${id} is unavailable; the webhook was not created`, { retryAfterMs: 1000 });
    return [id, read.data.next] as const;
  });
  return Object.fromEntries(await Promise.all(all));
}

/** Whether a change lets somebody receive events that they did not before. */
function sendsMore(before: StoredWebhook, after: StoredWebhook, history: string): boolean {
  const { url, events, namespaces } = after;
  const scope = before.namespaces.length === 0 ? null : before.namespaces;
  return (
    url !== before.url ||
    (stateOf(after, history) === 'active' && stateOf(before, history) !== 'active') ||
    events.some((event) => !before.events.some((old) => old === event || old === topicOf(event))) ||
    (namespaces.length === 0 ? scope !== null : namespaces.some((pattern) => !covers(scope, pattern)))
  );
}

export async function putWebhook(services: Services, call: WriteCall, target: WebhookTarget, body: PutWebhookRequest): ChangeResult {
  requireCluster(call.principal);
  const { engine, settings } = services;
  const validationError = body.url === undefined ? null : urlErrorOf(body.url, settings.webhookAllow);
  if (validationError !== null) throw invalidField('/url', validationError);
  const storedHook = decodeWebhook(
    services.engine,
    (await readDocument(services, linearizable(call), 'webhook', target.name)).data.document,
  );
  const start = storedHook === null ? await endCursors(services, call) : null;
  const history = historyOf(engine, CLUSTER_GROUP);
  const create = (): StoredWebhook => {
    if (body.url === undefined) throw invalidField('/url', `there is no webhook ${target.name}, and a new one needs a URL`);
    if (engine.read(CLUSTER_GROUP, WEBHOOK_DOCUMENTS).data.rows.length >= WEBHOOKS_MAX)
      throw new ServiceError('invalid-body', `a cluster has at most ${WEBHOOKS_MAX} webhooks`);
    const identity = { id: randomId(services), secret: randomSecret(services), previous: null, start: requireFound(target.name, start) };
    return { ...identity, url: body.url, namespaces: [], events: [...DEFAULT_TOPICS], format: 'json', state: 'active', history };
  };
  const state = body.paused === undefined ? null : body.paused ? 'paused' : 'active';
  return changeWebhook(services, call, target, state ?? '', (current) => {
    const hook = current ?? create();
    const { url = hook.url, namespaces = hook.namespaces, events = hook.events, format = hook.format, batch = hook.batch } = body;
    const next: StoredWebhook = { ...hook, url, namespaces, events, format, batch, ...(state === null ? {} : { state, history }) };
    if (current === null || sendsMore(current, next, history)) requireMayGrant(services, call.principal, 'a webhook keeps sending events');
    return next;
  });
}

export function deleteWebhook(services: Services, call: WriteCall, target: WebhookTarget): ChangeResult {
  return changeWebhook(services, call, target, '', null);
}

export function rotateWebhookSecret(services: Services, call: WriteCall, name: string): ChangeResult {
  return changeWebhook(services, call, { name, expected: null }, 'secret rotated', (current) => {
    const hook = requireFound(name, current);
    return { ...hook, secret: randomSecret(services), previous: { secret: hook.secret, untilMs: services.sources.wallMs() + DAY_MS } };
  });
}

export function pauseAfterFailures(services: Services, call: WriteCall, target: WebhookTarget, isGone: boolean): ChangeResult {
  return changeWebhook(services, call, target, isGone ? 'paused after 410 Gone' : 'paused after a day of failures', (hook) => ({
    ...requireFound(target.name, hook),
    state: 'paused-after-failures',
    isGone,
  }));
}

/** Sends a test message from this node, even if the webhook is paused. */
export async function testWebhook(services: Services, call: Call, name: string, origin: string): Promise<WebhookDelivery> {
  requireCluster(call.principal);
  await requireStillAuthorized(services, call);
  const hook = requireFound(name, decodeWebhook(services.engine, (await readDocument(services, call, 'webhook', name)).data.document));
  const data = { namespace: null, key: null, actor: call.principal.name, message: name, url: `${origin}/webhooks` };
  const message = { id: `msg_${randomId(services)}`, type: 'webhook.test', timestamp: timeOf(services.sources.wallMs()), data };
  const body = hook.format === 'slack' ? { text: slackLine(message, null) } : message;
  return (await deliver(services, hook, { ...message, body }, call.disconnectSignal())).delivery;
}
