/**
 * Client of the OpenID Connect provider that people sign in with: authorization code with PKCE, state and nonce (OpenID Connect Core 1.0).
 * The caller keeps the secrets of a sign-in until the browser comes back.
 */
import { setTimeout as delay } from 'node:timers/promises';
import * as oidc from 'openid-client';
import type { MonotonicMs } from '../clock/clock.ts';
import type { OidcSettings } from './oidc-settings.ts';
import { type Claims, claimOf } from './access-rules.ts';
import { ProviderError } from './provider-error.ts';
import { tokenRefusalOf } from './token-refusal.ts';
import { fetchWithCa } from '../libraries/outbound/fetch.ts';

/** Time after which a provider without a response counts as down. */
const RESPONSE_SECONDS_MAX = 10;
/** Longest time for which managing access rules waits for discovery. */
const ISSUER_WAIT_MS = 3_000;
const TOLERANCE_SECONDS = 60;
/** Time for which the result of discovery is used when a browser comes back. */
const FRESH_MS = 10 * 60_000;
/** The same for a browser that is to go to the provider. A short time, so that nobody is sent to a provider that has stopped responding. */
const FRESH_AT_START_MS = 5_000;
/** Claims that describe the token and not the person. */
const TOKEN_CLAIMS = new Set([
  'iss',
  'aud',
  'exp',
  'iat',
  'nbf',
  'azp',
  'nonce',
  'at_hash',
  'c_hash',
  's_hash',
  'auth_time',
  'jti',
  'sid',
  'rh',
  'uti',
]);

/** Secrets of a sign-in, kept from its start until the browser comes back. */
export interface SignInSecrets {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

export interface VerifiedIdentity {
  readonly issuer: string;
  readonly subject: string;
  readonly claims: Claims;
  readonly idToken: string;
}

export class Provider {
  readonly #settings: OidcSettings;
  readonly #monotonicMs: () => MonotonicMs;
  #discovery: { readonly metadata: oidc.ServerMetadata; readonly atMs: number } | null = null;

  constructor(settings: OidcSettings, monotonicMs: () => MonotonicMs) {
    this.#settings = settings;
    this.#monotonicMs = monotonicMs;
  }

  /** URL to which the browser is sent to sign in. @throws ProviderError */
  async begin(redirectUrl: string, { state, nonce, verifier }: SignInSecrets, switchAccount = false): Promise<string> {
    return this.#withProviderErrors(async () => {
      const configuration = await this.#configuration(FRESH_AT_START_MS);
      const url = oidc.buildAuthorizationUrl(configuration, {
        ...(switchAccount ? { prompt: switchPrompt(configuration.serverMetadata()) } : {}),
        redirect_uri: redirectUrl,
        scope: this.#settings.scopes,
        state,
        nonce,
        code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
      });
      return url.href;
    });
  }

  /** Finds out who has signed in, from the URL with which the browser came back. @throws ProviderError */
  async finish(callback: URL, { state, nonce, verifier }: SignInSecrets): Promise<VerifiedIdentity> {
    return this.#withProviderErrors(async () => {
      const configuration = await this.#configuration();
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier, idTokenExpected: true };
      const tokens = await oidc.authorizationCodeGrant(configuration, callback, checks).catch(async (cause: unknown) => {
        throw (await tokenRefusalOf(cause, this.#settings)) ?? cause;
      });
      const idClaims = tokens.claims();
      if (idClaims === undefined) throw new ProviderError('refused', 'the provider has sent no ID token');
      const userInfo = await this.#userInfo(configuration, tokens.access_token, idClaims.sub);
      return {
        issuer: idClaims.iss,
        subject: idClaims.sub,
        claims: this.#personClaims(mergeClaims(userInfo, idClaims)),
        idToken: tokens.id_token ?? '',
      };
    });
  }

  /** The issuer as discovery spells it, which may differ from the setting by a trailing slash; null while the provider does not respond. */
  async issuer(): Promise<string | null> {
    if (this.#discovery === null)
      await Promise.race([this.#configuration().catch(() => null), delay(ISSUER_WAIT_MS, null, { ref: false })]);
    return this.#discovery?.metadata.issuer ?? null;
  }

  /** URL to which the browser is sent to sign out at the provider as well; null if there is none, or the provider does not respond. */
  async signOutUrl(returnUrl: string, idToken: string | null): Promise<string | null> {
    try {
      const configuration = await this.#configuration();
      if (configuration.serverMetadata().end_session_endpoint === undefined) return null;
      return oidc.buildEndSessionUrl(configuration, {
        post_logout_redirect_uri: returnUrl,
        ...(idToken === null ? {} : { id_token_hint: idToken }),
      }).href;
    } catch {
      return null;
    }
  }

  /** Asks the provider for more claims. Many providers put only a few into the ID token. */
  async #userInfo(configuration: oidc.Configuration, accessToken: string, subject: string): Promise<Claims> {
    if (configuration.serverMetadata().userinfo_endpoint === undefined) return {};
    try {
      return await oidc.fetchUserInfo(configuration, accessToken, subject);
    } catch (error) {
      // AD FS, and Entra ID with an API scope, issue access tokens that UserInfo rejects. An outage is not ignored: it would drop groups.
      if ([400, 401, 403, 404].includes(statusOf(error))) return {};
      throw error;
    }
  }

  /** The claims that rules see. `groups` comes only from the configured claim, which providers omit for a user who has none. */
  #personClaims(claims: Claims): Claims {
    const groups = claimOf(claims, this.#settings.groupsClaim);
    const all = Object.entries({ ...claims, groups: typeof groups === 'string' ? [groups] : groups });
    return Object.fromEntries(all.filter(([name, value]) => !TOKEN_CLAIMS.has(name) && value !== undefined));
  }

  /** Builds the configuration. Each step of a sign-in has its own, so that new keys of the provider are found at once. */
  async #configuration(freshMs = FRESH_MS): Promise<oidc.Configuration> {
    const { issuer, clientId, caFile } = this.#settings;
    const authentication = clientAuthentication(this.#settings);
    const metadata = { client_id: clientId, [oidc.clockTolerance]: TOLERANCE_SECONDS };
    const fetch: oidc.CustomFetch = async (url, init: object) => fetchWithCa(url, init, caFile);
    // oxlint-disable-next-line typescript/no-deprecated -- marked so to stand out: settings allow it for a provider on this machine only
    const allowHttp: ((configuration: oidc.Configuration) => void) | null = issuer.startsWith('http:') ? oidc.allowInsecureRequests : null;
    const execute = allowHttp === null ? [] : [allowHttp];
    if (this.#discovery === null || this.#monotonicMs() - this.#discovery.atMs > freshMs) {
      const options = { timeout: RESPONSE_SECONDS_MAX, execute, [oidc.customFetch]: fetch };
      const found = await oidc.discovery(new URL(issuer), clientId, metadata, authentication, options);
      this.#discovery = { metadata: found.serverMetadata(), atMs: this.#monotonicMs() };
    }
    const configuration = new oidc.Configuration(this.#discovery.metadata, clientId, metadata, authentication);
    configuration.timeout = RESPONSE_SECONDS_MAX;
    configuration[oidc.customFetch] = fetch;
    for (const change of [...execute, oidc.enableNonRepudiationChecks]) change(configuration);
    return configuration;
  }

  async #withProviderErrors<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (cause) {
      throw toProviderError(cause);
    }
  }
}

