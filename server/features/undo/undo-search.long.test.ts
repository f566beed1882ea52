/** A seeded search on the real API: after an undo, every entry of the change is restored, or was listed as kept for a true reason. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { operationOf } from '../../../lib/changes/operation.ts';
import { type ConfmanClient, createClient } from '../../../lib/client/create-client.ts';
import type { KeptEntry, UndoPlan } from '../../../lib/contract/schemas/undo.ts';
import { reviewFixture } from '../change-requests/testing/review-fixture.ts';

const make = reviewFixture();
const [SHARED, DEV, PROD, SOLO] = ['shop/shared', 'shop/dev', 'shop/prod', 'shop/solo'] as const;
const NAMESPACES: string[] = [SHARED, DEV, PROD, SOLO];
const ENTRIES = NAMESPACES.flatMap((namespace) => ['a', 'pin'].map((name) => ({ namespace, name })));
const ROLES = [
  { scope: NAMESPACES, reveal: true },
  { scope: NAMESPACES, reveal: false },
  { scope: [DEV, SOLO], reveal: true },
  { scope: [SHARED, PROD], reveal: true },
];

const value = fc.constantFrom('1', '2', '3', undefined, undefined);
const write = fc.record({ entry: fc.constantFrom(...ENTRIES), value });
const scenario = fc.record({
  initial: fc.tuple(...ENTRIES.map((entry) => fc.record({ entry: fc.constant(entry), value }))),
  change: fc.array(write, { minLength: 5, maxLength: 10 }),
  later: fc.array(write, { maxLength: 3 }),
  keep: fc.subarray(ENTRIES, { maxLength: 2 }),
  within: fc.option(fc.subarray(NAMESPACES, { minLength: 1 }), { nil: undefined, freq: 2 }),
  role: fc.nat(ROLES.length - 1),
});
type Scenario = typeof scenario extends fc.Arbitrary<infer T> ? T : never;
type Values = Map<string, string | undefined>;

const idOf = ({ namespace, key }: { readonly namespace: string; readonly key: string }): string => `${namespace} ${key}`;

/** Returns the entries that it has written, and the id of their change. */
async function writeAll(client: ConfmanClient, prefix: string, writes: Scenario['change'], values: Values) {
  // Writes of different groups are ordered by their time.
  await expect.poll(() => Date.now(), { interval: 1 }).toBeGreaterThan(Date.now());
  const written = new Set<string>();
  let change = '';
  for (const { entry, value: next } of writes) {
    const [namespace, key] = [entry.namespace, prefix + entry.name];
    const id = idOf({ namespace, key });
    if (values.get(id) === next) continue;
    const { meta } = await client.config.batch(namespace, {
      operations: [next === undefined ? { op: 'delete', key } : { op: 'put', key, value: next }],
    });
    change = meta.change ?? '';
    values.set(id, next);
    written.add(id);
  }
  return { written, change };
}

async function carryOut({ config }: ConfmanClient, { edits }: UndoPlan): Promise<void> {
  for (const edit of edits.toSorted((a, b) => Number(a.after === null) - Number(b.after === null))) {
    const revealed = edit.after?.source && (await config.getRevision(edit.namespace, edit.key, edit.after.source.revision)).data;
    const after = revealed === undefined ? edit.after : { value: revealed.value ?? '', type: revealed.type };
    await config.batch(edit.namespace, { operations: [operationOf({ ...edit, after })] });
  }
}

async function stored({ config }: ConfmanClient, prefix: string): Promise<Values> {
  const lists = await Promise.all(
    NAMESPACES.map(async (one) => config.list(one, { prefix, values: true, consistency: 'linearizable' }).all()),
  );
  return new Map(lists.flat().map((entry) => [idOf(entry), entry.value]));
}

