import { expect, test, vi } from 'vitest';
import { FatalError, IN_PROCESS, until } from './until.ts';

test('retries after an ordinary error', async () => {
  const check = vi.fn<() => Promise<string>>().mockRejectedValueOnce(new Error('refused')).mockResolvedValue('up');
  expect(await until('it is up', check, IN_PROCESS)).toBe('up');
});

test.each([
  ['a fatal error', async () => Promise.reject(new FatalError('exited'))],
  ['a failed assertion', async () => expect.unreachable('exited')],
])('does not retry after %s', async (_, fail) => {
  const check = vi.fn<() => Promise<string>>().mockImplementationOnce(fail).mockResolvedValue('up');
  await expect(until('it is up', check, IN_PROCESS)).rejects.toThrow('exited');
});
