import { expect, test, vi } from 'vitest';
import { encodeCommand } from '../state/codec.ts';
import { ANN, Harness, put, write } from '../state/testing/harness.ts';
import type { CommandBody } from '../state/types.ts';
import { admitProposals } from './admission.ts';

const WRITE = write('shop', [put('k', 'plaintext')]);

function encrypted(): Harness {
  const h = new Harness();
  h.log.level = 5;
  h.run({ type: 'seed', keyId: 'k', name: 'admin', secretHash: 'ab', encryptionKeyId: '0123456789abcdef' });
  return h;
}

function proposal(body: CommandBody, epoch: number, level = 5) {
  const bytes = encodeCommand({ level, actor: ANN, requestId: '', idempotency: null, epoch, body });
  return { bytes, deadlineMs: 0, forward: 'never', frees: false, forwarded: true, settle: vi.fn<() => void>() } as const;
}

test('a write that was prepared before the activation of a key stays out of the log', () => {
  const early = [proposal(WRITE, 0), proposal(WRITE, 0, 1)];
  const others = [proposal(WRITE, 1), proposal({ type: 'touch-keys', uses: [] }, 0)];
  expect(admitProposals([...early, ...others], encrypted().machine, false)).toEqual(others);
  for (const { settle } of early) expect(settle).toHaveBeenCalledExactlyOnceWith({ kind: 'key-changed', epoch: 1 });
});

test('if such a write is appended all the same, it is refused and makes a scrub due', () => {
  const h = encrypted();
  expect(h.machine.encryption().scrubIndex).toBe(0);
  expect([h.outcome(WRITE), h.machine.encryption().scrubIndex]).toEqual(['rules-changed', 2]);
});
