/** An encrypted cluster stores no URL and no signing secret of a webhook in plaintext. */
import { expect, onTestFinished, test } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import { idOfKey } from '../../libraries/encryption/keyring.ts';
import { encryptWebhook } from './encryption.ts';
import type { CommandBody } from '../../state/types.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from '../encryption/testing/encryption-fixture.ts';
import { expectProblem } from '../../http/testing/suite-api.ts';
import { HOOK, HOOKS } from './testing/webhook-fixture.ts';
import { WebhookReceiver } from './testing/webhook-receiver.ts';

async function start() {
  const t = await EncryptionFixture.start({ settings: { webhookAllow: ['127.0.0.1'] } });
  const receiver = await WebhookReceiver.start();
  onTestFinished(() => receiver.stop());
  const engine = t.fixture.apis.cluster.engine('n1');
  const create = async (path = HOOK): Promise<string> => String((await t.fixture.api.put(path, { url: receiver.url })).json['secret']);
  /** Stores a revision of `hook` as it is. */
  const store = (content: string | null, expectedEpoch = engine.read('default', { type: 'guard' }).data): void => {
    const body: CommandBody = { type: 'put-document', kind: 'webhook', name: 'hook', expectedEpoch, content, message: '', weakens: false };
    t.fixture.apis.cluster.append({
      level: COMMAND_LEVEL_MAX,
      actor: { keyId: '', name: 'confman' },
      requestId: '',
      idempotency: null,
      body,
    });
  };
  const content = (): string | null => engine.read('default', { type: 'documents', kind: 'webhook' }).data.rows[0]?.content ?? null;
  const plaintext = (): readonly string[] => ['hidden-path', 'whsec_'].flatMap((text) => t.tablesWith(text));
  return { t, api: t.fixture.api, receiver, engine, create, store, content, plaintext };
}

test('old, deleted and new revisions follow an activation and a rotation, and work without the old key', async () => {
  const { t, api, receiver, create, plaintext } = await start();
  const first = await create();
  await create(`${HOOKS}/deleted`);
  await api.delete(`${HOOKS}/deleted`);
  expect(plaintext()).toHaveLength(2);
  await t.activate(OLD_KEY);
  await t.settle();
  const rotate = async (): Promise<string> =>
    String((await api.post(`${HOOK}/rotate`, undefined, { headers: { 'idempotency-key': 'once' } })).json['secret']);
  const second = await rotate();
  await create(`${HOOKS}/new`);
  expect(plaintext()).toEqual([]);
  await t.activate(NEW_KEY);
  await t.settle();
  t.distribute([NEW_KEY]);
  expect(t.tablesWith(Buffer.from(`01${idOfKey(OLD_KEY)}`, 'hex').toString('base64'))).toEqual([]);
  expect(await rotate()).toBe(second);
  expect((await api.post(`${HOOK}/test`, undefined)).json).toMatchObject({ ok: true });
  for (const secret of [first, second]) expect(receiver.messages(secret)).toHaveLength(1);
  t.distribute([OLD_KEY]);
  expectProblem(await api.put(`${HOOKS}/another`, { url: receiver.url }), 'encryption-key-missing');
  expect(plaintext()).toEqual([]);
});

test('stored plaintext is encrypted and scrubbed, and the status is not idle before', async () => {
  const { t, create, store, content, plaintext } = await start();
  await create();
  const old = content();
  await t.activate(OLD_KEY);
  await t.settle();
  for (let revision = 0; revision < 120; revision += 1) store(old);
  expect((await t.status()).phase).toBe('rewriting');
  for (let round = 0; round < 2; round += 1) await t.step();
  expect([plaintext(), (await t.status()).phase]).toEqual([[], 'scrubbing']);
  await t.settle();
  expect((await t.status()).phase).toBe('idle');
  // A change that was prepared before the activation is refused, but is in the log.
  store(old, 0);
  expect([plaintext(), (await t.status()).phase]).toEqual([[], 'scrubbing']);
});

test('an altered webhook stops no rotation, and can be deleted', async () => {
  const { t, api, engine, create, store } = await start();
  await t.activate(OLD_KEY);
  store(encryptWebhook(engine.keyring, idOfKey(OLD_KEY), 'another', '{}'));
  await t.activate(NEW_KEY);
  await t.settle();
  expectProblem(await api.get(HOOKS), 'decryption-failed');
  expect((await api.delete(HOOK)).status).toBe(200);
  expect(await create()).toMatch(/^whsec_/);
});
