/** Routes of API keys and sessions. */
import * as access from '../../../lib/contract/schemas/access.ts';
import { isOwnOrigin } from '../../auth/origin.ts';
import type { Principal } from '../../auth/principal.ts';
import { cookieValue, sessionCookieName, setCookie } from '../../auth/session-cookie.ts';
import { ServiceError } from '../../services/errors.ts';
import { createKey, listKeys, revokeKey } from './api-keys.ts';
import { type SignedIn, clusterIdOf, groupsOf, signIn, whoAmI } from './session.ts';
import { recoverKey } from './recover-key.ts';
import { signOutPerson } from './sign-out.ts';
import { plainResponse, readResponse, writeResponse } from '../../http/response.ts';
import type { ApiRequest } from '../../http/exchange.ts';
import { publicUrlOf } from '../../http/public-url.ts';
import type { RouteContext } from '../../http/route.ts';
import { idTokenCookie } from './oidc-sign-in.ts';
import { SignInLink } from '../../../lib/contract/schemas/users.ts';
import { actorKind } from '../../../lib/contract/names.ts';
import { requireCluster } from '../../services/guards.ts';
import type { LateRequest } from '../../services/late-credentials.ts';
import { timeOf } from '../../services/rows.ts';
import { type IdentityRuntime, identityRoute } from './runtime.ts';

/** Refuses to sign anybody in or out from a page of another site. Programs send no `Origin` and pass. */
export function checkOrigin({ api, request }: RouteContext<never, never>): void {
  const { origin, host } = request.headers;
  if (origin === undefined || isOwnOrigin({ origin, host, allowed: api.settings.allowedOrigins })) return;
  throw new ServiceError('origin-mismatch', `${origin} is not this cluster`);
}

/** Whether the cookie is for HTTPS only. The page's origin decides, because a proxy may serve HTTPS while this node does not. */
export function isSecure({ api, request }: RouteContext<never, never>): boolean {
  return (request.headers.origin ?? api.settings.advertiseUrl).startsWith('https:');
}

async function attemptSignIn(api: IdentityRuntime, secret: string, request: LateRequest): Promise<SignedIn> {
  try {
    const signedIn = await signIn(api.services, api.sessions, secret, request);
    api.metrics.signIn('accepted');
    const { id, name } = signedIn.session.actor;
    api.signIns.recordSignIn({ keyId: id, name });
    return signedIn;
  } catch (error) {
    if (error instanceof ServiceError) {
      api.metrics.signIn(error.code === 'rate-limited' ? 'limited' : 'refused');
      api.signIns.recordRefusal(`by key, ${error.code}`);
    }
    throw error;
  }
}

/** The principal that signs out; null if the cookie belongs to nobody. The cookie is removed in either case. */
function whoSignsOut(api: IdentityRuntime, { headers }: ApiRequest): Principal | null {
  try {
    const found = api.authenticator.authenticate({ authorization: undefined, apiKey: undefined, cookie: headers.cookie });
    return found.kind === 'known' ? found.principal : null;
  } catch {
    return null;
  }
}

