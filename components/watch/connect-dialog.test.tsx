import { expect, onTestFinished } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { click, dialog, eventually, expectNoDialog, expectText, field, press, the, user } from '../testing/page.ts';

const test = consoleTest();

const command = the('figure', 'confman run');

async function createKey(): Promise<string> {
  await press('Create read-only key');
  await eventually(() => expect(field('API key')()).not.toHaveValue(''));
  return (field('API key')() as HTMLInputElement).value;
}

for (const reveal of [false, true])
  test(`Connect creates a key that ${reveal ? 'reveals' : 'skips'} restricted values, as chosen`, async ({ as, api, namespace }) => {
    await api.fill(namespace, { 'db/password': 'hunter2', pool: 5 });
    await api.client.policies.put(namespace, { restricted: ['db/password'] });
    await as('admin', paths.namespace(namespace));
    await press('Connect');
    await expectText(dialog, 'Restricted here: db/password');
    const choice = field(/May reveal restricted values/)() as HTMLInputElement;
    if (choice.checked !== reveal) await click(choice);
    const secret = await createKey();
    await expectText(dialog, reveal ? 'including its restricted values' : 'except its restricted values');
    expect(command().textContent.includes('--skip-restricted')).toBe(!reveal);
    const read = api.clientOf(secret).config.get(namespace, 'db/password');
    expect(await read.then(({ data }) => data.value).catch((error: unknown) => (error as { code: string }).code)).toBe(
      reveal ? 'hunter2' : 'reveal-required',
    );
    await user.keyboard('{Escape}');
    await press('Close anyway');
    await expectNoDialog();
  });

test('the default key of Connect reveals an inherited password, and none of another environment', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  await api.fill(namespace, { DB_PASSWORD: 'hunter2' });
  await api.fill(dev, { POOL: 5 });
  await api.fill(prod, { DB_PASSWORD: 'of production' });
  await api.client.policies.put(namespace, { sharedWith: [dev], restricted: ['DB_PASSWORD'] });
  await api.client.policies.put(dev, { inherits: [namespace] });
  await as('admin', paths.namespace(dev));
  await press('Connect');
  const secret = await createKey();
  expect(command()).not.toHaveTextContent('--skip-restricted');
  let password: unknown;
  const view = await api.clientOf(secret).subscribe(dev, { apply: ({ entries }) => void (password = entries.get('DB_PASSWORD')?.value) });
  onTestFinished(() => view.close());
  await eventually(() => expect(password).toBe('hunter2'));
  await expect(api.clientOf(secret).config.get(prod, 'DB_PASSWORD')).rejects.toMatchObject({ code: 'forbidden' });
});

test('Connect names a secret that only another environment masks, and admits what it has not checked', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  await api.client.policies.put(dev, { secret: ['licence'] });
  await api.fill(dev, { licence: 'abc', pool: 5 });
  await api.fill(prod, { region: 'north' });
  const tab = await as('admin', paths.namespace(prod));
  await press('Connect');
  await expectText(dialog, /Secrets missing in prod: licence(?!,)/);
  await api.fill(dev, Object.fromEntries(Array.from({ length: 1000 }, (_, at) => [`z${at}`, 1])));
  await expectText(dialog, 'Only the first 1000 keys that differ');
  expect(tab.requests.filter(({ address }) => /compare.*cursor=/.test(address))).toEqual([]);
});