/** The ID token takes precedence. But the verification of an address or a phone number stays with the one that it came with. */
function mergeClaims(userInfo: Claims, idClaims: Claims): Claims {
  const merged = { ...userInfo, ...idClaims };
  for (const name of ['email', 'phone_number']) {
    if (!(name in userInfo)) continue;
    const verified = `${name}_verified`;
    if (!(name in idClaims)) merged[verified] = userInfo[verified] ?? idClaims[verified];
    else if (foldCase(userInfo[name]) !== foldCase(idClaims[name])) merged[verified] = idClaims[verified];
  }
  return merged;
}

/** Folds only ASCII letters, because Unicode's rules map other characters onto them. */
function foldCase(value: unknown): unknown {
  return typeof value === 'string' ? value.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase()) : value;
}

function clientAuthentication({ clientId, clientSecret, clientAuth }: OidcSettings): oidc.ClientAuth {
  if (clientSecret === null) return oidc.None();
  if (clientAuth === 'client_secret_post') return oidc.ClientSecretPost(clientSecret);
  // The library also escapes "-._~". Google and GitLab do not decode the credentials, and have those characters in theirs.
  const credentials = btoa(`${encodeURIComponent(clientId)}:${encodeURIComponent(clientSecret)}`);
  return (_server, _client, _body, headers) => headers.set('authorization', `Basic ${credentials}`);
}

/** The `prompt` that lets a user choose another account. Many providers reject `select_account`; Google documents only that. */
function switchPrompt({ issuer, prompt_values_supported: supported }: oidc.ServerMetadata): string {
  const canSelect = issuer === 'https://accounts.google.com' || (Array.isArray(supported) && supported.includes('select_account'));
  return canSelect ? 'select_account' : 'login';
}

function toProviderError(cause: unknown): ProviderError {
  if (cause instanceof ProviderError) return cause;
  if (cause instanceof oidc.AuthorizationResponseError || cause instanceof oidc.ResponseBodyError)
    return new ProviderError('refused', `the provider says: ${cause.error_description ?? cause.error}`, { cause });
  const isUnavailable = cause instanceof TypeError || isCode(cause, 'OAUTH_TIMEOUT') || statusOf(cause) >= 500;
  const message = cause instanceof Error ? cause.message : String(cause);
  return isUnavailable
    ? new ProviderError('unavailable', `the identity provider is not responding: ${message}`, { cause })
    : new ProviderError('refused', `what the provider has sent is not valid: ${message}`, { cause });
}

function isCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}

/** HTTP status of the response that caused an error; 0 if there was none. */
function statusOf(error: unknown): number {
  if (typeof error !== 'object' || error === null) return 0;
  return 'status' in error ? Number(error.status) : statusOf(error instanceof Error ? error.cause : null);
}
