/** Revokes what a removed user has left behind, each kind by its own route. */
import type { Leftover } from '../contract/schemas/users.ts';
import type { ConfmanClient } from './create-client.ts';
import type { WriteOptions } from './types.ts';

/** What revoking does to each kind. */
export const REVOCATIONS = {
  key: { verb: 'Revoke', done: 'revoked' },
  invitation: { verb: 'Revoke', done: 'revoked' },
  rule: { verb: 'Delete', done: 'deleted' },
  webhook: { verb: 'Pause', done: 'paused' },
  request: { verb: 'Close', done: 'closed' },
} as const;

export async function revokeLeftover(
  client: ConfmanClient,
  { kind, id, namespace = '' }: Leftover,
  options: WriteOptions = {},
): Promise<void> {
  const routes = {
    key: async () => client.keys.revoke(id, options),
    invitation: async () => client.users.revokeInvitation(id, options),
    rule: async () => client.accessRules.delete(id, options),
    webhook: async () => client.webhooks.put(id, { paused: true }, options),
    request: async () => client.changeRequests.close({ namespace, number: Number(id) }, {}, options),
  };
  await routes[kind]();
}
