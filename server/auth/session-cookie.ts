/**
 * Session cookies of the console: sealed, and without any state on the nodes. A cookie holds the id of the API key or person that signed
 * in, and the time at which the session ends. The key is looked up again with every request, so revoking it ends the session.
 *
 * A person's cookie also holds "i", the log index of the sign-in. A node that has not applied the sign-in yet can therefore tell a new
 * session from one that is over.
 *
 * "l" is the lineage of the cluster. A restore may bring back a key or user that was removed, so it ends all sessions.
 *
 *     base64url( nonce 12 | AES-256-GCM( {"k": id of key or person, "e": ends at, ms} ) | tag 16 ), the cookie's name authenticated with it
 */
import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { Engine } from '../engine/types.ts';

export interface SessionClaims {
  readonly keyId: string;
  readonly expiresAtMs: number;
  /** Log index of the sign-in, in sessions of people only. */
  readonly signedInIndex?: number | undefined;
}

type Lineages = readonly { readonly id: string }[];

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const COOKIE_CHARS_MAX = 4_000;

/** Name of the session cookie. It contains the cluster id, so that two clusters on one host have different cookies. */
export function sessionCookieName(clusterId: string): string {
  return `confman_session_${clusterId}`;
}

/** The lineages of the cluster, oldest first. Sessions belong to the last one. */
export function sessionLineages(engine: Pick<Engine, 'identity'>): Lineages {
  return engine.identity(DEFAULT_GROUP)?.lineages ?? [];
}

export class SessionSealer {
  readonly #key: Buffer;
  readonly #openingKeys: readonly Buffer[];
  readonly #randomBytes: (count: number) => Uint8Array;
  readonly #lineages: () => Lineages;

  /**
   * @param secret the cluster's secret, so that every node can open what another one has sealed
   * @param otherSecrets further secrets whose cookies are valid, while the secret is rotated
   */
  constructor(secret: string, randomBytes: (count: number) => Uint8Array, lineages: () => Lineages, otherSecrets: readonly string[] = []) {
    this.#lineages = lineages;
    this.#key = cookieKey(secret);
    this.#openingKeys = [this.#key, ...otherSecrets.map(cookieKey)];
    this.#randomBytes = randomBytes;
  }

  seal(cookieName: string, { keyId, expiresAtMs, signedInIndex }: SessionClaims): string {
    return this.sealText(cookieName, JSON.stringify({ k: keyId, e: expiresAtMs, i: signedInIndex, l: this.#lineages().at(-1)?.id }));
  }

  /** Seals a text for the cookie of this name. */
  sealText(cookieName: string, text: string): string {
    const nonce = this.#randomBytes(NONCE_BYTES);
    const cipher = createCipheriv('aes-256-gcm', this.#key, nonce);
    cipher.setAAD(Buffer.from(cookieName));
    const sealed = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()]);
    return Buffer.concat([nonce, sealed, cipher.getAuthTag()]).toString('base64url');
  }

  /**
   * Opens a session cookie; null if it was not sealed for this name with this cluster's secret, or in another lineage. The caller
   * checks whether the session has ended.
   */
  open(cookieName: string, value: string): SessionClaims | null {
    const text = this.openText(cookieName, value);
    if (text === null) return null;
    const {
      k: keyId,
      e: expiresAtMs,
      i: signedInIndex,
      l: cookieLineage,
    } = JSON.parse(text) as { readonly k: string; readonly e: number; readonly i?: number; readonly l?: string };
    const lineages = this.#lineages();
    // A stored cookie that names no lineage may be from before any restore.
    if ((cookieLineage ?? lineages[0]?.id) !== lineages.at(-1)?.id) return null;
    return { keyId, expiresAtMs, ...(signedInIndex === undefined ? {} : { signedInIndex }) };
  }

  openText(cookieName: string, value: string): string | null {
    if (value.length > COOKIE_CHARS_MAX) return null;
    const bytes = Buffer.from(value, 'base64url');
    if (bytes.length <= NONCE_BYTES + TAG_BYTES) return null;
    for (const key of this.#openingKeys) {
      try {
        const decipher = createDecipheriv('aes-256-gcm', key, bytes.subarray(0, NONCE_BYTES));
        decipher.setAAD(Buffer.from(cookieName));
        decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
        return Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]).toString('utf8');
      } catch {
        // The cookie was not sealed with this key.
      }
    }
    return null;
  }
}

function cookieKey(secret: string): Buffer {
  return Buffer.from(hkdfSync('sha256', secret, 'confman', 'session cookie v1', 32));
}

/** Value of one cookie in a `Cookie` header; null if it is missing. */
export function cookieValue(header: string | undefined, name: string): string | null {
  if (header === undefined) return null;
  for (const pair of header.split(';')) {
    const equals = pair.indexOf('=');
    if (equals !== -1 && pair.slice(0, equals).trim() === name) return pair.slice(equals + 1).trim();
  }
  return null;
}

/** Makes the value of a `Set-Cookie` header. With `maxAgeSeconds` 0 the browser deletes the cookie. */
export function setCookie(name: string, value: string, maxAgeSeconds: number, secure: boolean, path = '/'): string {
  return `${name}=${value}; Path=${path}; Max-Age=${maxAgeSeconds}; HttpOnly; SameSite=Lax${secure ? '; Secure' : ''}`;
}
