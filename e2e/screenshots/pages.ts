import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { ServicePage } from '../pages/service-page.ts';
import type { Api } from '../support/api.ts';
import { acceptInvitation } from '../support/invitation.ts';

/** A screenshot of the demo that the documentation uses. */
export interface Screenshot {
  /** File name without extension. Its suffix selects the theme or the phone's screen. */
  readonly name: `${string}-${'light' | 'dark' | 'phone'}`;
  readonly path: string;
  /** Text that appears when the page has loaded. */
  readonly loaded: string;
  readonly prepare?: (page: Page, api: Api) => Promise<void>;
}

const SERVICE = 'shop/checkout';
export const PROD = `${SERVICE}/prod`;
const SOURCE = 'shop/shared/prod';

export const SCREENSHOTS: readonly Screenshot[] = [
  { name: 'home-light', path: paths.home, loaded: '2 healthy' },
  { name: 'new-service-light', path: paths.home, loaded: 'Add capacity', prepare: newService },
  { name: 'connect-light', path: `${paths.service(SERVICE)}?connect=1`, loaded: 'export CONFMAN_ENDPOINT' },
  { name: 'service-light', path: paths.service(SERVICE), loaded: 'up to date', prepare: editCells },
  { name: 'service-dark', path: paths.service(SERVICE), loaded: 'db/pool-size' },
  { name: 'service-phone', path: paths.service(SERVICE), loaded: 'db/pool-size' },
  { name: 'new-key-light', path: paths.service(SERVICE), loaded: 'db/pool-size', prepare: newKey },
  { name: 'review-light', path: paths.service(SERVICE), loaded: 'db/pool-size', prepare: review },
  { name: 'entries-light', path: paths.namespace(PROD), loaded: 'up to date' },
  { name: 'reach-light', path: paths.namespace(SOURCE), loaded: 'Inherited by 3', prepare: reach },
  { name: 'text-light', path: paths.text(PROD), loaded: 'currency', prepare: editor },
  { name: 'entry-light', path: paths.entry(PROD, 'db/pool-size'), loaded: 'up to date' },
  { name: 'change-light', path: paths.changes(PROD), loaded: 'Revert', prepare: editor },
  { name: 'history-light', path: paths.history(PROD, 'limits'), loaded: 'Add capacity', prepare: editor },
  { name: 'clients-light', path: paths.clients(PROD), loaded: 'checkout-1' },
  {
    name: 'environments-light',
    path: paths.compare(`${SERVICE}/staging`, PROD),
    loaded: 'Select all leaves out',
    prepare: async (page) => page.getByRole('checkbox', { name: 'Select all' }).check(),
  },
  { name: 'cluster-dark', path: paths.cluster, loaded: 'Leader and followers' },
  // These come last, because they change the policy of production.
  { name: 'settings-light', path: paths.namespace(PROD), loaded: 'currency', prepare: settings },
  { name: 'request-light', path: paths.service(SERVICE), loaded: 'currency', prepare: request },
];

async function editor(page: Page): Promise<void> {
  await page.locator('.cm-content').first().waitFor();
}

async function editCells(page: Page): Promise<void> {
  const service = new ServicePage(page);
  await service.edit('db/pool-size in staging', '40');
  await service.edit('payments/timeout-ms in prod', '3000');
  await page.getByRole('switch', { name: 'features/express in prod' }).click();
}

async function review(page: Page): Promise<void> {
  await editCells(page);
  const service = new ServicePage(page);
  await service.review.click();
  await service.dialog.getByRole('textbox').fill('Launch express checkout');
}

async function guardProduction({ client }: Api): Promise<void> {
  const schemas = [
    { keys: 'db/pool-size', schema: { type: 'integer', minimum: 1, maximum: 100 } },
    { keys: 'log-level', schema: { enum: ['debug', 'info', 'warn'] } },
  ];
  await client.policies.put(
    PROD,
    { label: 'production', colour: 'red', protected: true, review: { approvals: 1 }, schemas, inherits: [SOURCE] },
    { confirm: true },
  );
}

async function settings(page: Page, api: Api): Promise<void> {
  await guardProduction(api);
  // The rules of a source have to be at least as strict.
  const { own } = (await api.client.policies.get(SOURCE)).data;
  await api.client.policies.put(SOURCE, { ...own?.policy, rollout: { required: true } }, { confirm: true });
  await page.goto(new URL(paths.settings(SERVICE), page.url()).href);
  await page.getByRole('button', { name: 'Rollout in prod' }).click();
  await page.getByLabel('Require a rollout').check();
  await page.getByRole('button', { name: 'Done' }).click();
  await page.getByText('Not saved').waitFor();
}

async function request(page: Page, api: Api): Promise<void> {
  await guardProduction(api);
  await acceptInvitation(api, page.request, { username: 'ana', role: 'editor' });
  await page.reload();
  await review(page);
  await page.getByRole('button', { name: 'Save and propose' }).click();
  await page.getByRole('textbox', { name: 'Comment' }).fill('This has run on staging for a week without errors.');
  await page.getByRole('button', { name: 'Comment' }).click();
  await page.getByText('commented').waitFor();
  await acceptInvitation(api, page.request, { username: 'ben', role: 'editor' });
  await page.reload();
  await page.getByRole('button', { name: 'Approve and roll out' }).waitFor();
}

async function newKey(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'New key' }).click();
  await page.getByLabel('Key', { exact: true }).fill('payments/retries');
  await page.getByLabel('Value in dev').fill('1');
  await page.getByLabel('Value in prod').fill('3');
}

async function newService(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'New service' }).click();
  await page.getByLabel('Name', { exact: true }).fill('shop/shipping');
  await page.getByRole('textbox', { name: /^Document/ }).fill('CARRIER=dhl\nMAX_WEIGHT_KG=30\nTRACKING=true\nCARRIER_API_KEY=test-4f9a\n');
  await page.getByLabel('MAX_WEIGHT_KG in prod').fill('25');
}

async function reach(page: Page): Promise<void> {
  const table = new ServicePage(page);
  await table.edit('broker/url', 'amqps://broker-2.prod.example');
  await table.review.click();
  await table.dialog.getByText('inheriting namespaces').waitFor();
}
