/**
 * Delivers the events of one webhook, one request at a time. Each group is read by itself, so that one without a quorum delays no other.
 * A cursor passes an event only after its delivery, so any recorded one is safe to resume from.
 */
import type { LogFields } from '../../../lib/contract/log-line.ts';
import { sleep } from '../../engine/timers.ts';
import { historyOf } from '../../consistency/token-check.ts';
import { ChangeDetector } from '../../jobs/change-detector.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import type { CursorEvent, EventCursor } from '../../state/webhooks/types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { Services } from '../../services/context.ts';
import { systemCall } from '../../services/routing/group-client.ts';
import { timeOf } from '../../services/rows.ts';
import { deliver } from './message.ts';
import { afterAttempt, DAY_MS, failureAt, type Progress, progressOf, stateOf, type StoredWebhook, withDelivery } from './model.ts';
import { jsonBatch, type Batch, type PendingMessage, pendingMessages, slackBatch, wholeCommands } from './batches.ts';
import { SLACK_PAUSE_MS } from './slack.ts';
import { pauseAfterFailures } from './webhooks.ts';

/** Shortest time between two records of the progress: after a delivery, and if events were only skipped. */
const RECORD_MS = { delivered: 5_000, skipped: 60_000 } as const;

export interface SenderOptions {
  readonly services: Services;
  /** Base URL of the console. */
  readonly origin: string;
  readonly warn: (fields: LogFields, event: string) => void;
}

export interface WebhookRevision {
  readonly name: string;
  readonly revision: number;
  readonly hook: StoredWebhook;
}

export class Sender {
  readonly #options: SenderOptions;
  readonly #stopController = new AbortController();
  readonly #groupClient: GroupClient;
  readonly #changeDetector: ChangeDetector;
  #webhook: WebhookRevision;
  #progress: Progress;
  #unrecordedProgress: keyof typeof RECORD_MS | null = null;
  #recordedMs = Number.NEGATIVE_INFINITY;
  readonly #runningGroups = new Set<string>();
  /** Settles when the receiver is free for another request. */
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(options: SenderOptions, current: WebhookRevision) {
    const { engine, groupClient } = options.services;
    this.#options = options;
    this.#webhook = current;
    this.#groupClient = groupClient(this.#stopController.signal);
    this.#changeDetector = new ChangeDetector(options.services, 'appliedIndex');
    this.#progress = progressOf(current.hook, engine.read(CLUSTER_GROUP, { type: 'webhookProgress', name: current.name }).data);
  }

  stop(): void {
    this.#stopController.abort();
  }

