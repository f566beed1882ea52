import { paths } from '../../components/shell/paths.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';
import { expect, test } from '../support/fixtures.ts';

test.use({ tolerated: /status of 4(?:00|12|22)/ });

test('unsaved settings survive a reload and a concurrent change, and errors stand at their field', async ({ as, api, namespace }) => {
  const service = `${namespace}/shop`;
  await api.fill(`${service}/prod`, { pool: 5 });
  // With an inherited rule, the page has all its parts for the check of accessibility.
  await api.client.policies.put(namespace, { schemas: [{ keys: 'pool', schema: { maximum: 10 } }] });
  const page = await as('admin', { at: paths.settings(service) });
  const settings = new SettingsPage(page);
  await settings.fill('Rollout in shop', 'Stages', '50%, 100%');
  await settings.fill('Label in shop', 'Label', 'mine');
  await settings.fill('Rollout in shop', 'Bake time per stage', 'soon');
  await page.reload();
  await expect(settings.cell('Label in prod')).toContainText('mine');
  await settings.edit('Rollout in shop');
  await expect(settings.field('Bake time per stage')).toHaveAccessibleDescription(/from 1s to 6h/);
  await settings.fill('Rollout in shop', 'Bake time per stage', '1m');
  await api.client.policies.put(service, { label: 'theirs', required: ['pool'], rollout: { timeout: '9m' } });
  await expect(settings.unsaved).toContainText('is now: theirs');
  await expectUsableEverywhere(page);
  await page.getByRole('button', { name: 'Keep mine' }).click();
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  await expect(settings.unsaved).toBeHidden();
  expect((await api.client.policies.get(service, { consistency: 'linearizable' })).data.own?.policy).toEqual({
    label: 'mine',
    required: ['pool'],
    rollout: { stages: [50, 100], bake: '1m', timeout: '9m' },
  });
});
