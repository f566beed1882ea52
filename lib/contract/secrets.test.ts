import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { isSecretKey, masksAmong, secrecyOf, suggestsSecret } from './secrets.ts';

const NONE = { secret: [] };

test.each([
  ['APP_KEY', 'base64:bm90IGEgcmVhbCBrZXksIG9ubHkgYSB0ZXN0', 'whole'],
  ['RAILS_MASTER_KEY', 'x', 'whole'],
  ['session/key', '0'.repeat(32), 'whole'],
  ['licenseKey', '3f2b8c1e-7a4d-4e9b-b6c2-91d05e8f7a3c', 'whole'],
  ['NONCE_KEY', 'q|+R;7w@ z^Lp~2!x)B=9m%V#c&4', 'whole'],
  ['AUTH_SALT', 'any-text', 'whole'],
  ['app', '{"cookie_key": "0f1e2d3c4b5a69788796a5b4"}', 'fields'],
  ['MYSQL_DSN', 'shop:pw@tcp(db:3306)/shop', 'fields'],
  ['MYSQL_DSN', 'shop@tcp(db:3306)/shop', 'none'],
  ['PARTITION_KEY', 'id', 'none'],
  ['sortKey', 'customerAccountCreatedAt', 'none'],
  ['ROUTING_KEY', 'orders.payment.completed.v2', 'none'],
  ['CACHE_KEY', 'user:{userId}:profile-settings', 'none'],
  ['TLS_KEY', '/etc/ssl/k8s/server-2024.pem', 'none'],
  ['PUBLIC_KEY', '0f1e2d3c4b5a69788796a5b4', 'none'],
  ['MONKEY', '0f1e2d3c4b5a69788796a5b4', 'none'],
  ['SLACK_WEBHOOK_URL', 'https://chat.example.com/T0/B0/x', 'whole'],
  ['alerts', 'url: https://hooks.slack.com/services/T0/B0/x', 'fields'],
  ['REDIS_AUTH', 'hunter', 'whole'],
  ['AUTH_HEADER', 'Bearer abc', 'fields'],
  ['AUTH_HEADER', 'Basic YXBwOnB3ZA==', 'fields'],
  ['AUTH_HEADER', 'X-User', 'none'],
  ['PLAN', 'Basic subscription', 'none'],
  ['SMTP_AUTH', 'true', 'none'],
  ['PROXY_AUTH', 'basic', 'none'],
  ['values', 'automountServiceAccountToken: true\nreplicas: 1', 'none'],
  ['values', 'password: true love', 'fields'],
  ['USE_SALT', 'true', 'none'],
  ['table', 'partition_key: id', 'none'],
  ['MAX_TOKENS', '4096', 'none'],
  ['MAX_TOKENS', '12345678', 'none'],
  ['llm/maxOutputTokens', 'auto', 'none'],
  ['ADMIN_TOKENS', 'one,two', 'whole'],
  ['MINIO_TOKENS', 'one,two', 'whole'],
  ['TOKENIZER', 'bpe', 'none'],
  ['TOKENIZER_API_KEY', 'abc', 'whole'],
  ['DB_PASSWORD_OLD', '12345678', 'whole'],
  ['smtpPass', 'abc-1', 'whole'],
  ['renderPass', 'shadow', 'none'],
  ['requireAuth', 'always', 'none'],
  ['proxyAuth', 'app:pw', 'whole'],
  ['APIkey', 'abc', 'whole'],
  ['APIkeys', 'abc', 'whole'],
  ['PASSword', 'abc', 'whole'],
  ['JWTKey', '0f1e2d3c4b5a69788796a5b4', 'whole'],
  ['env/0/valueFrom/secretKeyRef/name', 'db', 'none'],
  ['PASSWORD_LOGIN', 'off', 'none'],
  ['REQUIRE_PASSWORD', 'true', 'none'],
  ['DB_PASSWORD', '1234', 'whole'],
  ['SECRET_KEY', '123456', 'whole'],
  ['OAUTH_TOKEN_URL', 'https://id.example.com/token', 'whole'],
])('%s = %s is masked: %s', (key, value, secrecy) => {
  expect(secrecyOf(NONE, key, value)).toBe(secrecy);
});

test('a setting is masked beside a secret of its key, while it is unknown, and by every pattern', () => {
  expect(secrecyOf(NONE, 'TOKEN_SIZE', null, '4096')).toBe('none');
  for (const values of [['4096', 'abc'], ['4096', ''], [undefined], []]) expect(secrecyOf(NONE, 'TOKEN_SIZE', ...values)).toBe('whole');
  for (const list of ['secret', 'restricted'])
    expect(secrecyOf({ [list]: [{ value: 'MAX_*', from: '' }] }, 'MAX_TOKENS', '4096')).toBe('whole');
});