  /** Records the progress if that is due, and delivers what is waiting in each group unless an earlier call still does. */
  async step(current: WebhookRevision): Promise<void> {
    // A record for the previous revision may have come too late.
    if (current.revision !== this.#webhook.revision) this.#unrecordedProgress = 'delivered';
    this.#webhook = current;
    const { groups } = this.#options.services.map.registry;
    await Promise.all([this.#record(), ...groups.map(async ({ id, state }) => this.#run(id, state === 'retired'))]);
  }

  async #record(): Promise<void> {
    const now = this.#groupClient.monotonicMs();
    if (this.#unrecordedProgress === null || now - this.#recordedMs < RECORD_MS[this.#unrecordedProgress]) return;
    this.#unrecordedProgress = null;
    this.#recordedMs = now;
    const { name, revision } = this.#webhook;
    const { kind } = await this.#groupClient.propose(CLUSTER_GROUP, {
      type: 'record-webhook',
      name,
      revision,
      progress: JSON.stringify(this.#progress),
    });
    if (kind !== 'applied') this.#unrecordedProgress = 'delivered';
  }

  #maySend(): boolean {
    const { engine, sources } = this.#options.services;
    const { hook, revision } = this.#webhook;
    const retryAtMs = failureAt(this.#progress, revision)?.retryAtMs ?? 0;
    return this.#groupClient.leads() && stateOf(hook, historyOf(engine, CLUSTER_GROUP)) === 'active' && sources.wallMs() >= retryAtMs;
  }

  async #run(group: string, isRetired: boolean): Promise<void> {
    if (this.#runningGroups.has(group)) return;
    this.#runningGroups.add(group);
    try {
      for (let hasMore = true; hasMore && this.#maySend();) hasMore = await this.#deliverPage(group, isRetired);
    } finally {
      this.#runningGroups.delete(group);
    }
  }

  /** Sends after the requests of other groups, unless the webhook has been changed by then. @returns whether it was delivered */
  async #inTurn(revision: number, send: () => Promise<boolean>): Promise<boolean> {
    const turn = this.#lastTurn.then(async () => this.#webhook.revision === revision && send());
    this.#lastTurn = turn.catch(() => undefined);
    return turn;
  }

  /** Delivers one page of a group's events. @returns whether the next page can follow at once */
  async #deliverPage(group: string, isRetired: boolean): Promise<boolean> {
    const version = isRetired ? 'retired' : this.#changeDetector.versionOf(group);
    if (!this.#changeDetector.hasChanged(group, version)) return false;
    const query = { type: 'eventsAfter', after: this.#cursor(group) ?? 'start', of: isRetired ? group : null } as const;
    const page = (await this.#groupClient.read(isRetired ? CLUSTER_GROUP : group, query, 0))?.data;
    if (page === undefined) return false;
    if (page.expired) this.#recordExpiry(group);
    const completeEvents = page.more ? wholeCommands(page.rows) : page.rows;
    const blockedAt = completeEvents.findIndex((event) => this.#waitsForMove(event));
    const events = blockedAt === -1 ? completeEvents : completeEvents.slice(0, blockedAt);
    const { hook, revision } = this.#webhook;
    const pending = pendingMessages(hook, group, events, this.#options.origin);
    const [first, ...rest] = pending;
    if (hook.format === 'slack' && first !== undefined) return this.#postToSlack(group, first, rest);
    for (const one of pending) if (!(await this.#inTurn(revision, async () => this.#deliver(group, jsonBatch(one))))) return false;
    const last = events.at(-1);
    if (last !== undefined) {
      this.#advance(group, last.cursor);
      this.#unrecordedProgress ??= 'skipped';
    }
    if (blockedAt !== -1 || page.more) return blockedAt === -1;
    this.#advance(group, page.next);
    this.#changeDetector.markHandled(group, version);
    return false;
  }

  /** Sends one message to Slack, and waits until it accepts another. @returns whether it was delivered */
  async #postToSlack(group: string, first: PendingMessage, rest: readonly PendingMessage[]): Promise<boolean> {
    const { revision } = this.#webhook;
    const batch = await slackBatch(this.#options.services, first, rest, this.#stopController.signal);
    return this.#inTurn(revision, async () => {
      if (!(await this.#deliver(group, batch))) return false;
      await sleep(this.#options.services.sources, SLACK_PAUSE_MS, this.#stopController.signal);
      return !this.#stopController.signal.aborted;
    });
  }

  #cursor(group: string): EventCursor | undefined {
    return Object.hasOwn(this.#progress.cursors, group) ? this.#progress.cursors[group] : undefined;
  }

  #advance(group: string, cursor: EventCursor): void {
    this.#progress = { ...this.#progress, cursors: { ...this.#progress.cursors, [group]: cursor } };
  }

  /** Where a group took over namespaces, their events in the previous group have to be delivered first. */
  #waitsForMove({ action, message: id }: CursorEvent): boolean {
    if (action !== 'range.taken') return false;
    const { map } = this.#options.services;
    map.refresh();
    const finishedMove = map.registry.ledger.find(({ move }) => move === id);
    if (finishedMove === undefined) return map.registry.moves.some((move) => move.id === id && move.phase === 'announced');
    return (this.#cursor(finishedMove.from)?.index ?? 0) < finishedMove.fromFinalIndex;
  }

  #recordExpiry(group: string): void {
    const { services, warn } = this.#options;
    const id = `expired_${group}_${this.#cursor(group)?.index ?? 0}`;
    if (this.#progress.deliveries.some((delivery) => delivery.id === id)) return;
    warn({ webhook: this.#webhook.name, group }, 'webhook-events-expired');
    const error = 'events expired from the audit log before they could be delivered';
    this.#progress = withDelivery(this.#progress, {
      id,
      type: 'expired',
      time: timeOf(services.sources.wallMs()),
      ok: false,
      status: null,
      error,
    });
    this.#unrecordedProgress = 'delivered';
  }

  async #deliver(group: string, batch: Batch): Promise<boolean> {
    if (!this.#maySend()) return false;
    const { services, warn } = this.#options;
    const { name, hook, revision } = this.#webhook;
    const { signal } = this.#stopController;
    const attempt = await deliver(services, hook, batch, signal);
    const { status, error } = attempt.delivery;
    if (signal.aborted) return false;
    const wallMs = services.sources.wallMs();
    const { namespace, key } = batch.first.data;
    const span = { group, after: this.#cursor(group) ?? 'start', last: batch.cursor } as const;
    const delivery = { ...attempt.delivery, namespace: namespace ?? undefined, key: key ?? undefined, span };
    this.#progress = afterAttempt(this.#progress, { ...attempt, delivery }, revision, wallMs);
    this.#unrecordedProgress = 'delivered';
    const { failure } = this.#progress;
    if (failure === null) {
      this.#advance(group, batch.cursor);
      return true;
    }
    warn({ webhook: name, status, error }, 'webhook-failed');
    const isGone = status === 410;
    if (isGone || wallMs - failure.sinceMs >= DAY_MS) {
      const write = {
        idempotencyKey: null,
        resource: 'pause-webhook',
        bodyHash: '',
        forward: 'always',
        clock: null,
        confirmed: null,
      } as const;
      await pauseAfterFailures(services, { ...systemCall(signal), write }, { name, expected: revision }, isGone);
      warn({ webhook: name }, 'webhook-paused');
    }
    return false;
  }
}
