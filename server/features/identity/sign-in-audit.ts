/**
 * Writes sign-ins to the audit that change nothing else in the state. Each is written once, however often the proposal has to be repeated.
 */
import type { SignInBuffer, SignInsCommand } from '../../auth/sign-in-buffer.ts';
import type { Engine } from '../../engine/types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { Sources } from '../../services/settings.ts';

const TIMEOUT_MS = 5_000;

export class SignInAudit {
  readonly #engine: Pick<Engine, 'propose'>;
  readonly #buffer: SignInBuffer;
  readonly #randomBytes: Sources['randomBytes'];
  /**
   * Sign-ins that were proposed and may not be in the log yet. A repeated proposal has the same idempotency scope, so it is applied once.
   */
  #pending: { readonly scope: string; readonly body: SignInsCommand } | null = null;

  constructor(engine: Pick<Engine, 'propose'>, buffer: SignInBuffer, randomBytes: Sources['randomBytes']) {
    this.#engine = engine;
    this.#buffer = buffer;
    this.#randomBytes = randomBytes;
  }

  async flush(): Promise<void> {
    if (this.#pending === null) {
      const body = this.#buffer.takeDue();
      if (body === null) return;
      this.#pending = { scope: Buffer.from(this.#randomBytes(32)).toString('hex'), body };
    }
    const { scope, body } = this.#pending;
    const outcome = await this.#engine.propose(
      CLUSTER_GROUP,
      { actor: { keyId: '', name: 'confman' }, requestId: '', idempotency: { scope, request: '' }, body },
      { timeoutMs: TIMEOUT_MS, forward: 'always', frees: false, after: null },
    );
    if (outcome.kind === 'applied') this.#pending = null;
  }
}
