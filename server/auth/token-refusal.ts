/** Explains why a provider's token endpoint has refused a request (RFC 6749, section 5.2). */
import * as oidc from 'openid-client';
import type { OidcSettings } from './oidc-settings.ts';
import { ProviderError } from './provider-error.ts';

function textOf(body: unknown, field: string): string | undefined {
  const value: unknown = typeof body === 'object' && body !== null ? Reflect.get(body, field) : undefined;
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function credentialsAdvice({ clientSecret, clientAuth }: OidcSettings): string {
  if (clientSecret === null) return 'check oidc-client-id, and set oidc-client-secret unless the client is public';
  const other = clientAuth === 'client_secret_post' ? 'client_secret_basic' : 'client_secret_post';
  return `check oidc-client-id and oidc-client-secret. If they are right, set oidc-client-auth: ${other}`;
}

/** Null if the error is no such refusal. */
export async function tokenRefusalOf(cause: unknown, settings: OidcSettings): Promise<ProviderError | null> {
  if (!(cause instanceof oidc.ResponseBodyError || cause instanceof oidc.WWWAuthenticateChallengeError) || cause.status >= 500) return null;
  // The library leaves the body unread if there is a WWW-Authenticate header.
  const body: unknown = cause instanceof oidc.ResponseBodyError ? cause.cause : await cause.response.json().catch(() => null);
  const code = textOf(body, 'error');
  const reason = textOf(body, 'error_description') ?? code ?? `status ${cause.status}`;
  // The standard has 401 only for the client's credentials, but providers differ in the code that they send with it.
  const isAboutClient = code === 'invalid_client' || (cause.status === 401 && code !== 'invalid_grant');
  const message = isAboutClient
    ? `the provider refused the client's credentials (${reason}): ${credentialsAdvice(settings)}`
    : `the provider says: ${reason}`;
  return new ProviderError('refused', message, { cause });
}
