import { expect } from 'vitest';
import { BATCH_OPERATIONS_MAX } from '../../lib/contract/batch-limits.ts';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { SHOWN_CHARS_MAX } from './import-source.tsx';
import { choose, click, dialog, expectNoDialog, expectText, fill, find, press, submitButton, the, user } from '../testing/page.ts';

const test = consoleTest();

const source = the('textbox', /^Document/);
const preview = the('list', /^Changes in/);
const documentOf = (length: number): string => Array.from({ length }, (_, at) => `K${at}=new`).join('\n');

test('a save is atomic up to the limit, and a larger one stays one change when a conflict interrupts it', async ({
  as,
  api,
  namespace,
}) => {
  await api.fill(namespace, { other: 1 });
  const tab = await as('editor', paths.namespace(namespace));
  const writes: { readonly size: number; readonly changeKey: string | null }[] = [];
  let duringSecond = '';
  tab.intercept(/\/batch(?!.*dryRun)/, async (request) => {
    const { operations } = JSON.parse(request.body!) as { operations: { key: string }[] };
    writes.push({ size: operations.length, changeKey: request.headers.get('x-confman-change-key') });
    if (writes.length !== 2) return;
    await expectText(dialog, '1,000 of 1,150 changes saved');
    duringSecond = dialog().textContent;
    await api.fill(namespace, { [operations[0]!.key]: 'theirs' });
  });
  await choose('More actions', /^Import/);
  const text = await find(source);
  await fill(text, documentOf(BATCH_OPERATIONS_MAX));
  await expectText(dialog, 'Saved together, or not at all.');
  await fill(text, documentOf(BATCH_OPERATIONS_MAX + 150));
  await expectText(dialog, 'not atomic');
  await click(submitButton);
  await expectText(dialog, 'theirs → new');
  await click(submitButton);
  await expectNoDialog();
  // The edits that are left are not reviewed again after each batch.
  expect(duringSecond).toContain('Saved in 2 batches');
  expect(writes.map(({ size }) => size)).toEqual([BATCH_OPERATIONS_MAX, 150, 150]);
  expect([...new Set(writes.map(({ changeKey }) => changeKey))]).toEqual([expect.any(String)]);
});

test('an import masks an expanded secret, and warns where flattening escapes a schema', async ({ as, api, namespace }) => {
  await api.fill(namespace, { name: 'shop' });
  await api.client.policies.put(namespace, { schemas: [{ keys: 'db', schema: { type: 'object' } }] });
  await as('editor', paths.namespace(namespace));
  await choose('More actions', /^Import/);
  await fill(source, 'DB_PASSWORD=hunter\nLOGIN=app/${DB_PASSWORD}\n');
  await expectText(preview, 'LOGIN');
  expect(preview()).not.toHaveTextContent('hunter');
  await fill(source, 'db:\n  pool: 500\n');
  await click(the('checkbox', /nested/i));
  await expectText(preview, 'The schema for db does not cover flattened keys');
});

test('an import hides a changed secret until it is revealed, and an export says that it has secrets', async ({ as, api, namespace }) => {
  await api.fill(namespace, { 'db/password': 'hunter-1' });
  await as('editor', paths.namespace(namespace));
  await choose('More actions', /^Import/);
  await fill(source, 'db/password: hunter-2\n');
  await expectText(preview, '••••');
  expect(preview()).not.toHaveTextContent('hunter');
  await press('Show the value of db/password', preview);
  await expectText(preview, 'hunter-1 → hunter-2');
  await user.keyboard('{Escape}');
  await press('Discard input');
  await choose('More actions', /^Export/);
  await expectText(dialog, 'passwords and other secrets included');
});

test('a repeated key is imported with its last value, and not listed as invalid', async ({ as, api, namespace }) => {
  await api.fill(namespace, { other: 1 });
  await as('editor', paths.namespace(namespace));
  await choose('More actions', /^Import/);
  await fill(source, 'LEVEL=info\nLEVEL=debug\n');
  await expectText(the('region', 'Preview'), /Invalid 0.*Line 1: LEVEL: it occurs more than once/);
  await press(/^Import 1 key/);
  await expectNoDialog();
  expect((await api.entry(namespace, 'LEVEL')).value).toBe('debug');
});

test('errors and left-out keys stand beside the button of a new service, outside the fields that scroll', async ({
  as,
  api,
  namespace,
}) => {
  await api.fill(`${namespace}-other`, { pool: 1 });
  await as('admin', paths.home);
  await press('New service');
  for (const [text, error] of [
    ['POOL=5\nstray line\n', /line 2 is not NAME=value/],
    ['POOL=5\nA//B=1\n', /will not be imported.*A\/\/B/],
  ] as const) {
    await fill(source, text);
    await expectText(dialog, error);
    expect(source().closest('fieldset')).not.toHaveTextContent(error);
  }
});

test('a long file is imported without being laid out in the text field', async ({ as, api, namespace }) => {
  await api.fill(namespace, { other: 1 });
  await as('editor', paths.namespace(namespace));
  await choose('More actions', /^Import/);
  await find(source);
  const input = dialog().querySelector<HTMLInputElement>('input[aria-label="Choose a file"]')!;
  const value = 'x '.repeat(SHOWN_CHARS_MAX / 2);
  const file = Object.assign(new File([JSON.stringify({ long: value })], 'long.json'), { webkitRelativePath: '' });
  await user.upload(input, file);
  await expectText(dialog, 'long.json is too long to edit here');
  // A browser reports no change if the chosen file is chosen again.
  expect(input.files).toHaveLength(0);
  expect(dialog().querySelector('textarea')).toBeNull();
  await expectText(dialog, 'Import 1 key');
  await click(submitButton);
  await expectNoDialog();
  expect((await api.entry(namespace, 'long')).value).toBe(value);
});
