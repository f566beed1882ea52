import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { choose, click, expectNoDialog, expectText, fill, press, the, user } from '../testing/page.ts';
import { catchDownload } from '../testing/steps.ts';

const test = consoleTest();

const DOCUMENT = the('textbox', /^Document/);
const preview = the('region', 'Preview');

test('imports one profile of Spring, and the extensions of PHP', async ({ as, api, namespace }) => {
  await api.fill(namespace, { 'server.port': 80 });
  await as('editor', paths.namespace(namespace));
  await choose('More actions', /^Import/);
  await fill(DOCUMENT, 'server: {port: 8080}\n---\nspring.config.activate.on-profile: prod\nserver.port: 80\n');
  await fill(the('textbox', /^Spring profiles/), 'prod');
  await expectText(preview, 'Unchanged 1');

  await fill(DOCUMENT, '[PHP]\nextension=curl\nextension=gd\n');
  await user.selectOptions(the('combobox', /^Format/)(), 'ini');
  await expectText(the('dialog'), /line 3 repeats the name of line 2.*dialect/);
  await user.selectOptions(the('combobox', /^Dialect/)(), 'php');
  await expectText(preview, 'Invalid 0');
  await press(/^Import 1 key/);
  await expectNoDialog();
  expect(JSON.parse((await api.entry(namespace, 'PHP/extension')).value ?? '')).toEqual(['curl', 'gd']);
});

test('says what an import would change before it does, and exports what comes back', async ({ as, api, namespace }) => {
  await api.fill(namespace, { same: 'x', limit: 10 });
  await as('editor', paths.namespace(namespace));
  await choose('More actions', /^Import/);
  await fill(DOCUMENT, 'same: x\nlimit: 20\nnew: true\n/bad: 1\n');
  for (const label of ['New 1', 'Changed 1', 'Unchanged 1', 'Invalid 1']) await expectText(preview, label);
  await click(the('checkbox', /^Overwrite/));
  await press(/^Import 1 key/);
  await expectNoDialog();
  expect((await api.entry(namespace, 'limit')).value).toBe('10');

  const download = catchDownload();
  await choose('More actions', /^Export/);
  await click(the('radio', /^\.env/));
  await press('Download');
  const content = await download();
  expect(content).toContain('# confman: {"key":"limit","type":"number"}\nlimit=10\n');
  expect(content).toContain('# confman: {"key":"new","type":"boolean"}\nnew=true\n');

  // All of it comes back, types too, over a change and a deletion.
  await api.client.config.put(namespace, 'limit', { value: 'none', type: 'text' });
  await api.client.config.delete(namespace, 'new');
  await choose('More actions', /^Import/);
  await fill(DOCUMENT, content);
  for (const label of ['New 1', 'Changed 1', 'Unchanged 1']) await expectText(preview, label);
  await press(/^Import 2 keys/);
  await expectNoDialog();
  expect(await api.entry(namespace, 'limit')).toMatchObject({ value: '10', type: 'number' });
  expect(await api.entry(namespace, 'new')).toMatchObject({ value: 'true', type: 'boolean' });
});
