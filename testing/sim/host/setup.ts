/** Setup of each test file that runs on the simulated host. From its first hook to its last, the host takes the place of the real system. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, inject, vi } from 'vitest';
import { startHost, stopHost } from './host.ts';
import { stopTimeFor, uncaught } from './kernel.ts';

const WAIT_MS_MAX = 150_000;

process.env['SIMULATED_HOST'] = '1';

const realTemp = tmpdir();
const folder = mkdtempSync(join(realTemp, 'confman-host-'));
// Ids and ports are the same in every run, so nothing may be left from another one, such as the CLI's saved tokens.
Object.assign(process.env, { TMPDIR: folder, HOME: folder, XDG_STATE_HOME: folder, TEST_PARALLEL_INDEX: '0', TEST_PORTS: '0' });

/** `vi.waitFor` on virtual time. */
async function waitFor<T>(check: () => T | Promise<T>): Promise<T> {
  const endMs = performance.now() + WAIT_MS_MAX;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
    await new Promise((resolve) => void setTimeout(resolve, 250));
  }
}

/** The client imports parts of itself lazily, which takes real time. Vitest has no public hook for imports. */
function stopTimeForImports(): void {
  type Runner = Record<'cachedModule' | 'cachedRequest', (...args: unknown[]) => Promise<unknown>>;
  const { moduleRunner } = Reflect.get(globalThis, '__vitest_mocker__') as { readonly moduleRunner: Runner };
  for (const name of ['cachedModule', 'cachedRequest'] as const) {
    // From the prototype, because an earlier file of this process may have done the same.
    const load = (Object.getPrototypeOf(moduleRunner) as Runner)[name].bind(moduleRunner);
    moduleRunner[name] = async (...args) => stopTimeFor(load(...args));
  }
}

function throwUncaught(): void {
  if (uncaught.length > 0) throw new AggregateError(uncaught.splice(0), 'the test has left exceptions uncaught');
}

beforeAll(async () => {
  // Its range depends on the variables above.
  (await import('../../harness/ports.ts')).forgetPorts();
  Object.assign(vi, { waitFor });
  Object.assign(expect, { poll: () => expect.unreachable('expect.poll waits in real time: use vi.waitFor') });
  stopTimeForImports();
  startHost(inject('productBundle'), Number(process.env['CONFMAN_HOST_SEED'] ?? 1));
});

afterEach(throwUncaught);

afterAll(() => {
  stopHost();
  process.env['TMPDIR'] = realTemp;
  rmSync(folder, { recursive: true, force: true });
  throwUncaught();
});
