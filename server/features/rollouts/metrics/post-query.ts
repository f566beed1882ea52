/** Sends an instant query to Prometheus. The token and the CA are read each time, because they rotate. */
import { readFile } from 'node:fs/promises';
import { FetchError, causeOf } from '../../../libraries/outbound/failure.ts';
import type { PrometheusSettings } from '../../../services/settings.ts';

/** `body`: the parsed JSON, or else the text. */
type Answer = { readonly status: number; readonly body: unknown };
type Outcome = Answer | { readonly error: string };

/** Servers that have refused `nocache`. */
const strictServers = new WeakSet<PrometheusSettings>();

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** A server or a proxy may quote the credentials in its refusal. */
function withoutSecrets(body: unknown, secrets: readonly string[]): unknown {
  if (typeof body === 'string') return secrets.reduce((text, secret) => (secret === '' ? text : text.replaceAll(secret, '***')), body);
  if (typeof body !== 'object' || body === null) return body;
  return Object.fromEntries(Object.entries(body).map(([key, value]) => [key, withoutSecrets(value, secrets)]));
}

async function post(server: PrometheusSettings, parameters: Readonly<Record<string, string>>, signal: AbortSignal): Promise<Answer> {
  const { url, user, tokenFile, caFile, tenant } = server;
  const { fetchWithCa } = await import('../../../libraries/outbound/fetch.ts');
  const token = tokenFile === null ? '' : (await readFile(tokenFile, 'utf8')).trim();
  const credentials = user === undefined ? token : Buffer.from(`${user}:${token}`).toString('base64');
  const headers = {
    ...(tokenFile === null ? {} : { authorization: `${user === undefined ? 'Bearer' : 'Basic'} ${credentials}` }),
    ...(tenant === null ? {} : { 'x-scope-orgid': tenant }),
  };
  const request = { method: 'POST', headers, body: new URLSearchParams(parameters), signal };
  const response = await fetchWithCa(`${url}/api/v1/query`, request, caFile);
  const body = parse(await response.text());
  return { status: response.status, body: response.status === 200 ? body : withoutSecrets(body, [credentials, token]) };
}

/** Never rejects. */
export async function postQuery(server: PrometheusSettings, query: string, timeoutMs: number, atMs?: number): Promise<Outcome> {
  const standard = { query, ...(atMs === undefined ? {} : { time: String(atMs / 1000) }) };
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    if (strictServers.has(server)) return await post(server, standard, signal);
    // Without `nocache`, VictoriaMetrics evaluates the query for 30 s ago. Prometheus ignores the parameter, and Google refuses it.
    const first = await post(server, { ...standard, nocache: '1' }, signal);
    if (first.status !== 400) return first;
    const second = await post(server, standard, signal);
    // A passing fault must not switch the parameter off for good.
    if (second.status === 200 && JSON.stringify(first.body).includes('nocache')) strictServers.add(server);
    return second;
  } catch (error) {
    return { error: error instanceof FetchError ? error.message : causeOf(error) };
  }
}
