import { startDeadline } from './deadline.ts';
import { pause } from '../environment.ts';
import { ConfmanError, isConfmanError } from '../errors.ts';
import { type Attempt, attemptOnce, type HttpDependencies, openStream, type OpenStream } from './http.ts';

/**
 * Opens a file that a node may need minutes to prepare. Meanwhile its liveness check is polled, to tell a busy node from a frozen one.
 *
 * @param probeMs time limit of each check
 */
export async function openDownload(
  dependencies: HttpDependencies,
  attempt: Attempt,
  probeMs: number,
): Promise<OpenStream & { readonly endpoint: string }> {
  const { environment } = dependencies;
  const { endpoint } = attempt;
  const [frozen, opened] = [new AbortController(), new AbortController()];
  const probeDeadline = startDeadline(environment, Number.POSITIVE_INFINITY, opened.signal);
  const request = { method: 'GET', path: '/health', headers: {}, body: null };
  const probe = { ...attempt, ...request, timeoutMs: probeMs, deadline: probeDeadline, listener: undefined };
  const pollLiveness = async (): Promise<void> => {
    while (!frozen.signal.aborted) {
      await pause(environment, probeMs / 2, opened.signal);
      // Only silence counts: a proxy may refuse this path, and a broken connection ends the download by itself.
      await attemptOnce(dependencies, probe, 'status').catch((error: unknown) => isConfmanError(error, 'deadline') && frozen.abort());
    }
  };
  // The pause rejects once the file is open.
  pollLiveness().catch(() => undefined);
  try {
    const deadline = { ...attempt.deadline, signal: AbortSignal.any([attempt.deadline.signal, frozen.signal]) };
    return { ...(await openStream(dependencies, { ...attempt, deadline })), endpoint };
  } catch (cause) {
    if (!frozen.signal.aborted) throw cause;
    throw new ConfmanError('unreachable', `the node did not respond to a health check within ${probeMs} ms`, {
      retryable: true,
      endpoint,
      cause,
    });
  } finally {
    opened.abort();
    probeDeadline.close();
  }
}