export const keyRoutes = [
  identityRoute<access.ApiKeysQuery>({
    id: 'listKeys',
    method: 'GET',
    path: '/api/v1/keys',
    right: 'admin',
    kind: 'read',
    summary: 'List API keys',
    description: 'Secrets are never returned. Keys are sorted by id or, with `search` or `active`, by name.',
    query: access.ApiKeysQuery,
    responses: { 200: { description: 'A page of keys', schema: access.ApiKeyList } },
    handle: async ({ api, call, query }) => readResponse(await listKeys(api.services, call, query)),
  }),
  identityRoute<Record<string, never>, access.CreateKeyRequest>({
    id: 'createKey',
    method: 'POST',
    path: '/api/v1/keys',
    right: 'admin',
    kind: 'write',
    summary: 'Create an API key',
    description: 'The response is the only place where the secret appears.',
    body: access.CreateKeyRequest,
    responses: { 201: { description: 'Created', schema: access.CreateKeyAnswer } },
    handle: async ({ api, writeCall, body }) => writeResponse(await createKey(api.services, writeCall(), body), 201),
  }),
  identityRoute<Record<string, never>, access.RecoverKeyRequest>({
    id: 'recoverKey',
    method: 'POST',
    path: '/api/v1/keys/recover',
    // The caller has lost every API key, and proves instead that it knows the cluster secret.
    right: 'open',
    kind: 'write',
    summary: 'Recover administrator access',
    description: 'Creates an admin key in exchange for a proof of the cluster secret.',
    body: access.RecoverKeyRequest,
    responses: { 201: { description: 'Created', schema: access.RecoverKeyAnswer } },
    handle: async ({ api, writeCall, body, request }) => {
      const dependencies = { joinKeys: api.joinKeys, limit: api.joinLimit };
      return writeResponse(await recoverKey(api.services, dependencies, writeCall(), { body, address: request.ip }), 201);
    },
  }),
  identityRoute({
    id: 'revokeKey',
    method: 'DELETE',
    path: '/api/v1/keys/:id',
    right: 'admin',
    kind: 'write',
    summary: 'Revoke an API key',
    description: 'Its streams and sessions end. The last admin key cannot be revoked.',
    responses: { 200: { description: 'Revoked', schema: access.RevokeKeyAnswer } },
    handle: async ({ api, writeCall, params }) => writeResponse(await revokeKey(api.services, writeCall(), params.id)),
  }),
  identityRoute({
    id: 'whoAmI',
    method: 'GET',
    path: '/api/v1/session',
    right: 'read',
    kind: 'node',
    summary: 'Get the current identity',
    description: 'Returns the caller, their permissions and the responding node.',
    responses: { 200: { description: 'The caller', schema: access.Session } },
    handle: ({ api, call }) => plainResponse({ ...whoAmI(api.services, call.principal), groups: groupsOf(api.services, call.principal) }),
  }),
  identityRoute<Record<string, never>, access.SignInRequest>({
    id: 'signIn',
    method: 'POST',
    path: '/api/v1/session',
    right: 'open',
    kind: 'node',
    summary: 'Sign in with an API key',
    description: 'Sets an encrypted session cookie.',
    body: access.SignInRequest,
    responses: { 200: { description: 'Signed in', schema: access.Session } },
    handle: async (context) => {
      const { api, body, call, request } = context;
      checkOrigin(context as never);
      const signedIn = await attemptSignIn(api, body.key, { ...call, address: request.ip });
      const cookie = setCookie(signedIn.cookieName, signedIn.cookieValue, signedIn.maxAgeSeconds, isSecure(context as never));
      return {
        ...plainResponse(signedIn.session, 200, { 'set-cookie': cookie, 'cache-control': 'private, no-store' }),
        seen: signedIn.applied,
      };
    },
  }),
  identityRoute({
    id: 'createSignInLink',
    method: 'POST',
    path: '/api/v1/session/links',
    right: 'admin',
    kind: 'node',
    summary: 'Create a single-use sign-in link',
    description: 'The link begins a console session with the admin API key of this request. It works once, on this node, for 15 minutes.',
    responses: { 201: { description: 'Created', schema: SignInLink } },
    handle: ({ api, call: { principal } }) => {
      requireCluster(principal);
      // A session must not renew itself.
      if (principal.via !== 'bearer' || actorKind(principal.keyId) !== 'key')
        throw new ServiceError('forbidden', 'a sign-in link needs an API key in the request');
      const { wallMs, randomBytes } = api.services.sources;
      const { token, expiresAtMs } = api.sessions.links.issue(principal, wallMs(), randomBytes);
      const link = { url: `${api.settings.advertiseUrl}/sign-in#link=${token}`, expiresAt: timeOf(expiresAtMs) };
      return plainResponse(link, 201, { 'cache-control': 'private, no-store' });
    },
  }),
  identityRoute({
    id: 'signOut',
    method: 'DELETE',
    path: '/api/v1/session',
    right: 'open',
    kind: 'node',
    summary: 'Sign out',
    description: 'Removes the session cookie.',
    responses: { 200: { description: 'Signed out', schema: access.SignOutAnswer } },
    handle: async (context) => {
      const { api, request, writeCall } = context;
      checkOrigin(context as never);
      const signInPage = `${publicUrlOf(api.settings, request)}/sign-in`;
      const clusterId = clusterIdOf(api.services);
      const hintCookie = idTokenCookie(clusterId ?? '');
      const idToken = cookieValue(request.headers.cookie, hintCookie.name);
      const provider = await signOutPerson(api.services, api.people, writeCall(), {
        principal: whoSignsOut(api, request),
        signInPage,
        idToken,
      });
      const secure = isSecure(context as never);
      const cookies = [
        ...(clusterId === null ? [] : [setCookie(sessionCookieName(clusterId), '', 0, secure)]),
        ...(idToken === null ? [] : [setCookie(hintCookie.name, '', 0, secure, hintCookie.path)]),
      ];
      return { ...plainResponse({ signedOut: true, ...provider }, 200, { 'cache-control': 'private, no-store' }), cookies };
    },
  }),
];
