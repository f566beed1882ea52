/** Level 5 stored webhooks in plaintext, even in an encrypted cluster. */
import { expect, onTestFinished, test } from 'vitest';
import { idOfKey } from '../../libraries/encryption/keyring.ts';
import type { CommandBody } from '../../state/types.ts';
import { EncryptionFixture, OLD_KEY } from '../encryption/testing/encryption-fixture.ts';
import { ShardsFixture } from '../shards/testing/shards-fixture.ts';
import type { StoredWebhook } from './model.ts';
import { HOOK } from './testing/webhook-fixture.ts';
import { WebhookReceiver } from './testing/webhook-receiver.ts';

test('a webhook that was stored in plaintext after an activation is encrypted once the level has risen, and still signs', async () => {
  const fixture = await ShardsFixture.start({ level: 5, settings: { webhookAllow: ['127.0.0.1'] } });
  const receiver = await WebhookReceiver.start();
  onTestFinished(async () => fixture.apis.close());
  onTestFinished(() => receiver.stop());
  const { cluster } = fixture.apis;
  const append = (body: CommandBody): number =>
    cluster.append({ level: 5, actor: { keyId: '', name: 'confman' }, requestId: '', idempotency: null, body });
  const t = new EncryptionFixture(fixture, new Map(), 'shop');
  t.distribute([OLD_KEY]);
  const expectedEpoch = append({ type: 'activate-key', keyId: idOfKey(OLD_KEY) });
  const hook: StoredWebhook = {
    id: '5b6d1ef031c9937de02aa8c2e3315134',
    secret: `whsec_${Buffer.alloc(32, 7).toString('base64')}`,
    previous: null,
    start: {},
    url: receiver.url,
    namespaces: [],
    events: ['config.created'],
    format: 'json',
    state: 'paused',
    history: 'earlier',
  };
  append({
    type: 'put-document',
    kind: 'webhook',
    name: 'hook',
    expectedEpoch,
    content: JSON.stringify(hook),
    message: '',
    weakens: false,
  });
  const plaintext = (): readonly string[] => ['hidden-path', 'whsec_'].flatMap((text) => t.tablesWith(text));

  cluster.raiseLevel();
  expect([plaintext(), (await t.status()).phase]).toEqual([['default.documents', 'default.documents'], 'rewriting']);
  await t.settle();
  expect([plaintext(), (await t.status()).phase]).toEqual([[], 'idle']);
  expect((await fixture.api.post(`${HOOK}/test`, undefined)).json).toMatchObject({ ok: true });
  expect(receiver.messages(hook.secret)).toHaveLength(1);
});
