import { chmodSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { readKeyFile } from '../../../libraries/encryption/key-file.ts';
import { idOfKey } from '../../../libraries/encryption/keyring.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from '../../../features/encryption/testing/encryption-fixture.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';

const workspace = new TestWorkspace();
afterAll(() => workspace.remove());
// The clusters of all tests have the same id, so none may get the version token of another.
afterEach(() => rmSync(join(workspace.cwd, 'state'), { recursive: true, force: true }));

async function cli(n: EncryptionFixture, line: string): Promise<CliResult> {
  return workspace.run(line.split(' '), { env: { CONFMAN_ENDPOINT: n.fixture.urls.join(), CONFMAN_KEY: n.fixture.apis.adminKey } });
}

test('keygen creates a private file, and appends up to eight keys', async () => {
  const path = join(workspace.cwd, 'new/keys');
  const ids = [];
  for (let count = 0; count < 8; count += 1) ids.push((await workspace.run(['encryption', 'keygen', 'new/keys'])).stdout.trim());
  expect((await workspace.run(['encryption', 'keygen', 'new/keys'])).stderr).toContain('at most 8');
  expect(readKeyFile(path, null).map(idOfKey)).toEqual(ids);
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

test.each([
  ['', 1],
  ['# production', 1],
  [OLD_KEY.toString('base64'), 2],
  [`\uFEFF${OLD_KEY.toString('base64')}\r\n`, 2],
])('keygen extends the file %j and keeps its mode', async (text, count) => {
  const path = join(workspace.cwd, 'existing');
  writeFileSync(path, text, { mode: 0o640 });
  const { mode } = statSync(path);
  expect((await workspace.run(['encryption', 'keygen', path, '--yes'])).stderr).toContain(count === 1 ? 'the only key' : 'now has 2 keys');
  expect([readKeyFile(path, null).length, statSync(path).mode]).toEqual([count, mode]);
});

test('keygen asks before it extends a file that it did not write, such as the cluster secret', async () => {
  const text = `${NEW_KEY.toString('base64')}\n`;
  for (const name of ['secret', 'by-hand']) writeFileSync(join(workspace.cwd, name), text, { mode: 0o600 });
  for (const name of ['secret', 'by-hand']) {
    const refused = await workspace.run(['encryption', 'keygen', name]);
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining(`encryption keygen ${name} --yes\n`)]);
    expect((await workspace.run(['encryption', 'keygen', name], { terminal: true, typed: ['n'] })).code).toBe(1);
    expect(readFileSync(join(workspace.cwd, name), 'utf8')).toBe(text);
  }
  expect((await workspace.run(['encryption', 'keygen', 'by-hand', '--yes'])).code).toBe(0);
  expect((await workspace.run(['encryption', 'keygen', 'by-hand'])).stderr).toContain('now has 3 keys');
});

test.each([
  ['600', false],
  ['640', false],
  ['644', true],
  ['660', true],
])('keygen on a file of mode %s warns: %s', async (mode, warns) => {
  const path = join(workspace.cwd, `mode-${mode}`);
  writeFileSync(path, '');
  chmodSync(path, mode);
  expect((await workspace.run(['encryption', 'keygen', path])).stderr.includes(`has the mode 0${mode}`)).toBe(warns);
});

test('keygen leaves a file of another kind unchanged', async () => {
  const path = join(workspace.cwd, 'node.yaml');
  writeFileSync(path, 'id: n1\n');
  expect((await workspace.run(['encryption', 'keygen', path])).stderr).toContain('line 1 is not a key');
  expect(readFileSync(path, 'utf8')).toBe('id: n1\n');
});

test('enabling needs a confirmation, and a rotation needs the key on every node', async () => {
  const n = await EncryptionFixture.start();
  const [old, next] = [idOfKey(OLD_KEY), idOfKey(NEW_KEY)];
  expect((await cli(n, `encryption activate ${old}`)).stderr).toContain('needs --yes');
  expect((await cli(n, 'encryption status')).stdout).toContain('Encryption: off');
  expect((await cli(n, `encryption activate ${old} --yes`)).code).toBe(0);
  await n.settle();
  n.distribute([OLD_KEY]);
  expect((await cli(n, `encryption activate ${next}`)).stderr).toContain(`n1 has only ${old}`);
  n.distribute([OLD_KEY, NEW_KEY]);
  expect((await cli(n, `encryption activate ${next}`)).code).toBe(0);
  const { stdout } = await cli(n, 'encryption status');
  expect(stdout).toContain(`on, with the key ${next}\nPhase: rewriting`);
  expect(stdout).toMatch(new RegExp(`${old} +in-use`));
});

test('activate --wait ends by saying that the work is done', async () => {
  const n = await EncryptionFixture.start();
  const keyId = idOfKey(OLD_KEY);
  await cli(n, `encryption activate ${keyId} --yes`);
  await n.settle();
  expect((await cli(n, `encryption activate ${keyId} --wait`)).stderr).toContain(
    `Done: the stored values are encrypted with the key ${keyId}\n`,
  );
});

test('purge previews, asks and erases, and no command shows the value as empty', async () => {
  const n = await EncryptionFixture.start();
  await n.write('leaked', 'other', 'leaked', 'safe');
  await cli(n, 'put shop k leaked --propose');
  const { stdout } = await cli(n, 'purge shop k 1 --dry-run');
  expect(stdout).toContain('revision 3 has the same value');
  expect(stdout).toContain('change request #1 is open');
  expect((await cli(n, 'purge shop k 1')).stderr).toContain('needs --yes');
  expect((await cli(n, 'purge shop k --yes')).code).toBe(2);
  expect((await cli(n, 'purge shop k 1 4 --yes')).stderr).toContain('revision-current');
  expect((await cli(n, 'get shop k --revision 1')).stdout).toContain('leaked');

  expect((await cli(n, 'purge shop k 1 3 --yes')).stderr).toContain('change it');
  expect((await cli(n, 'history shop k')).stdout.match(/\(purged\)/g)).toHaveLength(2);
  for (const line of ['diff shop k', 'diff shop k 1', 'get shop k --revision 1', 'restore shop k 1'])
    expect((await cli(n, line)).stderr).toContain('revision-purged');

  await cli(n, 'requests close shop 1');
  await cli(n, 'purge shop k --requests-only --yes');
  expect((await cli(n, 'requests show shop 1')).stdout).toContain('(purged)');
  expect(n.tablesWith('leaked')).toEqual([]);
});

test('a key that a node has only in memory is not activated', async () => {
  const n = await EncryptionFixture.start();
  for (const engine of n.fixture.apis.cluster.engines) {
    const status = await engine.status();
    const nodes = status.nodes.map((node) => ({
      ...node,
      encryption: node.encryption && { ...node.encryption, reloadFailed: node.id === 'n2' },
    }));
    vi.spyOn(engine, 'status').mockResolvedValue({ ...status, nodes });
  }
  expect((await cli(n, `encryption activate ${idOfKey(OLD_KEY)} --yes`)).stderr).toContain('n2 cannot reload');
  expect((await cli(n, 'encryption status')).stdout).toMatch(/Encryption: off.*Warning: n2 cannot reload/s);
});
