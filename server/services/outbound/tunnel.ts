/** Sends a request through a forward proxy. */
import { isIP } from 'node:net';
import { unescape } from 'node:querystring';
import { withDispatcher } from '../../libraries/outbound/dispatcher.ts';
import { proxyStatusOf } from '../../libraries/outbound/failure.ts';
import { hostOf } from './rules.ts';
import type { OutboundRequest, OutboundResponse } from './types.ts';

async function sendTo(target: string, proxy: URL, request: OutboundRequest): Promise<OutboundResponse> {
  const { method, body = null, signal } = request;
  const url = new URL(request.url);
  const origin = `https://${isIP(target) === 6 ? `[${target}]` : target}:${url.port === '' ? 443 : url.port}`;
  const credentials = unescape(`${url.username}:${url.password}`);
  const authorization = credentials === ':' ? {} : { authorization: `Basic ${Buffer.from(credentials).toString('base64')}` };
  const headers = { ...request.headers, ...authorization, host: url.host };
  return withDispatcher({ proxy, host: hostOf(url), signal }, async (dispatcher) => {
    const response = await dispatcher.request({ origin, path: url.pathname + url.search, method, headers, body });
    response.body.on('error', () => undefined);
    return { status: response.statusCode, retryAfter: [response.headers['retry-after']].flat()[0] };
  });
}

/** Uses the first of the names or addresses to which the proxy opens a tunnel. The certificate must name the host of the URL. */
export async function sendThrough(proxy: URL, targets: readonly string[], request: OutboundRequest): Promise<OutboundResponse> {
  let refusal: unknown;
  for (const target of targets) {
    try {
      return await sendTo(target, proxy, request);
    } catch (error) {
      // After another error, the request may have arrived. A wrong password is not repeated, because that can lock its account.
      if ([null, 401, 407].includes(proxyStatusOf(error))) throw error;
      refusal = error;
    }
  }
  throw refusal;
}
