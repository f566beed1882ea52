/** Users with personal keys in a test cluster, without an identity provider. */
import type { Role } from '../../../../lib/contract/model.ts';
import { hashSecret } from '../../../auth/secret.ts';
import type { TestCluster } from '../../../engine/testing/test-cluster.ts';
import { COMMAND_LEVEL_MAX } from '../../../../lib/contract/command-levels.ts';
import type { CommandBody } from '../../../state/types.ts';

const ISSUER = 'https://id.example.com';

/** An access rule for the users of a group. */
export function groupRule(group: string, role: Role, namespaces = ['shop']) {
  return { issuer: ISSUER, when: [{ claim: 'groups', is: group }], role, namespaces };
}

/** Signs a user in with these groups, and returns the secret of a personal key that is limited to `role`. */
export function signInUser(cluster: TestCluster, name: string, groups: readonly string[], role: Role = 'admin'): string {
  const id = `person_${name}`;
  const secret = `confman_${name}-${role}-0123456789abcdefghijklmnopqrstuv`;
  const bodies: readonly CommandBody[] = [
    { type: 'sign-in', id, issuer: ISSUER, subject: name, name, email: null, claims: JSON.stringify({ groups }) },
    {
      type: 'create-key',
      id: `key_${name}_${role}`,
      name,
      role,
      scope: null,
      expiresAtMs: null,
      secretHash: hashSecret(secret),
      person: id,
    },
  ];
  for (const body of bodies)
    cluster.append({ level: COMMAND_LEVEL_MAX, actor: { keyId: id, name }, requestId: '', idempotency: null, body });
  return secret;
}
