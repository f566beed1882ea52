import { expect, test } from 'vitest';
import { secretFields } from './secret-fields.ts';

const found = (text: string): readonly string[] => [
  ...new Set([...secretFields(text)].filter((field) => field.isCertain).map((field) => field.text)),
];

test.each([
  '- name: POOL\n  value: a\n- name: DB_PASSWORD\n  value: pw\n- value: b\n  name: HOST',
  '- value: pw\r\n  name: DB_PASSWORD\r\n- value: b\r\n  name: HOST',
  '[{name: A, value: a}, {name: DB_PASSWORD, value: pw}, {value: b, name: B}]',
  '[{"Value":"pw","Name":"DB_PASSWORD"},{"Value":"b","Name":"B"}]',
  '[{"ParameterKey": "DBPassword", "ParameterValue": "pw"}]',
  '[[env]]\nname = "DB_PASSWORD"\nvalue = "pw"\n[[env]]\nvalue = "b"',
  '<server><id>a</id><password>pw</password></server>',
  '<add key="Host" value="a"/><add key="SmtpPassword" value="pw"/><add value="b" key="Port"/>',
  '<property><name>db.password</name><value>pw</value></property><property><value>b</value></property>',
  '<setting name="ApiToken" serializeAs="String">\n  <value>pw</value>\n</setting>',
  '<property name="connection.password">pw</property>',
  '<Resource username="app" password="pw"/>',
  'requirepass pw',
  'port 6379\nmasterauth "pw"\n',
  'sentinel auth-pass main pw',
  'machine example.com\n  password pw\n',
  'set $api_token "pw";\nproxy_pass http://app;',
  'serve --db-password pw --pool 5',
  "define( 'DB_PASSWORD', 'pw' );",
  "$config['password'] = 'pw';",
  'Server=db;Password=pw;Pool=5',
  '{"API key": "pw"}',
  'db password = pw',
  'secret = { ttl = 5, stripe = "pw" }',
  '{"password": {"prod": "pw"}}',
  'auth:\n  passwords:\n    host: pw',
  'api_keys: pw',
  '- --password\n# rotated in March\n- pw',
  '<password value="pw"/>',
  '<apiKey env="prod" value="pw"></apiKey>',
  'APIkey: pw',
  '{"APIkeys": ["pw"]}',
  'PASSword=pw',
  'password: # rotated in March\n  pw\nhost: db',
  '{"password":\n"pw"}',
])('finds only the secret in %j', (text) => {
  expect(found(text)).toEqual(['pw']);
});

test.each([
  '- name: DB_PASSWORD\n  valueFrom:\n    secretKeyRef:\n      name: db\n      key: password\n- value: b\n  name: HOST',
  '{"secrets": [{"name": "DB_PASSWORD", "valueFrom": "arn:aws:secretsmanager:eu-west-1:123456789012:secret:db-AbCdEf"}]}',
  'imagePullSecrets:\n- name: registry\nsecret:\n  secretName: tls',
  'name: token-service\nenv:\n- name: HOST\n  value: db',
  'url: http://token-service:8080\nimage: vault/secrets-operator:1.2.3',
  'token:\n  ttl: 15m\n  refresh: true\nauth:\n  provider: github',
  'password_file: /run/secrets/db\ntoken_url: https://id.example.com/token',
  'password:\nhost: db\ntoken: null\nsecret: ""',
  '# Secrets:\n  host: db',
  'PASSWORD=\nHOST=db',
  '{"label": "Password:", "hint": "Token: "}',
  '<password/><password></password> Send <token> here',
  'token bucket',
  'Use --token to log in',
  '{"js-tokens": ["sha512-RdJUflcE3cUzKiMqQgsCu06FPu9UdIJO0beYbPhHN4k"]}',
  'jwt:\n  refresh-token-expiration: 604800000\n  accessTokenExpirationMs: 86400000',
  'services: {token-service: {image: "x:1.0"}}',
  'imagePullSecrets: [regcred]\nsecrets: [db_password]',
  'external-secrets:\n  image:\n    tag: v0.9.11',
  'server.ssl.client-auth: need',
  '<Connector clientAuth="want"/>',
  'token: {algorithm: RS256}',
  'refresh_token:\n  rotation: daily',
  'aws.secretsmanager.region: eu-west-1\ntoken_endpoint_auth_method: client_secret_basic',
  'password_encoder: org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder',
  'password_reset_subject: Réinitialisez immédiatement, sous 24 heures',
  'password_encryption = scram-sha-256',
  'credentials: include\nsecrets: inherit',
  '- name: GOOGLE_APPLICATION_CREDENTIALS\n  value: /etc/gcp/key.json',
  'auth:\n  clientId: 3f2b8c1e-7a4d-4e9b-b6c2-91d05e8f7a3c',
  'secretName: shop-tls-8f7c9d5b6k2m4',
  'Token lifetime: how long a login lasts',
  'Password reset\nhas been requested',
])('finds no secret in %j', (text) => {
  expect(found(text)).toEqual([]);
});

test.each(['secret_id: §', 'auth:\n  hmac: §', '{"auth": "§"}', 'secrets:\n  stripe: §', 'DB_PASSWORD_OLD=§'])(
  '%j is certain if its value looks random',
  (form) => {
    expect(found(form.replace('§', '3f2b8c1e-7a4d-4e9b-b6c2-91d05e8f7a3c'))).toHaveLength(1);
    expect(found(form.replace('§', 'word'))).toEqual([]);
  },
);
