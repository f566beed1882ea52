import type {
  PutWebhookRequest,
  Webhook,
  WebhookChange,
  WebhookDelivery,
  WebhookList,
  WebhookPayload,
} from '../../contract/schemas/webhooks.ts';
import type { Answer, ConditionalWriteOptions, ReadOptions, WriteOptions } from '../types.ts';
import { Resource } from './resource.ts';

const WEBHOOKS = '/api/v1/webhooks';
/** Extends the time limit of an attempt beyond the 20 s that a node waits for a receiver. */
const TEST_WAIT_MS = 15_000;
const pathOf = (name: string): string => `${WEBHOOKS}/${encodeURIComponent(name)}`;

/** Methods of `/webhooks`, for cluster administrators. */
export class Webhooks extends Resource {
  async list(options: ReadOptions = {}): Promise<Answer<WebhookList>> {
    return this.read(WEBHOOKS, { options, expects: 'items' });
  }

  async get(name: string, options: ReadOptions = {}): Promise<Answer<Webhook>> {
    return this.read(pathOf(name), { options, expects: 'revision' });
  }

  /** @param id that of one of the webhook's recent deliveries */
  async payload(name: string, id: string, options: ReadOptions = {}): Promise<Answer<WebhookPayload>> {
    const path = `${pathOf(name)}/deliveries/${encodeURIComponent(id)}`;
    return this.read(path, { options, expects: 'body' });
  }

  /** Creates a webhook, or changes the given fields. `ifMatch` names its revision. */
  async put(name: string, body: PutWebhookRequest, options: ConditionalWriteOptions = {}): Promise<Answer<WebhookChange>> {
    return this.write('PUT', pathOf(name), { body, options, expects: 'revision', repeatable: 'key' });
  }

  async delete(name: string, options: ConditionalWriteOptions = {}): Promise<Answer<WebhookChange>> {
    return this.write('DELETE', pathOf(name), { options, expects: 'revision', repeatable: 'key' });
  }

  /** Creates a new signing secret. The old one signs too for a day. */
  async rotate(name: string, options: WriteOptions = {}): Promise<Answer<WebhookChange>> {
    return this.write('POST', `${pathOf(name)}/rotate`, { options, expects: 'revision', repeatable: 'key' });
  }

  async test(name: string, options: WriteOptions = {}): Promise<Answer<WebhookDelivery>> {
    const longWaitOptions = { ...options, maxWaitMs: options.maxWaitMs ?? TEST_WAIT_MS };
    return this.write('POST', `${pathOf(name)}/test`, { options: longWaitOptions, expects: 'time', repeatable: 'never' });
  }
}
