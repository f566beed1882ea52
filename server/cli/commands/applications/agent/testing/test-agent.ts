/** The built agent in the test's process, on a free port. */
import { vi } from 'vitest';
import { runBuiltCli } from '../../../../testing/built-cli.ts';
import { captureIo } from '../../../../testing/test-io.ts';

export interface TestAgent {
  readonly url: string;
  readonly log: () => string;
  /** @returns the exit code */
  readonly stop: () => Promise<number>;
}

/** Resolves when the agent listens. @throws Error with its log if it ends instead */
export async function startAgent(cwd: string, env: Readonly<Record<string, string>>, words: readonly string[]): Promise<TestAgent> {
  const stopping = new AbortController();
  const { io, ended } = captureIo(cwd, { env: { XDG_STATE_HOME: cwd, ...env }, interrupted: stopping.signal });
  const log = (): string => ended(0).stderr;
  let hasEnded = false;
  const running = runBuiltCli(['agent', '--listen', '127.0.0.1:0', ...words], io).finally(() => (hasEnded = true));
  const found = (): string | undefined => /agent listening on (\S+)/.exec(log())?.[1];
  await vi.waitUntil(() => hasEnded || found(), { interval: 5, timeout: 60_000 });
  const url = found();
  if (url === undefined) throw new Error(log());
  const stop = async (): Promise<number> => {
    stopping.abort('SIGTERM');
    return running;
  };
  return { url, log, stop };
}
