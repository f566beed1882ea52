/** The data that all parts of a run write and read: ASCII values of 1 KB. */
import type { ConfmanCluster, ConfmanNode } from './subjects/confman.ts';
import { type RequestPlan, paddedNumber } from './load/plan.ts';

const VALUE_BYTES = 1_024;
export const NAMESPACE = 'bench';
/** Number of keys over which reads are spread. */
export const KEYS = 1_000;
const SEED_CONNECTIONS = 16;

/** Value of letters and digits without a pattern, so that it does not compress well. */
export const VALUE = Array.from({ length: VALUE_BYTES }, (_, at) => ((at * 7_919 + 13 * at * at) % 36).toString(36)).join('');

export const ENTRY_PATH = `/api/v1/namespaces/${NAMESPACE}/config`;

/** @param prefix start of the keys, which must be different for each writer */
export function putPlan(cluster: ConfmanCluster, prefix: string, count: number): RequestPlan {
  const headers = { ...cluster.headers, 'Content-Type': 'application/json' };
  return { method: 'PUT', path: `${ENTRY_PATH}/${prefix}{n}`, headers, body: JSON.stringify({ value: VALUE }), first: 0, count };
}

/** @param token version that the reads demand; null if they demand none */
export function getPlan(cluster: ConfmanCluster, token: string | null): RequestPlan {
  const headers = token === null ? cluster.headers : { ...cluster.headers, 'X-Confman-Min-Version': token };
  return { method: 'GET', path: `${ENTRY_PATH}/r{n}`, headers, first: 0, count: KEYS };
}

/** Writes the entries that are read later. @returns a token that covers all of them, and the response to a read of one of them */
export async function seed(cluster: ConfmanCluster, leader: ConfmanNode): Promise<{ readonly token: string; readonly body: string }> {
  // `fetch` is used because this serves both entry points, and Next.js responds in chunks, which `Connection` cannot read.
  const send = async ({ method, path, headers, body }: RequestPlan, n: number): Promise<Response> =>
    fetch(`http://127.0.0.1:${leader.port}${path.replace('{n}', paddedNumber(n))}`, { method, headers, body: body ?? null });
  const writes = putPlan(cluster, 'r', KEYS);
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < KEYS) {
      next += 1;
      const response = await send(writes, next - 1);
      const text = await response.text();
      if (!response.ok) throw new Error(`a write was answered with ${response.status}: ${text}`);
    }
  };
  await Promise.all(Array.from({ length: SEED_CONNECTIONS }, writer));
  const response = await send(getPlan(cluster, null), 1);
  const body = await response.text();
  const token = response.headers.get('x-confman-token');
  if (!response.ok || token === null) throw new Error(`a read was answered with ${response.status}: ${body}`);
  return { token, body };
}
