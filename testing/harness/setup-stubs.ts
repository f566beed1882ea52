/** Vitest removes stubs before each test. Those of a file's last test would still be there while the next file of the process loads. */
import { afterAll, vi } from 'vitest';

afterAll(() => {
  vi.unstubAllEnvs();
  vi.unstubAllGlobals();
});
