import { describe, expect, test } from 'vitest';
import { encodeCommand } from '../../codec.ts';
import { Harness, START_MS, del, put, write } from '../../testing/harness.ts';
import type { Applied, Command, CommandBody } from '../../types.ts';

const EVE = { keyId: 'person-1', name: 'Eve' };

/** Runs a command of level 3. */
function run(h: Harness, body: CommandBody, overrides: Partial<Command> = {}): Applied {
  h.log.ms += 1;
  const command: Command = { level: 3, actor: EVE, requestId: 'r', idempotency: null, body, ...overrides };
  return h.apply(h.log.raw(encodeCommand(command, { ms: h.log.ms, counter: 0, node: 'n1' })));
}

function atLevel3(): Harness {
  const h = new Harness();
  h.run(write('old', [put('k', 'v')]));
  h.run({ type: 'raise-level', level: 3 });
  return h;
}

const policy = (name: string, expectedEpoch: number, content: string | null, weakens = false): CommandBody => ({
  type: 'put-document',
  kind: 'policy',
  name,
  expectedEpoch,
  content,
  message: 'why',
  weakens,
});

describe('a document', () => {
  test('has a revision for each change, its deletion included, and one epoch with all others', () => {
    const h = atLevel3();
    expect(run(h, policy('shop', 0, '{"a":1}')).result).toEqual({ kind: 'document', revision: 1, epoch: 3 });
    expect(run(h, policy('', 3, '{}')).result).toEqual({ kind: 'document', revision: 1, epoch: 4 });
    expect(run(h, policy('shop', 4, null)).result).toEqual({ kind: 'document', revision: 2, epoch: 5 });
    expect(run(h, policy('shop', 5, '{"a":2}', true)).result).toEqual({ kind: 'document', revision: 3, epoch: 6 });
    const { epoch, rows } = h.query('documents', { kind: 'policy' });
    expect(epoch).toBe(6);
    expect(rows.map(({ name, revision, content }) => [name, revision, content])).toEqual([
      ['', 1, '{}'],
      ['shop', 3, '{"a":2}'],
    ]);
    expect(h.query('documents', { kind: 'webhook' }).rows).toEqual([]);
    const history = h.query('documentHistory', { kind: 'policy', name: 'shop', beforeRevision: 3, rowsMax: 1 });
    expect(history).toMatchObject({
      more: true,
      rows: [{ revision: 2, content: null, actor: 'Eve', actorId: 'person-1', message: 'why' }],
    });
    expect(h.auditActions().slice(-4)).toEqual(['policy.changed', 'policy.changed', 'policy.deleted', 'policy.weakened']);
  });

  test('is not changed from an older epoch', () => {
    const h = atLevel3();
    run(h, policy('shop', 0, '{}'));
    expect(run(h, policy('shop', 0, '{"a":1}')).result).toEqual({ kind: 'refused', code: 'rules-changed', epoch: 3 });
    expect(h.query('documents', { kind: 'policy' }).rows.map(({ content }) => content)).toEqual(['{}']);
  });
});

describe('a check', () => {
  test('makes a write conditional on the version of another key, and changes nothing itself', () => {
    const h = atLevel3();
    const check = { op: 'check', key: 'k', ifMatch: { term: 1, index: 1 } } as const;
    expect(run(h, write('old', [check, put('other', '1')])).result).toMatchObject({ kind: 'written', changes: [{ op: 'put' }] });
    expect(run(h, write('old', [check])).result).toEqual({ kind: 'written', namespaceCreated: false, changes: [] });
    expect(run(h, write('old', [put('x', '1'), { op: 'check', key: 'k', ifAbsent: true }])).result).toMatchObject({
      code: 'version-conflict',
      operation: 1,
      current: { revision: 1 },
    });
    expect(run(h, write('never', [{ op: 'check', key: 'k', ifAbsent: true }])).result).toMatchObject({ kind: 'written' });
    expect([h.value('old', 'x'), h.query('namespace', { namespace: 'never' })]).toEqual([undefined, null]);
    expect(h.auditActions().slice(3)).toEqual(['config.created']);
  });
});

describe('the rules epoch', () => {
  test('refuses changes of namespaces that were validated under outdated rules, and records no result for them', () => {
    const h = atLevel3();
    run(h, { type: 'guard', epoch: 9 });
    run(h, { type: 'guard', epoch: 7 });
    const idempotency = { scope: 's', request: 'r' };
    const refused = { kind: 'refused', code: 'rules-changed', epoch: 9 };
    expect(run(h, write('old', [put('k', '2')]), { idempotency, epoch: 8 }).result).toEqual(refused);
    expect(run(h, { type: 'delete-namespace', namespace: 'old' }).result).toEqual(refused);
    expect(h.run(write('old', [put('k', '2')])).result).toEqual(refused);
    expect(run(h, write('old', [put('k', '2')]), { idempotency, epoch: 9 }).result).toMatchObject({ kind: 'written' });
    // A repeated request gets its first result, whatever rules are in force now.
    run(h, { type: 'guard', epoch: 11 });
    expect(run(h, write('old', [put('k', '2')]), { idempotency, epoch: 9 }).replayed).toBe(true);
  });

  test('rises with the revocation of a key, from level 3 on', () => {
    for (const level of [2, 3]) {
      const h = new Harness();
      h.run({ type: 'seed', keyId: 'k1', name: 'first', secretHash: 'x' });
      h.run({ type: 'create-key', id: 'k2', name: 'ci', role: 'editor', scope: null, expiresAtMs: null, secretHash: 'y' });
      h.run({ type: 'raise-level', level });
      h.run({ type: 'revoke-key', id: 'k2' });
      expect(h.query('guard', {})).toBe(level === 3 ? 4 : 0);
    }
  });
});

