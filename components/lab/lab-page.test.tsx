import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { THREE_NODES } from '../testing/faults.ts';
import { click, dialog, expectNoDialog, expectText, isDisabled, main, press, the, user } from '../testing/page.ts';
import { expectOf } from '../testing/steps.ts';

const test = consoleTest({ ...THREE_NODES, lab: true });

test('isolates a node and reconnects it', async ({ as, api }) => {
  const dropped = async () => Promise.all(api.cluster.engines.map(async ({ lab }) => (await lab?.state())?.dropPeers));
  await as('admin', paths.lab);
  const network = the('switch', 'Network of n2');
  await click(network);
  await expectOf(network).not.toBeChecked();
  await expect.poll(dropped).toEqual([['n2'], [], ['n2']]);
  await press('Remove all faults');
  await expectOf(network).toBeChecked();
  await expect.poll(dropped).toEqual([[], [], []]);
});

test('lets a viewer see the page, and explains why they cannot run the experiment', async ({ as }) => {
  await as('viewer', paths.lab);
  await expectText(main, 'You can look, but not run experiments');
  expect(the('button', /^Write, then read/)()).toHaveAttribute('aria-disabled', 'true');
  await expectText(main, 'Only administrators inject faults');
});

test('runs by keyboard alone, and is cleaned up from the page', async ({ as, api }) => {
  await as('admin', paths.lab);
  await expectOf(the('button', /^Write, then read/)).not.toSatisfy(isDisabled);
  await user.keyboard('{Control>}{Enter}{/Control}');
  await expectText(main, 'The read returned the new value');
  await press('Delete that namespace');
  await press('Delete that namespace', dialog);
  await expectNoDialog();
  await expect(api.client.namespaces.get('confman/lab')).rejects.toMatchObject({ code: 'namespace-not-found' });
});