test.each(['15m', '5 minutes', '15.minutes', '1h30m', 'PT15M', '500ms', '7d', '00:15:00', '482913', '-1', '0.5'])(
  '%s is a secret only under a name that ends in the word, as a key and as a field',
  (value) => {
    const forms = (name: string): readonly boolean[] => [
      isSecretKey(NONE, name, value),
      ...[`${name}: ${value}`, `{"${name}": "${value}"}`, `<${name}>${value}</${name}>`, `- name: ${name}\n  value: ${value}`].map((text) =>
        isSecretKey(NONE, 'app', text),
      ),
    ];
    expect(forms('TOKEN_TTL')).not.toContain(true);
    expect(forms('token-window')).not.toContain(true);
    expect(forms('ADMIN_TOKEN')).not.toContain(false);
    expect(isSecretKey(masksAmong(NONE, [{ key: 'confirm_token', value }]), 'login/window', value)).toBe(false);
  },
);

test.each([
  ['env/0/name', 'env/0/value'],
  ['env[0].name', 'env[0].value'],
  ['Env__0__Key', 'Env__0__Value'],
  ['0/ParameterKey', '0/ParameterValue'],
])('%s names the secret in %s', (label, key) => {
  const entries = [
    { key, value: 'hunter2' },
    { key: label, value: 'DB_PASSWORD' },
  ];
  const masks = masksAmong(NONE, entries);
  expect([secrecyOf(masks, key, 'pw'), secrecyOf(masks, 'dsn', 'app/hunter2')]).toEqual(['whole', 'whole']);
  expect([secrecyOf(masks, label, 'DB_PASSWORD'), secrecyOf(masks, key.replace('0', '1'), 'pw')]).toEqual(['none', 'none']);
});

test('masking and the suggestion agree on every boolean and short number', () => {
  const words = ['password', 'TOKEN', 'tokens', 'secret', 'api_key', 'key', 'salt', 'auth', 'pwd', 'max', 'url'];
  const keys = words.flatMap((first) => [first, ...words.map((second) => `${first}_${second}`)]);
  const entries = keys.flatMap((key) => ['true', 'No', '0', ' 4096\n', '1234567'].map((value) => ({ key, value })));
  expect(entries.filter((one) => isSecretKey(NONE, one.key, one.value) !== suggestsSecret(NONE, one))).toEqual([]);
});

test.each(['hex', 'base64', 'base64url'] as const)('recognizes generated keys of 24 bytes in %s', (encoding) => {
  const keys = Array.from({ length: 2000 }, (_, at) => createHash('sha256').update(String(at)).digest().subarray(0, 24).toString(encoding));
  expect(keys.filter((value) => !isSecretKey(NONE, 'APP_KEY', value))).toEqual([]);
});

test('masks a value that contains the secret of another key, but none that shares a setting or a word with it', () => {
  const policy = { secret: [{ value: 'pin', from: '' }] };
  const entries = { DB_PASSWORD: 'hunter2', pin: 'A7-B8-C9', PGPASSWORD: 'postgres', TOKEN_TTL: '360000', TOKEN_URL: 'https://id' };
  const masks = masksAmong(
    policy,
    Object.entries(entries).map(([key, value]) => ({ key, value })),
  );
  const values = ['app/hunter2', 'A7-B8-C9!', 'hunter', 'postgres://db', '360000', 'https://id/logout'];
  expect(values.filter((value) => isSecretKey(masks, 'other', value))).toEqual(values.slice(0, 2));
  expect(isSecretKey({ ...masks, secret: [{ value: '!other', from: '' }] }, 'other', 'hunter2')).toBe(false);
});

test.each([
  ['MAX_TOKENS', '4096', false],
  ['PASSWORD_LOGIN_ENABLED', 'false', false],
  ['OAUTH_TOKEN_URL', 'https://id.example.com/token', false],
  ['OAUTH_TOKEN_URL', 'https://app@id.example.com/token', true],
  ['SECRET_URL', 'https://example.com/file?sig=abc', true],
  ['SECRET_URL', 'https://example.com/9f8a7c6b5d4e3f2a1b', true],
  ['DB_URL', 'postgres://app:one@db', true],
  ['DB_PASSWORD', '12345678', true],
  ['DB_PASSWORD', '', true],
  ['DB_PASSWORD', '123456', true],
  ['db/password', 'none', true],
  ['apiToken', '0', true],
  ['STRIPE_API_KEY', '1234', true],
  ['CLIENT_SECRET', 'https://example.com', true],
  ['REQUIRE_PASSWORD', 'false', false],
  ['PASSWORD_MIN_LENGTH', '8', false],
])('%s=%s is suggested as a secret: %s', (key, value, expected) => {
  expect(suggestsSecret(NONE, { key, value })).toBe(expected);
  expect(suggestsSecret({ secret: [{ value: key, from: '' }] }, { key, value })).toBe(true);
});
