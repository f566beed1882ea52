/** Sends an instant query to Prometheus. The token and the CA are read each time, because they rotate. */
import { readFile } from 'node:fs/promises';
import { FetchError, causeOf } from '../../../libraries/outbound/failure.ts';
import type { PrometheusSettings } from '../../../services/settings.ts';

type Outcome = { readonly status: number; readonly body: unknown } | { readonly error: string };

function authorizationOf(user: string | undefined, token: string): string {
  return user === undefined ? `Bearer ${token}` : `Basic ${Buffer.from(`${user}:${token}`).toString('base64')}`;
}

/** Never rejects. */
export async function postQuery(
  { url, user, tokenFile, caFile, tenant }: PrometheusSettings,
  query: string,
  timeoutMs: number,
  atMs?: number,
): Promise<Outcome> {
  try {
    const { fetchWithCa } = await import('../../../libraries/outbound/fetch.ts');
    const headers = {
      ...(tokenFile === null ? {} : { authorization: authorizationOf(user, (await readFile(tokenFile, 'utf8')).trim()) }),
      ...(tenant === null ? {} : { 'x-scope-orgid': tenant }),
    };
    // Without `nocache`, VictoriaMetrics evaluates the query for 30 s ago. Prometheus ignores the parameter.
    const body = new URLSearchParams({ query, nocache: '1', ...(atMs === undefined ? {} : { time: String(atMs / 1000) }) });
    const request = { method: 'POST', headers, body, signal: AbortSignal.timeout(timeoutMs) };
    const response = await fetchWithCa(`${url}/api/v1/query`, request, caFile);
    return { status: response.status, body: await response.json().catch(() => null) };
  } catch (error) {
    return { error: error instanceof FetchError ? error.message : causeOf(error) };
  }
}
