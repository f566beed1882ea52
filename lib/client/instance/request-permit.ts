/** One request about a restart permit. */
import { SERVICE_HEADER } from '../../contract/instances.ts';
import { PERMIT_POLL_MS } from '../../contract/restarts.ts';
import { INSTANCE_HEADER } from '../../contract/rollouts.ts';
import type { Permit, PermitRequest } from '../../contract/schemas/restarts.ts';
import type { Exchange } from '../transport/exchange.ts';

type Sender = Readonly<{ id: string; service: string | undefined }>;

/** Time for a renewal, and for final reports before the caller goes on. */
export const requestMs = 3000;
/** Time for the report of a shutdown, which only keeps a warning out of the coverage and ends an outage early. */
const stopMs = 500;
/** Time to request a permit, beyond the node's wait. A whole fleet asks at once, and early retries would add to that load. */
const acquireMs = 10_000;

/** @returns null if the request has failed */
export async function requestPermit(exchange: Exchange, sender: Sender, body: PermitRequest, signal: AbortSignal): Promise<Permit | null> {
  const { id, service } = sender;
  const headers = {
    [INSTANCE_HEADER]: id,
    ...(service === undefined ? {} : { [SERVICE_HEADER]: service }),
  };
  const lasting = body.status === 'waiting' || body.status === 'held';
  const timeoutMs = body.status === 'requested' ? acquireMs : body.status === 'stopped' ? stopMs : requestMs;
  const limits = lasting ? { maxWaitMs: PERMIT_POLL_MS, timeoutMs: PERMIT_POLL_MS + acquireMs } : { timeoutMs };
  const call = { kind: 'write', method: 'POST', path: '/api/v1/permits', expects: 'state', repeatable: 'always' } as const;
  try {
    return (await exchange.call<Permit>({ ...call, headers, body, lasting, options: { signal, retry: false, ...limits } })).data;
  } catch {
    return null;
  }
}
