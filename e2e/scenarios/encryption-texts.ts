/** No file has a redacted text, and no file of an encrypted cluster has the URL or the signing secret of a webhook. */
import { randomBytes } from 'node:crypto';
import { describe, expect, onTestFinished, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { EventReader } from '../../server/http/testing/sse.ts';
import { WebhookReceiver } from '../../server/features/webhooks/testing/webhook-receiver.ts';
import { expectEqualContents } from '../cluster/convergence.ts';
import { until } from '../../testing/harness/until.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from '../encryption/fixture.ts';
import type { LogKind } from '../encryption/logs.ts';
import { Markers } from '../encryption/markers.ts';
import { envelopeTraces, findTraces, type Trace } from '../encryption/traces.ts';

const HOOK = '/api/v1/webhooks/deploy';
const REQUEST = '/api/v1/namespaces/shop/change-requests';
const trace = (of: string, text: string): Trace => ({ kind: 'value', of, bytes: Buffer.from(text) });

export function textTests(log: LogKind): void {
  describe.runIf(log.isInstalled)(log.title, () => {
    test('a redaction leaves the text in no file and in no response', async () => {
      const fixture = await EncryptionFixture.start(log, { nodes: 2 });
      const text = randomBytes(12).toString('hex');
      const traces = [trace('password', text)];
      await fixture.ok('POST', REQUEST, { title: `Edited ${text}`, operations: [{ op: 'put', key: 'other', value: 'v' }] });
      await fixture.ok('POST', `${REQUEST}/1/edits`, { iteration: 1, title: 'Clean' });
      await fixture.ok('POST', `${REQUEST}/1/comments`, { iteration: 2, text });
      if (fixture.store === undefined) await fixture.move('shop', 'other');
      const start = await fixture.ok('PUT', entryPath('shop', 'first'), { value: 'v' });
      await fixture.ok('PUT', entryPath('shop', 'k'), { value: 'v', message: `Set to ${text}` });
      const paths = [entryPath('shop', 'k'), `${entryPath('shop', 'k')}/history`, `${REQUEST}/1`, '/api/v1/audit'];
      const showing = async (): Promise<number> => {
        let count = 0;
        for (const path of paths) for (const _ of fixture.running) if ((await fixture.ok('GET', path)).text.includes(text)) count += 1;
        for (const node of fixture.running) {
          const headers = { 'x-api-key': fixture.cluster.adminKey, 'last-event-id': start.token };
          const watch = await EventReader.open(`${node.url}/api/v1/watch?namespace=shop`, headers);
          if (JSON.stringify(await watch.next(({ event }) => event === 'change')).includes(text)) count += 1;
          watch.close();
        }
        return count;
      };
      expect(await showing()).toBe(10);
      expect((await findTraces(fixture, traces)).join()).toMatch(/n2\/state.*backup/);
      await fixture.ok('POST', '/api/v1/redactions?confirm=true', { text });
      expect(await showing()).toBe(0);
      await fixture.idle();
      expect(await findTraces(fixture, traces)).toEqual([]);
      await expectEqualContents(fixture.running);
    });

    test('webhooks are encrypted by an activation, and deliver after a rotation without the old key', async () => {
      const receiver = await WebhookReceiver.start();
      onTestFinished(() => receiver.stop());
      const fixture = await EncryptionFixture.start(log, { nodes: 1, flags: ['--webhook-allow', '127.0.0.1'] });
      const markers = new Markers(fixture, 'shop');
      await markers.put('before');
      const secrets = [String((await fixture.ok('PUT', HOOK, { url: receiver.url, events: ['config.created'] })).json['secret'])];
      const traces = (): Trace[] => [trace('url', 'hidden-path'), ...secrets.map((secret) => trace('secret', secret.slice(6)))];
      expect(await findTraces(fixture, traces())).toEqual(expect.arrayContaining(['value of url in backup', 'value of secret in backup']));
      await fixture.distribute([OLD_KEY, NEW_KEY]);
      await fixture.activate(OLD_KEY);
      await fixture.idle();
      secrets.push(String((await fixture.ok('POST', `${HOOK}/rotate`)).json['secret']));
      expect(await findTraces(fixture, traces())).toEqual([]);
      await fixture.activate(NEW_KEY);
      await fixture.idle();
      for (const node of fixture.running) fixture.writeKeys(node, [NEW_KEY]);
      await fixture.restart();
      await markers.put('after');
      for (const secret of secrets) await until('it is delivered', () => receiver.messages(secret).length === 1);
      expect(await findTraces(fixture, [...traces(), ...envelopeTraces(OLD_KEY)])).toEqual([]);
      await expectEqualContents(fixture.running);
    });
  });
}
