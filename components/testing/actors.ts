/** The users and programs that work beside the open tab. */
import { expect, onTestFinished } from 'vitest';
import { type ConfmanClient, createClient } from '../../lib/client/create-client.ts';
import type { InviteUserRequest } from '../../lib/contract/schemas/users.ts';
import { TEST_ADMIN_SECRET } from '../../server/engine/testing/test-cluster.ts';
import { type Backend, send } from './backend.ts';

export const ANA: InviteUserRequest = { username: 'ana', role: 'admin' };
export const BEN: InviteUserRequest = { username: 'ben', role: 'editor' };

/** A client with the session of a user. */
export async function clientAs(api: Backend, who: InviteUserRequest): Promise<ConfmanClient> {
  const cookie = (await api.signIn(who)).map((header) => header.split(';')[0]).join('; ');
  return createClient({ endpoints: [location.origin], fetch: send, headers: { cookie, origin: location.origin } });
}

/** The client of a program with a name. */
export function program(name: string, fetch = send): ConfmanClient {
  const headers = { 'x-confman-client': name };
  return createClient({ endpoints: [location.origin], key: TEST_ADMIN_SECRET, fetch, headers, onNotice: () => undefined });
}

/** Runs instances of the service `web` until the test ends, and waits until they could take part in a rollout. */
export async function runInstances(
  api: Backend,
  namespace: string,
  names: readonly string[] = ['web-1'],
  options: Partial<Parameters<ConfmanClient['subscribe']>[1]> = {},
): Promise<void> {
  for (const name of names) {
    const view = await program(name).subscribe(namespace, { apply: () => undefined, service: 'web', ...options });
    onTestFinished(() => view.close());
  }
  await expect.poll(async () => (await api.client.changeRequests.previewRollout(namespace)).data.instances).toBe(names.length);
}
