/** Sample data for `confman up --demo`: three services of an online shop, each with dev, staging and prod, and values that they share. */
import type { ConfmanClient } from '../../../../../lib/client/create-client.ts';
import type { Snapshot } from '../../../../../lib/client/view/state.ts';
import type { EntryType } from '../../../../../lib/contract/model.ts';
import type { Invitation } from '../../../../../lib/contract/schemas/users.ts';

const ENVIRONMENTS = ['dev', 'staging', 'prod'] as const;

/** A key with its values in dev, staging and prod. A single value applies to all three, and null means missing. */
type Row = readonly [key: string, type: EntryType, ...values: (string | null)[]];

interface Service {
  readonly path: string;
  readonly description: string;
  readonly owner: string;
  readonly rows: readonly Row[];
}

const limits = (perMinute: number, burst: number): string => `${JSON.stringify({ perMinute, burst }, null, 2)}\n`;

const SHARED_PATH = 'shop/shared';

const SERVICES: readonly Service[] = [
  {
    path: 'shop/checkout',
    description: 'Cart, payment and order confirmation',
    owner: 'Payments team',
    rows: [
      ['currency', 'text', 'EUR'],
      ['db/password', 'text', 'demo-dev', 'demo-staging', 'demo-prod'],
      ['db/pool-size', 'number', '5', '20', '20'],
      ['db/url', 'text', 'postgres://localhost/checkout', 'postgres://db.staging.example/checkout', 'postgres://db.prod.example/checkout'],
      ['features/express', 'boolean', 'true', 'true', 'false'],
      ['features/gift-cards', 'boolean', 'true', 'true', null],
      ['legacy/endpoint', 'text', null, null, 'https://old.shop.example/pay'],
      ['limits', 'json', limits(600, 60), limits(600, 60), limits(120, 20)],
      ['log-level', 'text', 'debug', 'info', 'warn'],
      ['payments/api-key', 'text', 'demo-test-key', 'demo-test-key', 'demo-live-key'],
      ['payments/timeout-ms', 'number', '3000', '3000', '8000'],
    ],
  },
  {
    path: 'shop/search',
    description: 'Product search and suggestions',
    owner: 'Discovery team',
    rows: [
      ['index/replicas', 'number', '0', '1', '2'],
      ['index/url', 'text', 'http://localhost:9200', 'https://index.staging.example', 'https://index.prod.example'],
      ['log-level', 'text', 'debug', 'info', 'warn'],
      ['page-size', 'number', '24'],
      ['synonyms', 'yaml', 'sofa: [couch, settee]\nsneakers: [trainers]\n'],
    ],
  },
  {
    path: 'shop/storefront',
    description: 'The public website',
    owner: 'Web team',
    rows: [
      ['banner', 'text', 'Free shipping on orders over 50 EUR'],
      ['cdn/url', 'text', 'http://localhost:8080', 'https://cdn.staging.example', 'https://cdn.prod.example'],
      ['features/reviews', 'boolean', 'true', null, null],
      ['locales', 'json', '["en", "de", "fr"]'],
      ['maintenance', 'boolean', 'false'],
    ],
  },
  {
    path: SHARED_PATH,
    description: 'Values that all services inherit',
    owner: 'Platform team',
    rows: [
      ['broker/url', 'text', 'amqp://localhost', 'amqps://broker.staging.example', 'amqps://broker.prod.example'],
      ['log-level', 'text', null, null, 'error'],
    ],
  },
];

const DESCRIPTIONS: Readonly<Record<string, string>> = {
  'db/pool-size': 'Database connections per instance',
  'features/express': 'One-click checkout',
  'features/gift-cards': 'Accept gift cards as payment',
  limits: 'Rate limit per customer',
  'payments/timeout-ms': 'Timeout of the payment provider',
  'page-size': 'Results per page',
  maintenance: 'Shows the maintenance page to all visitors',
};

/** Later changes, so that there is history to look at. null deletes a key. */
const CHANGES: readonly (readonly [namespace: string, message: string, values: Readonly<Record<string, string | null>>])[] = [
  ['shop/checkout/prod', 'Raise the rate limit for the launch', { limits: limits(300, 20) }],
  ['shop/checkout/prod', 'Retire the old payment gateway', { 'legacy/endpoint': null }],
  ['shop/search/staging', 'Try longer result pages', { 'page-size': '48' }],
  ['shop/storefront/prod', 'Announce the spring sale', { banner: 'Spring sale: 20% off until Sunday' }],
  ['shop/checkout/prod', 'Add capacity for the spring sale', { 'db/pool-size': '40', limits: limits(600, 60) }],
];