async function setUp(): Promise<{ readonly admin: ConfmanClient; readonly editors: readonly ConfmanClient[] }> {
  const { fixture } = await make({});
  const clientOf = (key: unknown): ConfmanClient => createClient({ endpoints: [...fixture.urls], key: String(key) });
  const admin = clientOf(fixture.apis.adminKey);
  for (const namespace of NAMESPACES) await admin.config.put(namespace, 'other', { value: '1' });
  await fixture.group('g');
  await fixture.routed(PROD, 'g');
  await admin.policies.put('shop', { restricted: ['*pin'] }, { confirm: true });
  await admin.policies.put(SHARED, { sharedWith: ['shop'] }, { confirm: true });
  for (const consumer of [DEV, PROD]) await admin.policies.put(consumer, { inherits: [SHARED] }, { confirm: true });
  const keys = await Promise.all(
    ROLES.map(async (role, at) => fixture.api.post('/api/v1/keys', { name: `e${at}`, role: 'editor', ...role })),
  );
  return { admin, editors: keys.map(({ json }) => clientOf(json['secret'])) };
}

test('after an undo, every entry of the change is restored or was listed as kept', { timeout: 600_000 }, async () => {
  const { admin, editors } = await setUp();
  const seen = new Set<string>();
  let runs = 0;
  const check = async ({ initial, change: writes, later, keep: keptEntries, within, role }: Scenario): Promise<void> => {
    const prefix = `r${(runs += 1)}-`;
    const [editor, { scope, reveal }] = [editors[role]!, ROLES[role]!];
    const values: Values = new Map();
    await writeAll(admin, prefix, initial, values);
    const before = new Map(values);
    const { written, change } = await writeAll(admin.withChange(), prefix, writes, values);
    const edited = (await writeAll(admin, prefix, later, values)).written;
    const isReadable = (id: string): boolean => scope.some((namespace) => id.startsWith(`${namespace} `));
    fc.pre([...written].some(isReadable));
    const keep = keptEntries.map(({ namespace, name }) => ({ namespace, key: prefix + name }));
    const { data: plan } = await editor.planUndo({ change, within, keep });
    await carryOut(editor, plan);
    const after = await stored(admin, prefix);

    const kept = new Map(plan.kept?.map((one) => [idOf(one), one]));
    for (const [id, { namespace, key, reason }] of kept) {
      const partners = namespace === SOLO ? [] : namespace === SHARED ? [DEV, PROD] : [SHARED];
      const isTrue: Partial<Record<KeptEntry['reason'], boolean>> = {
        changed: edited.has(id),
        requested: keep.map(idOf).includes(id),
        outside: within?.includes(namespace) === false,
        restricted: !reveal && key.endsWith('pin'),
        consumer: partners.length > 0,
        linked: partners.some((partner) => kept.has(`${partner} ${key}`)),
      };
      expect([isTrue[reason], isReadable(id), after.get(id)], `${id} is kept: ${reason}`).toEqual([true, true, values.get(id)]);
      seen.add(reason);
    }
    // A consumer gets back the entry that was deleted last, which is that of a later edit if there is one.
    const givenBack = new Set(plan.edits.filter(({ warning }) => warning !== undefined).map(idOf));
    for (const id of values.keys()) {
      if (kept.has(id) || (givenBack.has(id) && edited.has(id))) continue;
      expect(after.get(id), id).toBe((written.has(id) && isReadable(id) ? before : values).get(id));
    }
    for (const id of keep.map(idOf)) expect(after.get(id), id).toBe(values.get(id));
    expect(plan.notes.some((note) => note.includes('cannot read'))).toBe(![...written].every(isReadable));
    for (const { namespace, name } of ENTRIES.filter((one) => one.namespace === DEV || one.namespace === PROD)) {
      const resolves = (state: Values): boolean => [namespace, SHARED].some((one) => state.get(`${one} ${prefix}${name}`) !== undefined);
      if (resolves(before) && resolves(values)) expect(resolves(after), `${namespace} keeps ${name}`).toBe(true);
    }
  };
  await fc.assert(fc.asyncProperty(scenario, check), { numRuns: Number(process.env['CONFMAN_SEEDS'] ?? 40), endOnFailure: true });
  expect([...seen]).toEqual(expect.arrayContaining(['changed', 'requested', 'outside', 'restricted']));
});
