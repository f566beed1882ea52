/** Keeps one sender per webhook while this node leads `default`. It never waits for a sender, so a slow receiver delays no other. */
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import { WEBHOOK_DOCUMENTS } from './model.ts';
import { type WebhookRevision, Sender, type SenderOptions } from './sender.ts';
import { tryDecodeWebhook } from './storage.ts';

export class WebhookJob {
  readonly #options: SenderOptions;
  readonly #groupClient: GroupClient;
  /** Senders by the id of their webhook. */
  readonly #senders = new Map<string, Sender>();
  #cached: { readonly commonIndex: number; readonly all: readonly WebhookRevision[] } | null = null;

  constructor(options: SenderOptions, stopSignal: AbortSignal) {
    this.#options = options;
    this.#groupClient = options.services.groupClient(stopSignal);
    stopSignal.addEventListener('abort', () => this.#keepOnly([]), { once: true });
  }

  leads(): boolean {
    return this.#groupClient.leads();
  }

  /** @returns whether there are webhooks, for which the groups have to be checked again soon */
  async step(): Promise<boolean> {
    const webhooks = this.leads() ? this.#webhooks() : [];
    this.#keepOnly(webhooks);
    for (const current of webhooks) {
      const sender = this.#senders.get(current.hook.id) ?? new Sender(this.#options, current);
      this.#senders.set(current.hook.id, sender);
      sender.step(current).catch((error: unknown) => this.#options.warn({ webhook: current.name, error: String(error) }, 'webhook-failed'));
    }
    return webhooks.length > 0;
  }

  #webhooks(): readonly WebhookRevision[] {
    const { engine, map } = this.#options.services;
    const { commonIndex } = engine.view(CLUSTER_GROUP);
    if (this.#cached?.commonIndex === commonIndex) return this.#cached.all;
    map.refresh();
    const webhooks = engine.read(CLUSTER_GROUP, WEBHOOK_DOCUMENTS).data.rows.flatMap((row) => {
      const hook = tryDecodeWebhook(engine, row);
      if (hook === null) this.#options.warn({ webhook: row.name, error: 'its stored data was altered' }, 'webhook-failed');
      return hook === null ? [] : [{ name: row.name, revision: row.revision, hook }];
    });
    this.#cached = { commonIndex, all: webhooks };
    return webhooks;
  }

  #keepOnly(webhooks: readonly WebhookRevision[]): void {
    for (const [id, sender] of this.#senders) {
      if (webhooks.some(({ hook }) => hook.id === id)) continue;
      sender.stop();
      this.#senders.delete(id);
    }
  }
}
