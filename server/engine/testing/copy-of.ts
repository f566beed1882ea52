import type { RelayRequest, RelayResponse } from '../types.ts';

/** Copies a relayed message. `structuredClone` would copy the whole pool of which a small body is a part. */
export function copyOf<T extends RelayRequest | RelayResponse>(message: T): T {
  return { ...message, headers: { ...message.headers }, body: message.body && new Uint8Array(message.body) };
}
