import { expect, onTestFinished, test, vi } from 'vitest';
import { EncryptionError } from '../../libraries/encryption/envelope.ts';
import { Keyring } from '../../libraries/encryption/keyring.ts';
import { put, reviewFixture } from '../change-requests/testing/review-fixture.ts';

const reviewed = reviewFixture({ runsJobs: true });

test.each([
  ['decryption-failed', 'open'],
  ['encryption-key-missing', 'published'],
] as const)('a request with %s blocks no other, and is %s once it can be read', async (code, state) => {
  const n = await reviewed();
  for (const [at, key] of ['good', 'bad'].entries()) {
    await n.propose('ann', [put(key, '1')]);
    expect(await n.act('ann', `${at + 1}/publish`, { whenApproved: true })).toBe('open');
  }
  const decrypt = vi.spyOn(Keyring.prototype, 'decrypt').mockImplementation(({ key }, stored) => {
    if (key === 'bad') throw new EncryptionError(code, 'unreadable');
    return stored.toString();
  });
  onTestFinished(() => decrypt.mockRestore());
  for (const number of [2, 1]) await n.approve('bob', number);
  await expect.poll(async () => n.entries()).toEqual(['good=1@1']);
  decrypt.mockRestore();
  await expect.poll(async () => n.show('ann', 2)).toMatchObject({ state, whenApproved: null });
});
