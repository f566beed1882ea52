/**
 * Proofs for a node that joins: it proves to another node's public port that it knows the cluster secret, and the response proves the same.
 * The response only lists the addresses of the peer ports. Everything that matters happens there, after the handshake of `server/peers`.
 * Somebody who replays a request gets the same list and changes nothing.
 */
import { createHmac, hkdfSync, timingSafeEqual } from 'node:crypto';

/** Derives the key of join proofs from the cluster secret. The key is used for nothing else. */
export function joinKey(secret: string): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', secret, '', 'confman join 1', 32));
}

/** Proof of the joining node: 64 hexadecimal digits. */
export function requestProof(key: Uint8Array, request: { readonly id: string; readonly nonce: string }): string {
  return proof(key, 'question', [request.id, request.nonce]);
}

/** Proof of the responding node. It covers the nonce, so an earlier response cannot be replayed. */
export function responseProof(
  key: Uint8Array,
  nonce: string,
  response: { readonly cluster: string; readonly peers: readonly { readonly id: string; readonly peer: string }[] },
): string {
  return proof(key, 'answer', [nonce, response.cluster, ...response.peers.flatMap(({ id, peer }) => [id, peer])]);
}

/**
 * Proof for creating an administrator's key with only the cluster secret. It covers the stored name and hash, so it is valid for this key
 * only.
 */
export function recoveryProof(key: Uint8Array, apiKey: { readonly name: string; readonly secretHash: string }): string {
  return proof(key, 'recovery', [apiKey.name, apiKey.secretHash]);
}

function proof(key: Uint8Array, label: string, parts: readonly string[]): string {
  return createHmac('sha256', key)
    .update(JSON.stringify([label, ...parts]))
    .digest('hex');
}

/** Compares two proofs in constant time. */
export function isSameProof(actual: string, expected: string): boolean {
  const [a, b] = [Buffer.from(actual), Buffer.from(expected)];
  return a.length === b.length && timingSafeEqual(a, b);
}
