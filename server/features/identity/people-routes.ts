/** Routes of people: sign-in with an account at the provider, lists of people, and their own API keys. */
import * as z from 'zod';
import * as access from '../../../lib/contract/schemas/access.ts';
import * as people from '../../../lib/contract/schemas/people.ts';
import { PageQuery } from '../../../lib/contract/schemas/queries.ts';
import { setCookie } from '../../auth/session-cookie.ts';
import { createOwnKey, listOwnKeys, revokeOwnKey } from './personal-tokens.ts';
import { endSessions, listPeople } from './people.ts';
import { FLOW_PREFIX, NoAccess, type SignInRedirect, beginSignIn, finishSignIn, returnPathOf } from './oidc-sign-in.ts';
import { type RouteResponse, readResponse, writeResponse } from '../../http/response.ts';
import { toServiceError } from '../../http/problem-body.ts';
import { publicUrlOf } from '../../http/public-url.ts';
import type { RouteContext } from '../../http/route.ts';
import { type IdentityRuntime, identityRoute } from './runtime.ts';

const CALLBACK = '/api/v1/session/callback';
const SIGN_IN_PAGE = '/sign-in';
/** Longest return path. It travels in response headers, which proxies limit. */
const RETURN_CHARS_MAX = 1_500;

const StartQuery = z.strictObject({
  return: z.string().max(2000).optional().meta({ description: 'Path to return to' }),
  switch: z.literal('true').optional().meta({ description: 'Ask the provider for another account' }),
});
type StartQuery = z.infer<typeof StartQuery>;
/** Query that the provider sends the browser back with. It may have more parameters, which the library checks. */
const CallbackQuery = z.looseObject({ state: z.string().optional(), code: z.string().optional() });
type CallbackQuery = z.infer<typeof CallbackQuery>;

/** Path to return to after signing in. Anything but a path on this site becomes `/`, so that nobody is sent elsewhere. */
function safeReturnPath(path: string | undefined, origin: string): string {
  if (path === undefined || !URL.canParse(path, origin)) return '/';
  const url = new URL(path, origin);
  // "/.//host" has the path "//host", which a browser would take for another site.
  if (url.origin !== origin || !/^\/(?![/\\])/.test(url.pathname)) return '/';
  return [`${url.pathname}${url.search}`, url.pathname].find((one) => one.length <= RETURN_CHARS_MAX) ?? '/';
}

/** Cookies of this browser's unfinished sign-ins, by name. */
function flowsOf(cookies: string | undefined): ReadonlyMap<string, string> {
  const pairs = (cookies ?? '').split(';').map((pair) => pair.trim());
  const flowPairs = pairs.filter((pair) => pair.startsWith(FLOW_PREFIX));
  return new Map(flowPairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]));
}

function redirectTo({ location, cookies }: SignInRedirect, secure: boolean): RouteResponse {
  return {
    status: 303,
    body: { kind: 'none' },
    headers: { location, 'cache-control': 'private, no-store' },
    cookies: cookies.map(({ name, value, maxAgeSeconds, path }) => setCookie(name, value, maxAgeSeconds, secure, path)),
    read: null,
    wrote: null,
  };
}

/** Returns to the sign-in page, which explains the problem and offers a form for API keys. */
function redirectToSignIn({ api, request }: RouteContext<never, never, IdentityRuntime>, cause: unknown, returnTo: string): RouteResponse {
  const error = toServiceError(cause);
  api.metrics.signIn('refused');
  api.signIns.recordRefusal(`by account, ${error.code}`);
  api.logger.warn({ requestId: request.id, code: error.code, reason: error.message }, 'sign-in-failed');
  // Only the code is in the address, because anybody could write a text there. The page has words for each code.
  const problem = cause instanceof NoAccess && cause.groupsLeftOut ? 'groups-left-out' : error.code;
  const next = encodeURIComponent(returnTo);
  const page = `${SIGN_IN_PAGE}?problem=${problem}${returnTo === '/' || next.length > 2 * RETURN_CHARS_MAX ? '' : `&next=${next}`}`;
  if (!(cause instanceof NoAccess)) return redirectTo({ location: page, cookies: [] }, false);
  // Claims go into the fragment, which browsers send to no server. They may be too long for a header, so the body redirects.
  const target = `${page}#${encodeURIComponent(JSON.stringify(cause.vouched))}`.replaceAll('&', '&amp;');
  const text = `<!doctype html><html lang="en"><title>Sign in</title><meta http-equiv="refresh" content="0;url=${target}"><a href="${target}">Continue</a>`;
  const body = { kind: 'text', text, contentType: 'text/html; charset=utf-8' } as const;
  return { status: 200, body, headers: { 'cache-control': 'private, no-store' }, read: null, wrote: null };
}

