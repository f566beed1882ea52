import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { runInstances } from '../testing/actors.ts';
import { consoleTest } from '../testing/console-test.ts';
import { dialog, expectText, main, press } from '../testing/page.ts';
import { submitDialog } from '../testing/steps.ts';

const test = consoleTest({ runsJobs: true });
const NO_BAKE = 'It undoes a recent change, so each stage ends as soon as';

test('the review and the request of a recent undo show a plan without bake times', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 40 });
  await api.client.config.put(namespace, 'pool', { value: '0', message: 'Tune' });
  await api.client.policies.put(namespace, { review: { approvals: 1 }, rollout: { required: true, bake: '2m' } }, { confirm: true });
  await runInstances(api, namespace);
  await as('editor', paths.changes(namespace));
  await press(/^Revert “Tune/);
  await expectText(dialog, NO_BAKE);
  expect(dialog()).not.toHaveTextContent('Bake time');
  await submitDialog();
  await expectText(main, new RegExp(`Rolls out after approval.*${NO_BAKE}`));
});

test('the restore of a revision shows that plan too', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 40 });
  await api.client.config.delete(namespace, 'pool');
  await api.client.policies.put(namespace, { rollout: { required: true, bake: '2m' } });
  await runInstances(api, namespace);
  await as('editor', paths.deleted(namespace));
  await press(/^Restore/);
  await expectText(dialog, NO_BAKE);
});
