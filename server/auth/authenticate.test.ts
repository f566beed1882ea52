import { expect, test } from 'vitest';
import type { Engine } from '../engine/types.ts';
import type { ApiKeyRow } from '../state/types.ts';
import { Authenticator, type AuthenticatorOptions } from './authenticate.ts';
import { KeyTable } from './key-table.ts';
import { hashSecret } from './secret.ts';

const applied = { term: 1, index: 9 };

/** An authenticator over a table of keys that the test changes. */
function withKeys(used: (id: string) => void = () => undefined): {
  readonly table: Map<string, ApiKeyRow>;
  readonly authenticator: Authenticator;
} {
  const table = new Map<string, ApiKeyRow>();
  const keys = {
    bySecretHash: (hash: string) => ({ row: table.get(hash) ?? null, applied }),
    byId: (id: string) => ({ row: [...table.values()].find((row) => row.id === id) ?? null, applied }),
    first: () => ({ row: keyOf('first', 'confman_first'), applied }),
  };
  return { table, authenticator: new Authenticator({ keys, wallMs: () => 0, used } as unknown as AuthenticatorOptions) };
}

function keyOf(id: string, secret: string): ApiKeyRow {
  const row = {
    id,
    name: id,
    role: 'viewer',
    scope: null,
    person: null,
    secretHash: hashSecret(secret),
    revokedAt: null,
    expiresAt: null,
  };
  return row as unknown as ApiKeyRow;
}

test('distinguishes keys that alternate on one connection, and refuses a revoked one', () => {
  const { table, authenticator } = withKeys();
  const connection = {};
  const [one, other] = ['confman_one', 'confman_other'];
  for (const secret of [one, other]) table.set(hashSecret(secret), keyOf(secret, secret));
  const holder = (apiKey: string, on: object | undefined = connection): string | undefined => {
    const found = authenticator.authenticate({ apiKey, authorization: undefined, cookie: undefined, connection: on });
    return found.kind === 'known' ? found.principal.keyId : undefined;
  };
  expect([one, one, other, other, one].map((secret) => holder(secret))).toEqual([one, one, other, other, one]);
  expect([holder('confman_neither'), holder(one, {}), holder(one, undefined)]).toEqual([undefined, one, one]);
  table.delete(hashSecret(one));
  expect([holder(one), holder(other), holder(one)]).toEqual([undefined, other, undefined]);
  // A row with another hash is no match, whatever key the connection has sent before.
  table.set(hashSecret(other), keyOf(other, one));
  expect(holder(other)).toBeUndefined();
});

test('counts each use of a key, also of one that was found before', () => {
  const used: string[] = [];
  const { table, authenticator } = withKeys((id) => void used.push(id));
  table.set(hashSecret('confman_one'), keyOf('one', 'confman_one'));
  const credentials = { apiKey: 'confman_one', authorization: undefined, cookie: undefined, connection: {} };
  authenticator.authenticate(credentials);
  authenticator.authenticate(credentials);
  expect(used).toEqual(['one', 'one']);
});

test('a key is in use while its stream is open', () => {
  const used: string[] = [];
  const { table, authenticator } = withKeys((id) => void used.push(id));
  table.set(hashSecret('confman_one'), keyOf('one', 'confman_one'));
  const found = authenticator.authenticate({ apiKey: 'confman_one', authorization: undefined, cookie: undefined });
  expect([found.kind === 'known' && authenticator.refresh(found.principal)?.keyId, used]).toEqual(['one', ['one', 'one']]);
});

test.each([
  { presented: 'confman_first', revokedAt: null, kind: 'known' },
  { presented: 'confman_wrong', revokedAt: null, kind: 'invalid' },
  { presented: 'confman_first', revokedAt: 1, kind: 'invalid' },
])('if the first key is applied between two lookups, $presented (revoked at $revokedAt) is $kind', ({ presented, revokedAt, kind }) => {
  let reads = 0;
  const engine = {
    view: () => ({ commonIndex: 0, condition: 'ok' }),
    read: () => ({ data: reads++ === 0 ? null : { ...keyOf('first', 'confman_first'), revokedAt }, applied }),
  };
  const options = { keys: new KeyTable(engine as unknown as Engine), wallMs: () => 2, used: () => undefined };
  const authenticator = new Authenticator(options as unknown as AuthenticatorOptions);
  expect(authenticator.resolve({ kind: 'key', hash: hashSecret(presented) }).kind).toBe(kind);
});
