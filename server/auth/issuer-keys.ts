/**
 * Fetches the public keys of an issuer. They are refreshed in the background while the old ones stay in use, so an issuer may be down for a
 * while.
 */
import { readFileSync } from 'node:fs';
import { type CryptoKey, type JSONWebKeySet, type JWK, type JWSHeaderParameters, createLocalJWKSet, errors } from 'jose';
import type { MonotonicMs } from '../clock/clock.ts';
import type { TrustedIssuer } from './trusted-issuers.ts';
import { isTrustworthyUrl } from './trustworthy-url.ts';

/** Age at which keys are fetched again in the background. */
const FRESH_MS = 10 * 60_000;
/** Age up to which keys are used if the issuer does not respond. */
const USABLE_MS = 24 * 3_600_000;
/** Minimum time between two fetches, so that tokens with unknown key ids cannot cause more. */
const FETCH_INTERVAL_MS = 30_000;
/** The same after a failed fetch. */
const RETRY_MS = 1_000;

const RESPONSE_MS_MAX = 10_000;

type Source = Pick<TrustedIssuer, 'issuer' | 'keys' | 'keysToken' | 'ca'>;

/** The keys of an issuer cannot be fetched at the moment. */
export class KeysUnavailable extends Error {}

export interface SigningKey {
  readonly key: CryptoKey;
  /** Whether the issuer still publishes this key. */
  readonly isPublished: () => boolean;
}

function fingerprint({ kid, n, e, x, y }: JWK): string {
  return JSON.stringify([kid, n, e, x, y]);
}

export class IssuerKeys {
  readonly #source: Source;
  readonly #monotonicMs: () => MonotonicMs;
  #resolveKey = createLocalJWKSet({ keys: [] });
  /** Key ids by the fingerprint of each published key. */
  #publishedKeyIds: ReadonlyMap<string, string | undefined> = new Map();
  #fetchedAtMs = -Infinity;
  #nextFetchMs = -Infinity;
  #pendingFetch: Promise<void> | null = null;
  #failure: KeysUnavailable | null = null;

  constructor(source: Source, monotonicMs: () => MonotonicMs) {
    this.#source = source;
    this.#monotonicMs = monotonicMs;
  }

  /** Finds the key that a token names. @throws KeysUnavailable, or errors of jose */
  async find(header: JWSHeaderParameters): Promise<SigningKey> {
    try {
      if (this.#isUsable()) return await this.#lookUp(header);
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
    }
    await this.#refresh();
    if (this.#failure !== null) throw this.#failure;
    return this.#lookUp(header);
  }

  async #lookUp(header: JWSHeaderParameters): Promise<SigningKey> {
    const candidates = [...this.#publishedKeyIds].flatMap(([keyFingerprint, kid]) =>
      typeof header.kid !== 'string' || kid === header.kid ? [keyFingerprint] : [],
    );
    return {
      key: await this.#resolveKey(header),
      isPublished: () => this.#isUsable() && candidates.every((keyFingerprint) => this.#publishedKeyIds.has(keyFingerprint)),
    };
  }

  /** Whether the keys are recent enough to be used. Starts a refresh when one is due. */
  #isUsable(): boolean {
    const ageMs = this.#monotonicMs() - this.#fetchedAtMs;
    if (ageMs > FRESH_MS) void this.#refresh();
    return ageMs <= USABLE_MS;
  }

  async #refresh(): Promise<void> {
    if (this.#monotonicMs() < this.#nextFetchMs) return;
    this.#pendingFetch ??= this.#load().finally(() => {
      this.#pendingFetch = null;
      this.#nextFetchMs = this.#monotonicMs() + (this.#failure === null ? FETCH_INTERVAL_MS : RETRY_MS);
    });
    await this.#pendingFetch;
  }

  async #load(): Promise<void> {
    try {
      const set = (await this.#fetchSet()) as JSONWebKeySet;
      this.#resolveKey = createLocalJWKSet(set);
      this.#publishedKeyIds = new Map(set.keys.map((key) => [fingerprint(key), key.kid]));
      this.#fetchedAtMs = this.#monotonicMs();
      this.#failure = null;
    } catch (cause) {
      this.#failure = new KeysUnavailable('the signing keys of its issuer cannot be loaded', { cause });
    }
  }

  async #fetchSet(): Promise<unknown> {
    const { issuer, keys } = this.#source;
    if (keys !== undefined) return /^https?:/.test(keys) ? this.#get(keys) : JSON.parse(readFileSync(keys, 'utf8'));
    const document = (await this.#get(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`)) as {
      readonly issuer?: unknown;
      readonly jwks_uri?: unknown;
    };
    if (document.issuer !== issuer) throw new Error(`discovery names the issuer ${JSON.stringify(document.issuer)}`);
    if (typeof document.jwks_uri !== 'string') throw new Error('discovery returns no jwks_uri');
    return this.#get(document.jwks_uri);
  }

  async #get(url: string): Promise<unknown> {
    if (!isTrustworthyUrl(url)) throw new Error(`${url} is not encrypted`);
    const { keysToken, ca = null } = this.#source;
    const authorization = keysToken === undefined ? {} : { authorization: `Bearer ${readFileSync(keysToken, 'utf8').trim()}` };
    // Kubernetes serves its keys only as a JWK Set, and its discovery document only as JSON.
    const headers = { accept: 'application/json, application/jwk-set+json', ...authorization };
    const { fetchWithCa } = await import('../libraries/outbound/fetch.ts');
    const response = await fetchWithCa(url, { headers, signal: AbortSignal.timeout(RESPONSE_MS_MAX) }, ca);
    if (response.status !== 200) throw new Error(`${url} responds with ${response.status}`);
    return response.json();
  }
}