const REDIRECT_RESPONSES = {
  303: { description: 'To the provider, to the page that was asked for, or to the sign-in page with the reason' },
};

export const peopleRoutes = [
  identityRoute<StartQuery>({
    id: 'startSignIn',
    method: 'GET',
    path: '/api/v1/session/start',
    right: 'open',
    kind: 'node',
    summary: 'Start an SSO sign-in',
    description: 'Redirects the browser to the identity provider.',
    query: StartQuery,
    responses: REDIRECT_RESPONSES,
    handle: async (context) => {
      const { api, query, request } = context;
      const origin = publicUrlOf(api.settings, request);
      const input = {
        redirectUrl: `${origin}${CALLBACK}`,
        returnTo: safeReturnPath(query.return, origin),
        switchAccount: query.switch !== undefined,
        flows: flowsOf(request.headers.cookie),
      };
      try {
        return redirectTo(await beginSignIn(api.services, api.people, input), origin.startsWith('https:'));
      } catch (error) {
        return redirectToSignIn(context as never, error, input.returnTo);
      }
    },
  }),
  identityRoute<CallbackQuery>({
    id: 'finishSignIn',
    method: 'GET',
    path: CALLBACK,
    // The sealed cookie of this sign-in replaces the check of the `Origin` header.
    right: 'open',
    kind: 'write',
    summary: 'Finish an SSO sign-in',
    description: 'The redirect URI to register at the identity provider.',
    query: CallbackQuery,
    responses: {
      ...REDIRECT_RESPONSES,
      200: { description: 'No access rule matches: a page that redirects to the sign-in page', media: ['text/html'] },
    },
    handle: async (context) => {
      const { api, request, writeCall } = context;
      const origin = publicUrlOf(api.settings, request);
      const search = (request.raw.url ?? '').split('?')[1] ?? '';
      const input = { callback: new URL(`${origin}${CALLBACK}?${search}`), flows: flowsOf(request.headers.cookie) };
      try {
        const step = await finishSignIn(api.services, api.people, writeCall(), input);
        api.metrics.signIn('accepted');
        return redirectTo(step, origin.startsWith('https:'));
      } catch (error) {
        return redirectToSignIn(context as never, error, returnPathOf(api.people, input.flows, context.query.state ?? ''));
      }
    },
  }),
  identityRoute<PageQuery>({
    id: 'listPeople',
    method: 'GET',
    path: '/api/v1/people',
    right: 'admin',
    kind: 'read',
    summary: 'List users',
    description: 'Users who have signed in, with their permissions.',
    query: PageQuery,
    responses: { 200: { description: 'A page of people', schema: people.PersonList } },
    handle: async ({ api, call, query }) => readResponse(await listPeople(api.services, call, query)),
  }),
  identityRoute({
    id: 'endSessions',
    method: 'DELETE',
    path: '/api/v1/people/:id/sessions',
    right: 'admin',
    kind: 'write',
    summary: 'End the sessions of a user',
    description: 'Signs the user out in every browser.',
    responses: { 200: { description: 'They have ended', schema: people.EndSessionsAnswer } },
    handle: async ({ api, writeCall, params }) => writeResponse(await endSessions(api.services, writeCall(), params.id)),
  }),
  identityRoute({
    id: 'listOwnKeys',
    method: 'GET',
    path: '/api/v1/session/keys',
    right: 'read',
    kind: 'read',
    summary: 'List personal access tokens',
    description: 'Those of the caller, without their secrets.',
    responses: { 200: { description: 'All of them', schema: access.ApiKeyList } },
    handle: async ({ api, call }) => readResponse(await listOwnKeys(api.services, call)),
  }),
  identityRoute<Record<string, never>, access.CreateOwnKeyRequest>({
    id: 'createOwnKey',
    method: 'POST',
    path: '/api/v1/session/keys',
    right: 'read',
    kind: 'write',
    summary: 'Create a personal access token',
    description: 'It acts as its owner and never has more permissions. The secret is shown once.',
    body: access.CreateOwnKeyRequest,
    responses: { 201: { description: 'Created', schema: access.CreateKeyAnswer } },
    handle: async ({ api, writeCall, body }) => writeResponse(await createOwnKey(api.services, writeCall(), body), 201),
  }),
  identityRoute({
    id: 'revokeOwnKey',
    method: 'DELETE',
    path: '/api/v1/session/keys/:id',
    right: 'read',
    kind: 'write',
    summary: 'Revoke a personal access token',
    description: 'Only tokens of the caller.',
    responses: { 200: { description: 'Revoked', schema: access.RevokeKeyAnswer } },
    handle: async ({ api, writeCall, params }) => writeResponse(await revokeOwnKey(api.services, writeCall(), params.id)),
  }),
];
