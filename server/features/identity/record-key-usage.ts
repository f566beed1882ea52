/** Records in the state when API keys were last used: every few minutes, in the background. */
import type { KeyUsage } from '../../auth/key-usage.ts';
import type { Engine } from '../../engine/types.ts';

const TIMEOUT_MS = 5_000;

export async function recordKeyUsage(engine: Engine, uses: KeyUsage): Promise<void> {
  const due = uses.takeDue();
  if (due.length === 0) return;
  await engine.propose(
    'default',
    {
      actor: { keyId: '', name: 'confman' },
      requestId: '',
      idempotency: null,
      body: { type: 'touch-keys', uses: due },
    },
    { timeoutMs: TIMEOUT_MS, forward: 'always', frees: false, after: null },
  );
}
