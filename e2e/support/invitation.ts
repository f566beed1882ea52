import type { APIRequestContext } from '@playwright/test';
import { type ConfmanClient, createClient } from '../../lib/client/create-client.ts';
import type { InviteUserRequest } from '../../lib/contract/schemas/users.ts';
import type { Api } from './api.ts';

/** Invites a local user and accepts the invitation, which signs the browser in on n1. */
export async function acceptInvitation(api: Api, browser: APIRequestContext, user: InviteUserRequest): Promise<void> {
  const { url } = api.cluster.node('n1');
  const { data } = await api.client.users.invite(user);
  const invitation = new URLSearchParams(data.url?.split('#')[1]).get('token');
  await browser.post(`${url}/api/v1/session/password`, {
    data: { username: user.username, password: 'a long test passphrase', invitation },
    headers: { origin: url },
    failOnStatusCode: true,
  });
}

/** Invites a user, signs the browser in, and returns a client with the same session. */
export async function signUp(api: Api, browser: APIRequestContext, user: InviteUserRequest): Promise<ConfmanClient> {
  await acceptInvitation(api, browser, user);
  const { url } = api.cluster.node('n1');
  const cookie = (await browser.storageState()).cookies.map(({ name, value }) => `${name}=${value}`).join('; ');
  return createClient({ endpoints: [url], headers: { cookie, origin: url } });
}
