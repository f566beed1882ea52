import type { APIRequestContext } from '@playwright/test';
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
