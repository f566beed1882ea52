import fc from 'fast-check';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { hasCredential } from '../contract/secrets.ts';
import { changesSecretField, maskFields } from './mask-fields.ts';

const yaml = (value: string) => ({ type: 'yaml', value }) as const;

test.each([
  ['pool: 5\npassword: |\n  one\n  two\nhost: db\n', 'pool: 5\npassword: ********\nhost: db\n'],
  ['secret: {user: app, pin: [a, b], ttl: 5m}\npool: 5', 'secret: {user: ********, pin: [********, ********], ttl: 5m}\npool: 5'],
  ['url: postgres://app:pw@db # primary\npass: x', 'url: ******** # primary\npass: ********'],
  ['password: hunter2\ndsn: app/hunter2', 'password: ********\ndsn: ********'],
  ['token: a\nenv:\n- {name: DB_PASSWORD, value: b}', 'token: ********\nenv:\n- {name: DB_PASSWORD, value: ********}'],
  ['app_key: 0f1e2d3c4b5a69788796a5b4\nsort_key: id', 'app_key: ********\nsort_key: id'],
  [
    'pem:\n- "-----BEGIN PRIVATE KEY-----"\n- body\n- "-----END PRIVATE KEY-----"\npool: 5',
    'pem:\n- ********\n- ********\n- ********\npool: 5',
  ],
  ['token: a\nargs: [--db-password, b, --pool, 5]', 'token: ********\nargs: [--db-password, ********, --pool, 5]'],
  ['mountToken: true\nenabled: true\npassword: x', 'mountToken: true\nenabled: true\npassword: ********'],
  ['passwords:\n  host: pw\n  bob: 482913', 'passwords:\n  host: ********\n  bob: ********'],
  ['password: x # token_url: see the wiki', 'password: ******** # token_url: see the wiki'],
  ['shared: &pw hunter2\npassword: *pw', null],
  ['# old password: hunter1\npassword: hunter2', null],
  ['password: hunter2 # hunter2 until March', null],
  ['postgres://app:pw@db: primary\npassword: x', null],
])('masks %j as %j', (value, masked) => {
  expect(maskFields(null, yaml(value))?.after ?? null).toBe(masked);
});

test('marks changed secrets, and follows one whose field is renamed', () => {
  expect(maskFields(yaml('token: a\npassword: b\npwd: c'), yaml('token: a\npassword: d\npdw: c'))).toEqual({
    before: 'token: ********\npassword: ********\npwd: ********',
    after: 'token: ********\npassword: ******** (changed)\npdw: ********',
  });
});

test('says what kind of change a masked field gets', () => {
  expect(maskFields(yaml('token: a\npassword: "1"\npwd: c'), yaml('token: "a "\npassword: 1\npwd: ""'))?.after).toBe(
    'token: ******** (changed, ends in white space)\npassword: ******** (string -> number)\npwd: ""',
  );
});

test('masks any other text as a whole, because it may hold secrets that have no known form', () => {
  const value = 'DB_PASSWORD=hunter22\nSENTRY_DSN=https://9f8a7c6b5d4e3f2a@o1.ingest.sentry.io/1\n';
  expect(maskFields(null, { type: 'text', value })).toBeNull();
});

test.each([
  'auth: {users: {alice: §}}',
  'auth:\n  admin: §',
  'auth:\n  key: §',
  'basic_auth:\n  - alice:§',
  'authorization: Token §',
  'secret_id: §',
  'token_name: §',
  'API_KEY_ID: §',
  'secrets: {db_url: §}',
  'credentials:\n  id: §',
  'password (prod): §',
  'Access Token Value: §',
  '"Jwt:Token Value": §',
  'db: {name: DB_PASSWORD, tags: [{key: a, value: b}, {key: c, value: d}], value: §}',
  'env:\n- name: VAULT_SECRET_ID\n  value: §',
])('%j is a secret field only beside a certain one', (form) => {
  const [before, after] = [form.replace('§', 'one'), form.replace('§', 'two')];
  expect([hasCredential(before), changesSecretField(yaml(before), yaml(after))]).toEqual([false, false]);
  const [first, second] = [yaml(`password: hunter22\n${before}`), yaml(`password: hunter22\n${after}`)];
  expect(maskFields(first, second)?.after).toContain('******** (changed)');
  expect(JSON.stringify(maskFields(first, second))).not.toMatch(/one|two/);
  expect(changesSecretField(first, second)).toBe(true);
});

