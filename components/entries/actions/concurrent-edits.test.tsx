import { expect } from 'vitest';
import { paths } from '../../shell/paths.ts';
import { consoleTest } from '../../testing/console-test.ts';
import { choose, click, dialog, expectNo, expectText, field, fill, main, press, the } from '../../testing/page.ts';
import { expectOf, submitDialog } from '../../testing/steps.ts';

const test = consoleTest();

const DESCRIPTION = the('textbox', 'Description');
const describing = (description: string, ifDescription?: string) => ({
  operations: [{ op: 'describe' as const, key: 'pool', description, ifDescription }],
});

test('the description of a key outlasts a change of tab, and does not overwrite one that arrives during the save', async ({
  as,
  api,
  namespace,
}) => {
  await api.fill(namespace, { pool: 5 });
  const tab = await as('editor', paths.entry(namespace, 'pool'));
  await press('Edit description');
  await fill(DESCRIPTION, 'Mine');
  await click(the('link', 'History'));
  await expectNo('textbox', 'Description');
  await choose('1 unsaved', `Description of pool in ${namespace}`);
  await expectOf(DESCRIPTION).toHaveValue('Mine');

  const release = tab.hold(/^POST .*batch/);
  await press('Save');
  await api.client.config.batch(namespace, describing('Theirs'));
  release();
  await expectText(main, 'Description is now: Theirs');
  expect((await api.entry(namespace, 'pool')).description).toBe('Theirs');
  await press('Keep mine: Description');
  // A new value is no conflict.
  await api.fill(namespace, { pool: 6 });
  await press('Save');
  await expectNo('textbox', 'Description');
  await expectNo('button', /unsaved/);
  expect(await api.entry(namespace, 'pool')).toMatchObject({ description: 'Mine', value: '6' });
});

test('a description is not proposed over one that its author has not seen', async ({ as, api, namespace }) => {
  const { config, policies, changeRequests } = api.client;
  await api.fill(namespace, { pool: 5 });
  await as('editor', paths.entry(namespace, 'pool'));
  await press('Edit description');
  await fill(DESCRIPTION, 'Mine');
  await config.batch(namespace, describing('Theirs'));
  const conflict = { code: 'version-conflict' };
  await expect(config.dryRunBatch(namespace, describing('Late', ''))).rejects.toMatchObject(conflict);
  await expect(changeRequests.create(namespace, { title: 'Late', ...describing('Late', '') })).rejects.toMatchObject(conflict);
  await policies.put(namespace, { review: { approvals: 1 } }, { confirm: true });
  await press('Propose');
  await press('Keep mine: Description');
  await press('Propose');
  await expectText(dialog, 'Description: Mine');
  await submitDialog();
  await expectNo('button', /unsaved/);
});

test.for([{ op: 'describe' }, { op: 'put', value: '5' }] as const)(
  'a request to $op shows a description that was saved after its proposal, before it can replace it',
  async (operation, { as, api, namespace }) => {
    const { config, changeRequests } = api.client;
    await api.fill(namespace, { pool: 5 });
    const { data } = await changeRequests.create(namespace, {
      title: 'Describe',
      operations: [{ ...operation, key: 'pool', description: 'Mine' }],
    });
    await as('admin', paths.request(data));
    await expectText(main, 'Description: Mine');
    await config.batch(namespace, describing('Theirs'));
    await expect(changeRequests.publish(data, { iteration: 1 })).rejects.toMatchObject({ code: 'out-of-date' });
    await press('Resolve pool');
    await expectText(dialog, 'Somebody has changed its description to: Theirs');
    await submitDialog();
    await changeRequests.publish(data, { iteration: 2 });
    expect(await api.entry(namespace, 'pool')).toMatchObject({ description: 'Mine', revision: 1 });
  },
);

test.for(['Duplicate', 'Rename'])(
  '%s does not change a namespace that is created during the save',
  async (action, { as, api, namespace }) => {
    const target = `${namespace}-copy`;
    await api.fill(namespace, { pool: 5 });
    const tab = await as('admin', paths.namespace(namespace));
    await choose('More actions', new RegExp(`^${action} namespace`));
    await fill('New path', target);
    const release = tab.hold(/^PUT \S*-copy(?!\/)/);
    await press(action, dialog);
    await expect.poll(() => tab.sent(/^PUT \S*-copy(?!\/)/)).toHaveLength(1);
    await api.client.namespaces.put(target, { owner: 'ops' });
    release();
    await expectText(dialog, /Not saved.*already exists/);
    expect((await api.client.namespaces.get(target)).data).toMatchObject({ owner: 'ops', entries: 0 });
    expect(await api.values(namespace)).toEqual({ pool: '5' });
  },
);

test('an edit of a namespace keeps the owner that somebody else has set', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5 });
  const tab = await as('admin', paths.namespace(namespace));
  await choose('More actions', /^Edit description and owner/);
  await fill(/^What is it for/, 'Mine');
  await api.client.namespaces.put(namespace, { owner: 'ops' });
  await press('Save');
  await expectText(dialog, 'Owner is now: ops');
  expect(field(/^Who is responsible/)()).toHaveValue('ops');
  await submitDialog();
  expect((await api.client.namespaces.get(namespace)).data).toMatchObject({ description: 'Mine', owner: 'ops' });
  expect(tab.sent(/^PUT /).at(-1)?.body).toBe('{"description":"Mine"}');
});

test('a new environment does not change one that is created during the save', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(`${namespace}/dev`, { pool: 5 });
  const tab = await as('admin', paths.service(namespace));
  await choose('More actions', /^Add environment/);
  await fill('Path', prod);
  await fill(/^Who is responsible/, 'mine');
  const release = tab.hold(/^PUT /);
  await press('Create environment');
  await expect.poll(() => tab.sent(/^PUT /)).toHaveLength(1);
  await api.client.namespaces.put(prod, { owner: 'ops' });
  release();
  await expectOf(field('Path')).toHaveAccessibleDescription('This name is already in use.');
  expect((await api.client.namespaces.get(prod)).data.owner).toBe('ops');
});
