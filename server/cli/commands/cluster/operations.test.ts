import { readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { problem } from '../../../../lib/client/testing/scripted-server.ts';
import { COMMAND_LEVEL_MAX } from '../../../../lib/contract/command-levels.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';
import type { CliResult } from '../../testing/test-io.ts';

const fixture = new CliFixture();
const confman = async (...argv: readonly string[]): Promise<CliResult> => fixture.run(argv);

test.each([
  ['healthy', 0],
  ['degraded', 1],
  ['unavailable', 5],
] as const)('status --check of a cluster that is %s exits with %i', async (verdict, code) => {
  const engine = fixture.api.apis.cluster.engine('n1');
  const status = await engine.status();
  vi.spyOn(engine, 'status').mockResolvedValue({ ...status, cluster: { ...status.cluster, verdict, canLose: 1 } });
  expect(await confman('status', '--check')).toMatchObject({
    code,
    stdout: expect.stringContaining(`is ${verdict}; tolerates 1 node failure\n`) as unknown,
  });
  expect((await confman('status')).code).toBe(0);
});

test('transfer-leader names the new leader, or what is wrong', async () => {
  expect(await confman('transfer-leader', 'n1')).toMatchObject({ code: 0, stdout: 'n1 is the leader of default\n' });
  expect((await confman('transfer-leader', 'n9')).stderr).toContain('not-a-voter');
  expect((await confman('transfer-leader', 'n1', '--group', 'none')).stderr).toContain('group-not-found');
});

test('backup --keep deletes only older backups of the same cluster, and only after a success', async () => {
  const foreign = ['bbbbbbbb-20200101T000000000Z.confman-backup', 'notes.txt', '.confman-backup.0123456789ab.part'];
  const [oldest, older] = ['aaaaaaaa-20200101T000000000Z.confman-backup', 'aaaaaaaa-20200102T000000000Z.confman-backup'];
  const abandoned = '.confman-backup.ba9876543210.part';
  for (const name of [...foreign, oldest, older, abandoned]) writeFileSync(join(fixture.workspace.cwd, name), '');
  utimesSync(join(fixture.workspace.cwd, abandoned), 1, 1);
  fixture.api.intercept = () => problem('forbidden');
  expect((await confman('backup', '.', '--keep', '1')).code).toBe(6);
  fixture.api.intercept = () => null;
  for (const wrong of [['.'], ['.', '--keep', '0'], ['notes.txt', '--keep', '1']]) expect((await confman('backup', ...wrong)).code).toBe(2);
  const { file, deleted } = JSON.parse((await confman('backup', '.', '--keep', '2', '-o', 'json')).stdout) as {
    file: string;
    deleted: string[];
  };
  expect(deleted).toEqual([oldest]);
  expect(
    readdirSync(fixture.workspace.cwd)
      .filter((name) => name.includes('backup') || foreign.includes(name))
      .toSorted(),
  ).toEqual([...foreign, older, basename(file)].toSorted());
});

test('backup removes what a killed download has left before it needs the space, and so also if it fails', async () => {
  const left = ['.confman-backup.ba9876543210.part', '.nightly.ba9876543210.part', '.other.ba9876543210.part'];
  for (const name of left) {
    writeFileSync(join(fixture.workspace.cwd, name), '');
    utimesSync(join(fixture.workspace.cwd, name), 1, 1);
  }
  fixture.api.intercept = () => problem('forbidden');
  for (const args of [['.', '--keep', '1'], ['nightly']]) expect((await confman('backup', ...args)).code).toBe(6);
  fixture.api.intercept = () => null;
  expect(readdirSync(fixture.workspace.cwd).filter((name) => left.includes(name))).toEqual(left.slice(2));
});

test('verify-backup needs no cluster, and detects a flipped bit and a truncated file', async () => {
  await confman('backup', 'good');
  const bytes = readFileSync(join(fixture.workspace.cwd, 'good'));
  writeFileSync(join(fixture.workspace.cwd, 'short'), bytes.subarray(0, -1));
  writeFileSync(
    join(fixture.workspace.cwd, 'flipped'),
    bytes.map((byte, at) => (at === bytes.length >> 1 ? byte ^ 1 : byte)),
  );
  expect(await fixture.workspace.run(['verify-backup', 'good'])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('good is intact') as unknown,
  });
  for (const name of ['short', 'flipped', 'missing'])
    expect(await fixture.workspace.run(['verify-backup', name])).toMatchObject({ code: 1, stdout: '' });
});

test('put without a quorum says that no leader was reached, and gives no advice about reads', async () => {
  fixture.api.intercept = () => problem('read-index-timeout');
  const { code, stderr } = await confman('put', 'app', 'k', 'v', '--max-wait', '1s');
  expect([code, stderr]).toEqual([5, expect.stringMatching(/no node.*leader.*nothing was written.*\(no-leader\)\n$/) as unknown]);
});

test('a read without a quorum says which commands work without one', async () => {
  fixture.api.intercept = () => problem('read-index-timeout');
  const { code, stderr } = await confman('get', 'app', 'k', '--max-wait', '1s');
  expect([code, stderr]).toEqual([5, expect.stringMatching(/plan --read-only.*--consistency eventual/) as unknown]);
});

test.each([
  [COMMAND_LEVEL_MAX - 1, COMMAND_LEVEL_MAX, 1, /cannot be undone.*finalize-upgrade --yes/],
  [COMMAND_LEVEL_MAX - 1, COMMAND_LEVEL_MAX - 1, 4, /n1 runs the older version/],
  [COMMAND_LEVEL_MAX, COMMAND_LEVEL_MAX, 0, /Nothing to finalize/],
])('at level %i, with nodes of level %i, finalize-upgrade without consent exits with %i', async (level, levelMax, code, text) => {
  const engine = fixture.api.apis.cluster.engine('n1');
  const status = await engine.status();
  const nodes = status.nodes.map((node) => ({ ...node, levelMax }));
  vi.spyOn(engine, 'status').mockResolvedValue({ ...status, cluster: { ...status.cluster, level }, nodes });
  const ended = await confman('finalize-upgrade');
  expect([ended.code, ended.stdout + ended.stderr]).toEqual([code, expect.stringMatching(text)]);
});

test('finalize-upgrade says why it changes nothing', async () => {
  expect((await confman('finalize-upgrade', '--yes')).stdout).toContain('Nothing to finalize');
});