const ENV = ['- name: DB_PASSWORD\n  value: a\n', '- name: POOL\n  value: 5\n'];

test('follows a pair that moves in its list', () => {
  expect(maskFields(yaml(ENV.join('')), yaml(ENV.toReversed().join('').replace('value: a', 'value: b')))?.after).toBe(
    '- name: POOL\n  value: 5\n- name: DB_PASSWORD\n  value: ******** (changed)\n',
  );
});

test.each([
  ['yaml', 'pool: 5', 'pool: 6', false],
  ['yaml', 'no', '0644', false],
  ['yaml', 'password: a\npool: 5', '# tuned\n{pool: 6, password: "a"}', false],
  ['yaml', ENV.join(''), ENV.toReversed().join(''), false],
  ['yaml', '# password: b\npassword: a\npool: 5', '# password: b\npassword: a\npool: 6', false],
  ['yaml', 'a: &pw b\npassword: *pw\npool: 5', 'a: &pw b\npassword: *pw\npool: 6', false],
  ['yaml', 'url: "postgres://u:a@h/db?pool=5"', 'url: "postgres://u:a@h/db?pool=6"', false],
  ['yaml', '- name: a\n  password: x', '- name: z\n- name: a\n  password: x', false],
  ['yaml', 'data: |\n  password: a\n  pool: 5', 'data: |\n  password: a\n  pool: 6', false],
  ['yaml', 'run: redis --requirepass a --maxmemory 1gb', 'run: redis --requirepass a --maxmemory 2gb', false],
  ['yaml', 'password: a\nauth: {ttl: 5m, on: true}', 'password: a\nauth: {ttl: 9m, on: false}', false],
  ['yaml', 'url: postgres://u:a@h', 'url: postgres://u:b@h', true],
  ['yaml', 'url: postgres://u:a@b@h', 'url: postgres://u:a@c@h', true],
  ['yaml', 'urls: x://u:a@one x://u:b@two', 'urls: x://u:a@two x://u:b@one', true],
  ['yaml', 'header: Bearer ab', 'header: Bearer ac', true],
  ['yaml', 'run: redis --requirepass a,b --port 1', 'run: redis --requirepass a,c --port 1', true],
  ['yaml', 'run: redis --requirepass a\\ --b', 'run: redis --requirepass a\\ --c', true],
  ['yaml', 'data: |\n  password: a #b', 'data: |\n  password: a #c', true],
  ['yaml', 'data: |\n  password: a\n    b', 'data: |\n  password: a\n    c', true],
  ['yaml', 'data: |\n  [a]\n  pwd=x\n  [b]\n  pwd=y', 'data: |\n  [b]\n  pwd=x\n  [a]\n  pwd=y', true],
  ['yaml', '[{name: a, password: x}, {name: b, password: y}]', '[{name: b, password: x}, {name: a, password: y}]', true],
  ['text', 'requirepass a\nport 1', 'requirepass a\nport 2', true],
  ['yaml', 'password: a', 'password: b', true],
  ['yaml', 'pool: 5', 'pool: 5\npassword: a', true],
  ['yaml', 'token: b\npassword: a', 'password: a', true],
  ['yaml', '[{user: a, password: x}, {user: b, password: y}]', '[{user: a, password: y}, {user: b, password: x}]', true],
  ['yaml', '# password: b\npassword: a', '# password: c\npassword: a', true],
  ['yaml', 'a: &pw b\npassword: *pw', 'a: &pw c\npassword: *pw', true],
  ['yaml', 'a: &x b\nc: &y d\npassword: *x\ntoken: *y', 'a: &x b\nc: &y d\npassword: *y\ntoken: *x', true],
  ['text', 'requirepass a\nport 1', 'requirepass b\nport 1', true],
  ['text', 'password = a\n  b', 'password = a\n  c', true],
  ['text', 'postgres://app:a@db', 'postgres://app:b@db', true],
] as const)('in %s, %j and %j differ in a secret field: %s', (type, a, b, expected) => {
  const [before, after] = [
    { type, value: a },
    { type, value: b },
  ];
  expect([changesSecretField(before, after), changesSecretField(after, before)]).toEqual([expected, expected]);
});

