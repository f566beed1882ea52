/** HTTP requests to servers that the operator names: identity providers, token issuers and Prometheus. */
import { readFileSync } from 'node:fs';
import { EnvHttpProxyAgent, type RequestInit, fetch } from 'undici';
import { secureContextFor } from '../../lib/client/node/certificate-authorities.ts';

const RESPONSE_BYTES_MAX = 1024 * 1024;

/**
 * Fetches a URL, through `HTTPS_PROXY` unless `NO_PROXY` exempts it. Plain HTTP never uses a proxy.
 *
 * @param caFile the only certificate authorities to trust for the target; null for those of the system
 */
export async function fetchWithCa(url: string, init: RequestInit, caFile: string | null): Promise<Response> {
  const tls = { secureContext: secureContextFor(caFile === null ? undefined : readFileSync(caFile, 'utf8')) };
  const dispatcher = new EnvHttpProxyAgent({ httpProxy: '', connect: tls, requestTls: tls, maxResponseSize: RESPONSE_BYTES_MAX });
  try {
    const response = await fetch(url, { ...init, dispatcher });
    const body = await response.text();
    return new Response(body === '' ? null : body, { status: response.status, headers: [...response.headers] });
  } finally {
    await dispatcher.destroy();
  }
}
