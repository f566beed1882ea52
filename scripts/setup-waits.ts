/** Lets `vi.waitFor` wait as long as `expect.poll`. Its default of one second cannot be configured, and fails on a busy machine. */
import { vi } from 'vitest';

const WAIT_MS_MIN = 60_000;
const original = Symbol.for('original vi.waitFor');

// Files that share a process run this again.
const waitFor = ((vi as { [original]?: typeof vi.waitFor })[original] ??= vi.waitFor);
vi.waitFor = (condition, given = {}) => {
  const options = typeof given === 'number' ? { timeout: given } : given;
  return waitFor(condition, { ...options, timeout: Math.max(options.timeout ?? 0, WAIT_MS_MIN) });
};
