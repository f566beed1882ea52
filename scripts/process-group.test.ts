import { expect, onTestFinished, test, vi } from 'vitest';
import { signalGroup } from './process-group.mjs';

function failSignals(code: string): void {
  const kill = vi.spyOn(process, 'kill').mockImplementation(() => {
    throw Object.assign(new Error(code), { code });
  });
  onTestFinished(() => kill.mockRestore());
}

test.each(['ESRCH', 'EPERM'])('a group has ended if a signal fails with %s', (code) => {
  failSignals(code);
  expect(signalGroup(process.pid, 0)).toBe(false);
});

test('other errors of a signal are thrown', () => {
  failSignals('EINVAL');
  expect(() => signalGroup(process.pid, 0)).toThrow('EINVAL');
});
