/** HTTP requests to servers that the operator names: identity providers, token issuers and Prometheus. */
import { readFileSync } from 'node:fs';
import { type RequestInit, fetch } from 'undici';
import { withDispatcher } from './dispatcher.ts';
import { FetchError, causeOf, failureText } from './failure.ts';
import { proxyFor } from './proxy.ts';

/**
 * Fetches a URL, through `HTTPS_PROXY` unless `NO_PROXY` exempts it. It follows no redirect.
 *
 * @param caFile the only certificate authorities to trust for the target; null for those of the system
 * @throws FetchError
 */
export async function fetchWithCa(url: string, init: Omit<RequestInit, 'redirect'>, caFile: string | null): Promise<Response> {
  const target = new URL(url);
  let proxy: URL | null = null;
  try {
    proxy = proxyFor(target);
    const ca = caFile === null ? undefined : readFileSync(caFile, 'utf8');
    return await withDispatcher({ proxy, ca }, async (dispatcher) => {
      const response = await fetch(url, { ...init, redirect: 'manual', dispatcher });
      const body = await response.text();
      return new Response(body === '' ? null : body, { status: response.status, headers: [...response.headers] });
    });
  } catch (error) {
    // The error is not kept as a cause, because logs would print its message.
    throw new FetchError(failureText(target, proxy, causeOf(error)));
  }
}