const PRODUCTION = { label: 'production', colour: 'red', protected: true } as const;
const REVIEWED_PATH = 'shop/search/prod';
const DEMO_USERS = ['demo-reviewer', 'demo-editor'] as const;

/** Invites the demo's users and opens a change request for them. Returns the invitations; none for existing users, or where local users are off. */
export async function loadDemoReview({ users, policies, changeRequests, signIn }: ConfmanClient): Promise<readonly Invitation[]> {
  const { enabled, items } = (await users.list()).data;
  if (!enabled) return [];
  const invitations: Invitation[] = [];
  for (const username of DEMO_USERS.filter((name) => items.every((user) => user.username !== name)))
    invitations.push((await users.invite({ username, role: 'editor', namespaces: ['shop'] })).data);
  const review = { approvals: 1, trustedProposers: [(await signIn.whoAmI()).data.key.name] };
  // A source has to require what its consumers do.
  for (const path of [`${SHARED_PATH}/prod`, REVIEWED_PATH]) {
    const { own } = (await policies.get(path)).data;
    // Invited users do not count as approvers yet.
    await policies.put(path, { ...own?.policy, review, rollout: { bake: '10s' } }, { confirm: true });
  }
  await changeRequests.create(REVIEWED_PATH, {
    title: 'Show longer result pages',
    description: 'Staging has run with 48 results per page without slower searches.',
    operations: [{ op: 'put', key: 'page-size', value: '48' }],
  });
  return invitations;
}

/** Connects two instances that take part in the demo's rollout, until `signal` aborts; none if the cluster does not have the demo. */
export async function connectDemoInstances(clientOf: (name: string) => ConfmanClient, signal: AbortSignal): Promise<void> {
  for (const name of ['demo-search-1', 'demo-search-2']) {
    const client = clientOf(name);
    const { items } = (await client.namespaces.list({ prefix: REVIEWED_PATH }).page()).data;
    if (!items.some(({ namespace, description }) => namespace === REVIEWED_PATH && SERVICES.some((one) => one.description === description)))
      return;
    // The demo's application fails with an empty result page, which shows a rollback.
    const apply = ({ entries, rollout }: Snapshot): void => {
      if (rollout !== undefined && Number(entries.get('page-size')?.value) < 1) throw new Error('page-size must be positive');
    };
    await client.subscribe(REVIEWED_PATH, { apply, healthy: () => true, service: 'search', restricted: 'omit', signal });
  }
}

/** Loads the demo. Returns false, and changes nothing, if the cluster already has a namespace. */
export async function loadDemo({ config, namespaces, policies }: ConfmanClient): Promise<boolean> {
  const existing = await namespaces.list({ limit: 1, consistency: 'linearizable' }).page();
  if (existing.data.items.length > 0) return false;
  for (const { path, rows, ...metadata } of SERVICES) {
    await policies.put(path, { own: ['*/url', 'log-level'] });
    await policies.put(`${path}/prod`, PRODUCTION);
    for (const [column, environment] of ENVIRONMENTS.entries()) {
      const operations = rows.flatMap(([key, type, ...values]) => {
        const value = values[values.length === 1 ? 0 : column] ?? null;
        return value === null ? [] : [{ op: 'put' as const, key, type, value, description: DESCRIPTIONS[key] }];
      });
      await namespaces.put(`${path}/${environment}`, metadata);
      await config.batch(`${path}/${environment}`, { operations, message: 'Initial configuration' });
    }
  }
  for (const environment of ENVIRONMENTS) {
    const [source, policy] = [`${SHARED_PATH}/${environment}`, environment === 'prod' ? PRODUCTION : {}];
    await policies.put(source, { ...policy, sharedWith: [`shop/*/${environment}`] });
    for (const { path } of SERVICES.filter((one) => one.path !== SHARED_PATH))
      await policies.put(`${path}/${environment}`, { ...policy, inherits: [source] });
  }
  for (const [namespace, message, values] of CHANGES) {
    const operations = Object.entries(values).map(([key, value]) =>
      value === null ? { op: 'delete' as const, key } : { op: 'put' as const, key, value },
    );
    await config.batch(namespace, { operations, message });
  }
  return true;
}
