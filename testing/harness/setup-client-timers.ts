/**
 * Cancels the timers of the clients that a test file has left open. Files share a process, so a client that renews a permit would otherwise
 * continue on the fake timers of a later file.
 */
import { afterAll } from 'vitest';
import { type Environment, systemEnvironment } from '../../lib/client/environment.ts';

const original: Environment = { ...systemEnvironment };
const pending = new Set<() => void>();

systemEnvironment.after = (ms, callback) => {
  const clear = original.after(ms, () => {
    pending.delete(cancel);
    callback();
  });
  const cancel = (): void => {
    pending.delete(cancel);
    clear();
  };
  pending.add(cancel);
  return cancel;
};

afterAll(() => {
  for (const cancel of pending) cancel();
  Object.assign(systemEnvironment, original);
});