describe('a person', () => {
  const signIn = (name: string): CommandBody => ({
    type: 'sign-in',
    id: 'person-1',
    issuer: 'https://login.example.com',
    subject: 's1',
    name,
    email: 'eve@example.com',
    claims: '{"groups":["a"]}',
  });

  test("has the provider's latest data, and their sessions can be ended", () => {
    const h = atLevel3();
    run(h, signIn('Eve'));
    const { result } = run(h, signIn('Eve Adams'));
    const person = {
      id: 'person-1',
      issuer: 'https://login.example.com',
      subject: 's1',
      name: 'Eve Adams',
      email: 'eve@example.com',
      signedInMs: START_MS + 4,
      signedInIndex: 4,
      sessionsSince: 0,
    };
    expect(result).toEqual({ kind: 'person', person });
    run(h, { type: 'end-sessions', person: 'person-1', everywhere: false });
    expect(h.query('person', { id: 'person-1' })).toEqual({ ...person, claims: '{"groups":["a"]}' });
    run(h, { type: 'end-sessions', person: 'person-1', everywhere: true });
    expect(h.query('people', { after: null, rowsMax: 10 }).rows).toMatchObject([{ id: 'person-1', sessionsSince: 6 }]);
    expect(run(h, { type: 'end-sessions', person: 'nobody', everywhere: true }).result).toMatchObject({ code: 'person-not-found' });
    expect(h.auditActions().slice(-4)).toEqual(['person.signed-in', 'person.signed-in', 'person.signed-out', 'person.sessions-ended']);
  });

  test('has keys of their own', () => {
    const h = atLevel3();
    const key = { type: 'create-key', id: 'k9', name: 'laptop', role: 'admin', scope: null, expiresAtMs: null, secretHash: 'z' } as const;
    run(h, { ...key, person: 'person-1' });
    run(h, { ...key, id: 'k8', secretHash: 'y' });
    expect(h.query('keyById', { id: 'k9' })?.person).toBe('person-1');
    expect(h.query('keyById', { id: 'k8' })?.person).toBeNull();
  });

  test('has keys that cause no warning of their expiry', () => {
    const h = atLevel3();
    const expiresAtMs = START_MS + 30 * 86_400_000;
    const key = { type: 'create-key', name: 'laptop', role: 'admin', scope: null, expiresAtMs } as const;
    run(h, { ...key, id: 'k9', secretHash: 'z', person: 'person-1' });
    run(h, { ...key, id: 'k8', secretHash: 'y' });
    run(h, { type: 'touch-keys', uses: ['k8', 'k9'].map((id) => ({ id, atMs: expiresAtMs - 2 })) });
    expect(h.machine.expiringKeys(expiresAtMs - 1)).toEqual({ count: 1, firstMs: expiresAtMs });
  });
});

describe('changes', () => {
  const numbers = (h: Harness, namespace: string, key: string): unknown => {
    const { rows } = h.query('rangeRows', { range: [{ prefix: namespace, except: [], partitions: null }], cursor: null, bytesMax: 1e9 });
    return rows.flatMap((row) => (row.kind === 'revision' && row.key === key ? [row.changes] : [])).at(-1);
  };

  test('have numbers from level 3 on, one for a command, and what was there before counts as changed then', () => {
    const h = atLevel3();
    expect(numbers(h, 'old', 'k')).toEqual({ created: 2, last: 2 });
    run(h, write('a', [put('x', '1'), put('y', '1')]));
    run(h, { type: 'put-namespace', namespace: 'a', description: 'd', owner: null });
    run(h, write('a', [put('x', '2')]));
    run(h, write('a', [del('y')]));
    run(h, write('old', [put('k', '2')]));
    expect([numbers(h, 'a', 'x'), numbers(h, 'a', 'y'), numbers(h, 'old', 'k')]).toEqual([
      { created: 3, last: 4 },
      { created: 3, last: 5 },
      { created: 2, last: 6 },
    ]);
    run(h, write('a', [put('y', '2')]));
    run(h, { type: 'delete-namespace', namespace: 'a' });
    expect([numbers(h, 'a', 'x'), numbers(h, 'a', 'y')]).toEqual([
      { created: 3, last: 8 },
      { created: 7, last: 8 },
    ]);
  });
});
