import fc from 'fast-check';
import { expect, test } from 'vitest';
import { hidePasswords } from '../../../lib/kernel/hide-passwords.ts';
import { parseLogUrls } from './log-urls.ts';
import { parsePostgresUrl } from './postgres-url.ts';

test('separates URLs, but not the hosts of one URL', () => {
  expect(parseLogUrls('postgres://a:1,b:2/db, postgres://c/db')).toEqual(['postgres://a:1,b:2/db', 'postgres://c/db']);
});

test.each(['postgres://u:hunter2@a/db', 'postgres://a/db?sslmode=require&password=hunter2', 'etcd://u@a:1?password=hunter2'])(
  'refuses and masks the password in %s',
  (url) => {
    expect(() => parseLogUrls(url)).toThrow('--log-password-file');
    expect(hidePasswords(url)).not.toContain('hunter2');
  },
);

test.each([
  ['postgres://a/db,', 'expected postgres://'],
  ['etcd://a,b', 'expected postgres://'],
  ['postgres://a:0/db', 'port from 1'],
  ['postgres://[::1/db', 'brackets'],
  ['postgres://a,b,c/db?port=1,2', 'one for each host'],
  ['postgres://a/d%00b', 'percent-encoding'],
  ['postgres://a/db?service=x', 'not supported'],
  ['postgres://a/db?sslrootcert=system&sslmode=require', 'verify-full'],
])('refuses %s', (url, message) => {
  expect(() => parseLogUrls(url)).toThrow(message);
});

test.each([
  ['postgres://db1/c', {}, false, ['verify-full']],
  ['postgres://db1,localhost,127.0.0.2,[::1],%2Frun/c', {}, false, ['verify-full', 'prefer', 'prefer', 'prefer', 'prefer']],
  ['postgres://localhost/c?hostaddr=10.0.0.1', {}, false, ['verify-full']],
  ['postgres:///c', { PGHOST: 'db1' }, false, ['verify-full']],
  ['postgres://db1/c', {}, true, ['prefer']],
  ['postgres://db1/c?sslmode=prefer', {}, false, ['prefer']],
  ['postgres://db1/c', { PGSSLMODE: 'disable' }, false, ['disable']],
])('the TLS modes of %s with %o, insecure: %s', (url, env, insecure, modes) => {
  expect(parsePostgresUrl(url, env, insecure).map(({ sslmode }) => sslmode)).toEqual(modes);
});

test('returns the user, hosts, database and options that were encoded', () => {
  const text = fc.string({ unit: 'grapheme', minLength: 1 });
  const server = fc.record({ host: fc.oneof(fc.domain(), fc.ipV6()), port: fc.integer({ min: 1, max: 65_535 }).map(String) });
  fc.assert(
    fc.property(text, text, text, fc.array(server, { minLength: 1 }), (user, dbname, options, servers) => {
      const hosts = servers.map(({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`).join();
      const url = `postgres://${encodeURIComponent(user)}@${hosts}/${encodeURIComponent(dbname)}?options=${encodeURIComponent(options)}`;
      expect(parseLogUrls(url).flatMap((each) => parsePostgresUrl(each, {}))).toMatchObject(
        servers.map((each) => ({ ...each, user, dbname, options })),
      );
    }),
    { seed: 1 },
  );
});
