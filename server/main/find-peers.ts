/** Asks nodes of a cluster, at their public ports, for the addresses of the peer ports. A node that joins begins with this. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { FetchAnswer } from '../../lib/client/transport/fetch.ts';
import { systemAuthorities } from '../../lib/client/node/certificate-authorities.ts';
import { httpFetch } from '../../lib/client/node/http-fetch.ts';
import { linkedSignal } from '../../lib/kernel/on-abort.ts';
import { responseProof, isSameProof, joinKey, requestProof } from '../auth/join-proof.ts';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import type { InitialMember } from '../replica/cluster/formation.ts';
import type { FindPeers } from '../replica/cluster/joining.ts';

const REQUEST_TIMEOUT_MS = 5000;
const RESPONSE_BYTES_MAX = 64 * 1024;

/** @returns a function that asks one address after the other; if none names a peer, it rejects with all responses or errors */
export function findPeers(settings: Pick<NodeSettings, 'id' | 'join' | 'peerTls'>, secret: string): FindPeers {
  const key = joinKey(secret);
  return async (signal, addresses) => {
    // Only a node that joins needs the schemas, which take a while to load.
    const { JoinAnswer } = await import('../../lib/contract/schemas/cluster.ts');
    const errors: string[] = [];
    const found = new Map<string, InitialMember>();
    const { fetch, close } = httpFetch({ ca: authorities(settings) });
    try {
      for (const base of settings.join) {
        const nonce = randomBytes(32).toString('hex');
        const body = JSON.stringify({ id: settings.id, nonce, proof: requestProof(key, { id: settings.id, nonce }) });
        const limit = linkedSignal(signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS));
        try {
          const response = await fetch(`${base}/api/v1/cluster/join`, {
            method: 'POST',
            headers: { 'content-type': 'application/json', accept: 'application/json' },
            body,
            signal: limit.signal,
            redirect: 'manual',
            credentials: 'same-origin',
            cache: 'no-store',
          });
          const text = await readLimitedText(response);
          if (response.status !== 200) {
            errors.push(`${base} says: ${problemDetail(text) ?? `status ${response.status}`}`);
            continue;
          }
          const { cluster, peers, proof } = JoinAnswer.parse(JSON.parse(text));
          if (!isSameProof(proof, responseProof(key, nonce, { cluster, peers }))) {
            errors.push(`${base} answers, but does not know this cluster-secret`);
            continue;
          }
          for (const { id, peer } of peers) found.set(`${id}=${peer}`, { name: id, peer });
          if (addresses === 'first') break;
        } catch (error) {
          errors.push(`${base}: ${describeError(error)}`);
        } finally {
          limit.release();
        }
      }
    } finally {
      await close();
    }
    if (found.size > 0) return [...found.values()];
    throw new Error(`No way into the cluster: ${errors.join('; ')}.`);
  };
}

/** Reads a response of limited length, because the other side has not proved its identity yet. */
async function readLimitedText({ body }: FetchAnswer): Promise<string> {
  if (body === null) return '';
  const reader = body.getReader();
  const parts: Uint8Array[] = [];
  for (let bytes = 0; ;) {
    const { done, value } = await reader.read();
    if (done || value === undefined) break;
    bytes += value.byteLength;
    if (bytes > RESPONSE_BYTES_MAX) {
      await reader.cancel();
      throw new Error('the answer is far too long for a list of peers');
    }
    parts.push(value);
  }
  return Buffer.concat(parts).toString('utf8');
}

/** Returns the authorities that are trusted for public ports: those of the system, and the one of the nodes' own certificates. */
function authorities({ peerTls }: Pick<NodeSettings, 'peerTls'>): string | undefined {
  return peerTls === null ? undefined : [...systemAuthorities(), readFileSync(peerTls.caFile, 'utf8')].join('\n');
}

function problemDetail(text: string): string | null {
  try {
    const { detail } = JSON.parse(text) as { readonly detail?: unknown };
    return typeof detail === 'string' ? detail.slice(0, 300) : null;
  } catch {
    return null;
  }
}

function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.name === 'TimeoutError' ? 'no answer in time' : error.message || String((error as NodeJS.ErrnoException).code);
}