test('any change of a document that is too large to parse counts', () => {
  const version = (pool: number) => yaml(`password: a\npool: ${pool}\ntext: ${'x '.repeat(140_000)}`);
  expect(changesSecretField(version(5), version(6))).toBe(true);
});

type Form<T> = (name: string, value: string) => T;
type Version = { readonly type: 'json' | 'yaml' | 'text'; readonly value: string };

const shapes: Form<unknown>[] = [
  (name, value) => ({ [name]: value }),
  (name, value) => ({ [name]: [value, value] }),
  (name, value) => ({ [name]: { value } }),
  (name, value) => ({
    env: [
      { name: 'A', value: 'shown' },
      { name, value },
      { value: 'shown', name: 'B' },
    ],
  }),
  (name, value) => ({
    env: [
      { value: 'shown', name: 'A' },
      { value, type: 'plain', name },
      { name: 'B', value: 'shown' },
    ],
  }),
  (name, value) => [{ ParameterKey: name, ParameterValue: value }],
  (name, value) => ({ args: ['serve', `--${name}`, value] }),
  (name, value) => ({ embedded: JSON.stringify({ [name]: value }) }),
];
const writers: ((data: unknown) => Version)[] = [
  (data) => ({ type: 'json', value: JSON.stringify(data) }),
  (data) => ({ type: 'json', value: JSON.stringify(data, null, 2) }),
  (data) => yaml(stringify(data)),
  (data) => yaml(stringify(data, { indentSeq: false, lineWidth: 30 })),
  (data) => yaml(stringify(data, { collectionStyle: 'flow' })),
];
const xml = (value: string): string =>
  value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');
const lines: Form<string>[] = [
  (name, value) => `<${name}>${xml(value)}</${name}>`,
  (name, value) => `<${name}><![CDATA[${value.replaceAll(']', '')}]]></${name}>`,
  (name, value) => `<add key="${name}" value="${xml(value)}"/>`,
  (name, value) => `<add value="${xml(value)}"\n     key="${name}"/>`,
  (name, value) => `<property><name>${name}</name><value>${xml(value)}</value></property>`,
  (name, value) => `<db user="app" ${name}="${xml(value)}"/>`,
  (name, value) => `${name}=${value.replaceAll('\n', '')}`,
  (name, value) => `${name} = ${JSON.stringify(value)}`,
  (name, value) => `export ${name}='${value.replaceAll("'", String.raw`'\''`)}'`,
  (name, value) => `serve --${name} ${JSON.stringify(value)}`,
];
const document = fc.oneof(
  fc
    .tuple(fc.constantFrom(...shapes), fc.constantFrom(...writers), fc.boolean())
    .map(([shape, write, isText]) => (name: string, value: string, pool: number): Version => {
      const written = write({ db: shape(name, value), pool });
      return isText ? { ...written, type: 'text' } : written;
    }),
  fc.constantFrom(...lines).map((line) => (name: string, value: string, pool: number): Version => ({
    type: 'text',
    value: `${line(name, value)}\npool=${pool}\n`,
  })),
);
const secret = fc
  .array(fc.constantFrom('§', '\n', ' ', '"', "'", '#', ': ', '\\', ',', ';', '&', '{', '}', ']', '<', '>', '=', '- '), { maxLength: 20 })
  .map((parts) => `§${parts.join('')}§`);

test('the decision, the masking and the comparison agree, and no part of a secret is shown', () => {
  fc.assert(
    fc.property(document, fc.constantFrom('password', 'DB_PASSWORD', 'apiToken', 'client-secret'), secret, (write, name, value) => {
      const [before, tuned, rotated] = [write(name, value, 5000), write(name, value, 6000), write(name, `${value}§`, 5000)];
      expect(hasCredential(before.value), before.value).toBe(true);
      expect(changesSecretField(before, rotated), before.value).toBe(true);
      const masked = maskFields(before, tuned);
      expect(JSON.stringify(masked), before.value).not.toContain('§');
      if (before.type !== 'text') {
        expect(masked?.after, before.value).toContain('6000');
        expect(masked?.after?.split('shown').length, before.value).toBe(before.value.split('shown').length);
        expect(changesSecretField(before, tuned), before.value).toBe(false);
      }
      const harmless = write('title', value, 5000);
      expect([hasCredential(harmless.value), maskFields(null, harmless)], harmless.value).toEqual([false, null]);
    }),
    { seed: 1, numRuns: 300 },
  );
});
