import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../../../testing/harness/until.ts';
import { WebhookReceiver } from '../../../features/webhooks/testing/webhook-receiver.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture({ runsJobs: true, settings: { webhookAllow: ['127.0.0.1'] } });
const out = async (line: string): Promise<string> => (await cli.confman(`webhooks ${line}`)).stdout;

test('manages a webhook from its creation to its deletion', async () => {
  const receiver = await WebhookReceiver.start();
  onTestFinished(() => receiver.stop());
  cli.write({ url: `${receiver.url}\n` });
  const [secret = ''] = /whsec_\S+/.exec(await out('put ci --url-file url --events config.created --scope shop')) ?? [];
  await cli.confman('put shop k v');
  await until('it is listed', async () => /config.created.*delivered: HTTP 204/.test(await out('deliveries ci')));
  expect(receiver.messages(secret)).toHaveLength(1);
  await out('pause ci');
  expect(await out("put ci --scope ''")).toBe('ci: saved\n');
  expect(await out('list')).toMatch(/ci +paused .* all +config.created/);
  await out('put ci --per batch');
  await out('resume ci');
  expect(await out('list')).toMatch(/ci +active .* batch/);
  expect(await out('rotate ci')).toContain('whsec_');
  receiver.status = 500;
  expect(await cli.confman('webhooks test ci')).toMatchObject({ code: 1, stdout: 'failed: HTTP 500\n' });
  receiver.status = 410;
  await cli.confman('put shop other v');
  await until('it is paused', async () => (await cli.confman('webhooks list')).stderr.includes('webhooks resume ci'));
  await out('rm ci');
  expect((await cli.confman('webhooks test ci')).stderr).toContain('there is no webhook ci');
});
