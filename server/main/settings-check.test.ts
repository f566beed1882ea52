import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TestAuthority } from '../peers/testing/certificates.ts';
import { checkedSettings } from './settings-check.ts';

const { cert, key, ca } = new TestAuthority().issue('n1');
const SECRET = 's'.repeat(40);
const FILES = {
  config: '{ oidc-issuer: "https://id.example.com", oidc-client-id: confman }',
  'cluster-secret-file': SECRET,
  'trusted-issuers': '[      ]',
  'oidc-ca': ca,
  'tls-cert': cert,
  'tls-key': key,
  'encryption-key-file': Buffer.alloc(32).toString('base64'),
};

function folder(): string {
  const dir = mkdtempSync(join(tmpdir(), 'confman-settings-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  return dir;
}

test.each(Object.entries(FILES))('a damaged or missing %s is found, unless its reload reports that', (name, text) => {
  const cwd = folder();
  for (const [file, content] of Object.entries(FILES)) writeFileSync(join(cwd, file), content);
  const argv = Object.keys(FILES).flatMap((file) => [`--${file}`, join(cwd, file)]);
  const { recheck } = checkedSettings({ argv, env: {}, cwd });
  const expected = /^(?:tls|encryption)-/.test(name) ? /^$/ : name;
  writeFileSync(join(cwd, name), text.slice(0, text.length / 4));
  expect(recheck()).toMatch(expected);
  rmSync(join(cwd, name));
  expect(recheck()).toMatch(expected);
  writeFileSync(join(cwd, name), text);
  expect(recheck()).toBe('');
});

test.each(['ca', 'cert', 'key'] as const)('a damaged, empty or missing %s of etcd is found', (name) => {
  const cwd = folder();
  const files = { ca, cert, key };
  for (const [file, content] of Object.entries(files)) writeFileSync(join(cwd, file), content);
  const query = Object.keys(files).map((file) => `${file}=${join(cwd, file)}`);
  const argv = ['--log', `etcds://confman@127.0.0.1:2379?${query.join('&')}`];
  const { recheck } = checkedSettings({ argv, env: { CONFMAN_CLUSTER_SECRET: SECRET }, cwd });
  const foreign = name === 'ca' ? [] : [new TestAuthority().issue('n2')[name]];
  for (const content of [files[name].slice(0, 100), '', ...foreign]) {
    writeFileSync(join(cwd, name), content);
    expect(recheck()).toContain('log: the TLS files of 127.0.0.1:2379');
  }
  rmSync(join(cwd, name));
  expect(recheck()).toContain('ENOENT');
  writeFileSync(join(cwd, name), files[name]);
  expect(recheck()).toBe('');
});

test('files that only the next start would use are checked, and a pipe is not read again', () => {
  const cwd = folder();
  const config = join(cwd, 'config');
  const pipe = join(cwd, 'pipe');
  writeFileSync(config, '{}');
  execFileSync('mkfifo', [pipe]);
  spawn('sh', ['-c', 'echo "$0" > "$1"', SECRET, pipe]);
  const { recheck } = checkedSettings({ argv: ['--config', config, '--cluster-secret-file', pipe], env: {}, cwd });
  rmSync(pipe);
  expect(recheck()).toBe('');
  writeFileSync(config, '{ tls-cert: absent, tls-key: absent }');
  expect(recheck()).toContain('tls-cert: ENOENT');
  writeFileSync(config, '{ encryption-key-file: absent }');
  expect(recheck()).toContain('no such file');
});

test('the last step of a secret rotation may remove the accepted secret', () => {
  const cwd = folder();
  const file = join(cwd, 'accepted');
  writeFileSync(file, 'o'.repeat(40));
  const { recheck } = checkedSettings({
    argv: [],
    env: { CONFMAN_CLUSTER_SECRET: SECRET, CONFMAN_CLUSTER_SECRET_ACCEPTED_FILE: file },
    cwd,
  });
  writeFileSync(file, '');
  expect(recheck()).toBe('');
  rmSync(file);
  expect(recheck()).toBe('');
});
