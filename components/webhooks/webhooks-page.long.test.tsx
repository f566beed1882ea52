import { expect, onTestFinished } from 'vitest';
import { WebhookReceiver } from '../../server/features/webhooks/testing/webhook-receiver.ts';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
  all,
  choose,
  click,
  dialog,
  expectNo,
  expectNoDialog,
  expectText,
  field,
  fill,
  find,
  isDisabled,
  main,
  press,
  select,
  submitButton,
  the,
  user,
} from '../testing/page.ts';

const test = consoleTest({ runsJobs: true, settings: { webhookAllow: ['127.0.0.1'] } });

const INVALID_URL = 'ftp://127.0.0.1/hook';

async function startReceiver(): Promise<WebhookReceiver> {
  const receiver = await WebhookReceiver.start();
  onTestFinished(() => receiver.stop());
  return receiver;
}

test('creates a webhook, tests it, shows a failed delivery, and edits, pauses and deletes it', async ({ as, api }) => {
  const receiver = await startReceiver();
  const tab = await as('admin', paths.webhooks);
  await press('New webhook');
  await fill('Name', 'deploys');
  await fill('URL', INVALID_URL);
  await fill('Only in these namespaces', 'shop');
  await press('Save');
  await expectText(dialog, 'expected a URL such as');
  await fill('URL', receiver.url);
  await press('Save');
  const { value: secret } = (await find(field('Secret'))) as HTMLInputElement;
  await click(the('checkbox'));
  await press('Done');

  const heading = the('heading', /^deploys/);
  await press('Send test');
  await expectText(main, 'Test delivered: HTTP 204');
  expect(receiver.messages(secret).map(({ type }) => type)).toContain('webhook.test');
  receiver.status = 500;
  await api.fill('shop', { k: 'v' });
  await expectText(the('table'), 'HTTP 500');
  await expectText(heading, 'Failing');
  expect(main()).not.toHaveTextContent('Test delivered');
  await expectText(main, /Next retry at.*namespace.createdshop/);
  const reconnect = tab.intercept(/\/deliveries\//, () => {
    throw new TypeError('Failed to fetch');
  });
  await user.click(all('button', /^Payload/)[0]!);
  await expectText(dialog, 'Failed to fetch');
  reconnect();
  await expectText(dialog, '"namespace": "shop"');
  await user.keyboard('{Escape}');

  await choose('Actions for deploys', /^Edit/);
  await select('Format', 'Slack');
  await click(field(/One event per batch/));
  await click(field(/Reveals and refusals/));
  receiver.status = 410;
  await press('Save');
  await expectText(main, /Slack.*Reveals and refusals.*One event per batch/);
  await expectText(main, 'The receiver responded with 410 Gone');
  receiver.status = 204;
  await press('Resume');
  await press('Pause');
  await expectText(heading, 'Paused');
  await choose('Actions for deploys', /^Delete/);
  await press(/^Delete/, dialog);
  await expectNoDialog();
  await expectNo('heading', /^deploys/);
});

test('keeps the dialog open while saving, sends once, and keeps the input after an error', async ({ as }) => {
  const tab = await as('admin', paths.webhooks);
  const release = tab.hold(/\/webhooks\/held/);
  await press('New webhook');
  await fill('Name', 'held');
  await fill('URL', INVALID_URL);
  the('button', 'Save')().focus();
  await user.keyboard('{Enter}');
  expect(await find(the('button', 'Working…'))).toHaveFocus();
  await user.keyboard('{Enter}{Escape}');
  expect(the('button', 'Cancel', dialog)()).toBeDisabled();

  release();
  await expectText(dialog, 'expected a URL such as');
  expect(await find(the('button', 'Save'))).toHaveFocus();
  expect(field('Name')()).toHaveValue('held');
  expect(tab.sent(/\/webhooks\/held/)).toHaveLength(1);
});

test('shows what somebody else has saved meanwhile, and sends only what the user keeps', async ({ as, api }) => {
  const { webhooks } = api.client;
  const { url } = await startReceiver();
  await webhooks.put('shared', { url, paused: true });
  const tab = await as('admin', paths.webhooks);
  await choose('Actions for shared', /^Edit/);
  await fill('Only in these namespaces', 'mine');
  await click(field(/One event per batch/));
  await webhooks.put('shared', { namespaces: ['theirs'], format: 'slack' });
  await press('Save');
  await expectText(dialog, /Format is now: Slack.*Namespaces is now: theirs/);
  expect(field('Format')()).toHaveValue('slack');
  expect(isDisabled(submitButton)).toBe(true);
  expect((await webhooks.get('shared')).data).toMatchObject({ namespaces: ['theirs'], batch: false });

  await press('Use theirs: Namespaces');
  // A version that changes no field of the form does not stop the save.
  await webhooks.rotate('shared');
  await press('Save');
  await expectNoDialog();
  expect((await webhooks.get('shared')).data).toMatchObject({ namespaces: ['theirs'], format: 'slack', batch: true });
  expect(tab.sent(/^PUT .*webhooks/).at(-1)?.body).toBe('{"batch":true}');

  await choose('Actions for shared', /^Edit/);
  await fill('URL', `${url}?mine`);
  await webhooks.put('shared', { url: `${url}?theirs` });
  await press('Save');
  await press('Keep mine: URL');
  await webhooks.delete('shared');
  await press('Save');
  await expectText(dialog, 'somebody else has deleted it');
  await expect(webhooks.get('shared')).rejects.toMatchObject({ status: 404 });
});

test('puts errors at their fields', async ({ as, api }) => {
  const { url } = await startReceiver();
  await api.client.webhooks.put('taken', { url, paused: true });
  await as('admin', paths.webhooks);
  await press('New webhook');
  await fill('Name', 'taken');
  await fill('URL', `${url}?other`);
  for (const box of all('checkbox')) if ((box as HTMLInputElement).checked) await click(box);
  await press('Save');
  await expectText(the('group', 'Events'), 'choose at least one event');
  expect(dialog()).not.toHaveTextContent('/events');
  await click(field('Values'));
  await expectNo('alert');
  await press('Save');
  await expectText(dialog, 'Not saved. Check: Name');
  expect(field('Name')()).toHaveAccessibleDescription('This name is already in use.');
});
