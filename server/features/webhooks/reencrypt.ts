/** Brings all revisions of all webhooks to the active key: after an activation, and after an upgrade or restore of an encrypted cluster. */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { decryptWebhook, encryptWebhook } from './encryption.ts';
import type { Engine } from '../../engine/types.ts';
import type { EncryptionState } from '../../state/types.ts';
import type { GroupClient } from '../../jobs/group-client.ts';

/** Whether some webhook is not encrypted with the active key. */
export function hasWebhooksToEncrypt(engine: Engine, keyId: string | null): boolean {
  return keyId !== null && engine.read(DEFAULT_GROUP, { type: 'webhooksToEncrypt', keyId }).data.length > 0;
}

export class WebhookRewriter {
  readonly #engine: Engine;
  readonly #groupClient: GroupClient;
  /** Epoch of the rules at which nothing was left. Each change of a webhook or of the key begins a new one. */
  #doneAtEpoch: number | null = null;

  constructor(engine: Engine, groupClient: GroupClient) {
    this.#engine = engine;
    this.#groupClient = groupClient;
  }

  /** Rewrites one page. @returns whether there was one */
  async step({ keyId, epoch }: EncryptionState): Promise<boolean> {
    const engine = this.#engine;
    if (keyId === null) return false;
    const rulesEpoch = engine.read(DEFAULT_GROUP, { type: 'guard' }).data;
    if (rulesEpoch === this.#doneAtEpoch) return false;
    if (engine.read(DEFAULT_GROUP, { type: 'encryption' }).data.epoch !== epoch) return true;
    const rows = engine.read(DEFAULT_GROUP, { type: 'webhooksToEncrypt', keyId }).data.map(({ name, revision, content }) => ({
      name,
      revision,
      content: encryptWebhook(engine.keyring, keyId, name, decryptWebhook(engine.keyring, name, content)),
    }));
    if (rows.length === 0) this.#doneAtEpoch = rulesEpoch;
    else await this.#groupClient.propose(DEFAULT_GROUP, { type: 'encrypt-webhooks', epoch, rows });
    return rows.length > 0;
  }
}
