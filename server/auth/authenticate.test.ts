import { expect, test } from 'vitest';
import type { ApiKeyRow } from '../state/types.ts';
import { Authenticator, type AuthenticatorOptions } from './authenticate.ts';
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
    isSeeded: () => true,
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
