/** Commands on one namespace that inherits values. */
import { readFileSync } from 'node:fs';
import { beforeEach, expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';
import type { TestProcess } from '../../testing/test-io.ts';

const cli = new CliFixture();

async function ok(line: string, process: TestProcess = {}): Promise<string> {
  const { code, stdout, stderr } = await cli.confman(line, process);
  if (code !== 0) throw new Error(`${line} exits with ${code}: ${stderr}`);
  return stdout + stderr;
}

const own = (namespace: string): readonly string[] => cli.api.entries(namespace).map(({ key, type, value }) => `${key}=${value} ${type}`);

beforeEach(async () => {
  for (const [stage, queue] of [
    ['staging', 'sandbox'],
    ['prod', 'live'],
  ]) {
    await ok(`put shared/${stage} QUEUE ${queue}`);
    await ok(`put shared/${stage} RETRIES 3 --type number`);
    await ok(`put app/${stage} PORT 80`);
    await ok(`policy set shared/${stage} sharedWith=app --yes`);
    await ok(`policy set app/${stage} inherits=shared/${stage}`);
  }
});

test('diff-env compares resolved values, with their origin', async () => {
  await ok('put app/staging QUEUE mine');
  await ok('put app/staging RETRIES 3');
  expect(await ok('diff-env app/staging app/prod')).toMatch(
    /:\n {2}~ QUEUE \(text, app\/prod inherits from shared\/prod\): "live" -> "mine"\n$/,
  );
  expect(await ok('diff-env app/staging app/prod --own')).toMatch(/\+ RETRIES /);
});

test('promote never deletes a key that the first namespace inherits', async () => {
  await ok('put app/prod RETRIES 10');
  await ok('promote app/staging app/prod RETRIES --yes');
  expect(own('app/prod')).toEqual(['PORT=80 text', 'RETRIES=3 number']);
});

test('promote overrides an inherited value only if its key is chosen, and shows what that replaces', async () => {
  await ok('put app/staging QUEUE mine');
  await ok('put app/staging PORT 81');
  expect(await ok('promote app/staging app/prod', { terminal: true, typed: ['y', 'n', 'y'] })).toContain('Promote QUEUE?');
  expect(own('app/prod')).toEqual(['PORT=81 text']);
  for (const how of ['--dry-run', '--yes'])
    expect(await ok(`promote app/staging app/prod QUEUE ${how}`)).toContain('~ QUEUE (text, shared/prod -> own): "live" -> "mine"');
});

test('promote says what a deletion uncovers, and that it cannot delete an inherited key', async () => {
  await ok('put shared/prod OLD 1');
  expect((await cli.confman('promote app/staging app/prod OLD --yes')).stderr).toContain('it can be deleted only there');
  await ok('put app/prod OLD 2');
  expect(await ok('promote app/staging app/prod OLD --yes')).toContain('~ OLD (text, own -> shared/prod): "2" -> "1"');
});

test('promote masks what a source masks, and copies a restricted value when it is named', async () => {
  await ok('put shared/staging PIN Marker-1');
  await ok('put shared/prod PIN other');
  for (const field of ['secret', 'restricted']) {
    await ok(`policy set shared/staging secret= ${field}=PIN --yes`);
    const shown =
      (await ok('diff-env app/staging app/prod')) + (await ok('promote app/staging app/prod PIN --dry-run --allow-unrestricted'));
    expect(shown).not.toContain('Marker');
  }
  await expect(ok('promote app/staging app/prod PIN --yes')).rejects.toThrow('restrict PIN in app/prod first');
  await ok('policy set app/prod restricted=PIN');
  await ok('promote app/staging app/prod PIN --yes');
  expect(own('app/prod')).toContain('PIN=Marker-1 text');
});

test('edit starts from the inherited value and type, and an unchanged text writes nothing', async () => {
  for (const key of ['RETRIES', 'TYPO'])
    expect(await ok(`edit app/prod ${key}`, { env: { EDITOR: 'true' } })).toContain('nothing was changed');
  expect(await ok('edit app/prod RETRIES', { env: { EDITOR: 'printf 0 >>' } })).toContain('overrides the value of shared/prod');
  expect(own('app/prod')).toEqual(['PORT=80 text', 'RETRIES=30 number']);
});

test('put and rm name what they override and uncover', async () => {
  for (const how of ['--dry-run', '--dry-run --propose'])
    expect(await ok(`put app/prod RETRIES 4 ${how}`)).toContain('~ RETRIES (number, shared/prod -> own): "3" -> "4"');
  expect(await ok('put shared/prod RETRIES 4 --dry-run')).toContain('Reaches 1 inheriting namespace');
  expect(await ok('put app/prod RETRIES 4')).toMatch(/created.*it overrides the value of shared\/prod/);
  expect(await ok('rm app/prod RETRIES PORT')).toMatch(/RETRIES: deleted.*now inherits from shared\/prod\n.*PORT: deleted, version \S+\n$/);
});

test('run takes a variable that two layers name from the later one, also from its saved state', async () => {
  await ok('put app/prod DB_HOST own');
  for (const key of ['DB_HOST', 'db/host']) await ok(`put shared/prod ${key} shared`);
  const run = `run -n app/prod -- sh -c 'echo $DB_HOST >> seen'`;
  const env = { PATH: process.env['PATH'] ?? '' };
  await ok(run, { env });
  cli.api.intercept = () => ({ handle: (response) => response.destroy() });
  await ok(run, { env });
  expect(readFileSync(cli.path('seen'), 'utf8')).toBe('own\nown\n');
});

test('a policy file that drops a link needs a confirmation, and names the keys that are lost', async () => {
  cli.write({ 'policy.yaml': 'protected: true\n' });
  const line = 'policy set app/prod --file policy.yaml';
  const refused = await cli.confman(line);
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('QUEUE is lost: "live" (text, from shared/prod)')]);
  expect((await cli.confman('policy set app/prod inherits=', { terminal: true, typed: ['n'] })).code).toBe(1);
  for (let at = 0; at < 10; at++) await ok(`put shared/prod K${at} 1`);
  expect((await cli.confman(`${line} --yes`)).stderr).toContain('--confirm app/prod');
  await ok(`${line} --yes --confirm app/prod`);
});

test.each(['policy set shared/prod sharedWith=', 'policy rm shared/prod'])('"%s" takes values away only with --unlink', async (line) => {
  expect((await cli.confman(line)).stderr).toContain('--unlink');
  expect(await ok(`${line} --unlink --yes`)).toContain('shared/prod no longer gives QUEUE, RETRIES to app/prod');
  expect(await ok('ls app/prod')).not.toContain('QUEUE');
});

test('the dry run of a withdrawal names the options that it needs', async () => {
  for (let at = 0; at < 11; at += 1) await ok(`put shared/prod K${at} v`);
  for (const path of ['shared/prod', 'app/prod']) await ok(`policy set ${path} review.approvals=1 protected=true --yes`);
  const line = 'policy set shared/prod sharedWith= --unlink --yes';
  expect(await ok(`${line} --dry-run`)).toContain('needs:\n  - --confirm shared/prod\n  - --emergency REASON\n');
  expect((await cli.confman(`${line} --emergency leak`)).stderr).toContain('--confirm shared/prod');
  await ok(`${line} --emergency leak --confirm shared/prod`);
});

test('history without a key lists an import as one change, with inherited changes and links', async () => {
  cli.write({ 'big.env': Array.from({ length: 1001 }, (_, at) => `K${at}=v\n`).join('') });
  await ok('import --from env big.env -n app/prod');
  await ok('put shared/prod QUEUE other -m Switch');
  expect((await ok('history app --limit 3')).split('\n').slice(1, 5)).toEqual([
    expect.stringMatching(/shared\/prod \(source\) +QUEUE live → other +Switch/),
    expect.stringMatching(/app\/prod +K0 \(none\) → v, .* 998 more/),
    expect.stringContaining('(sources: none -> shared/prod)'),
    expect.stringContaining('there are more'),
  ]);
  expect(JSON.parse(await ok('history app/staging -o json'))).toHaveLength(2);
  const { stdout } = await cli.confman('keys create reader --role viewer --scope app -o json');
  const env = { CONFMAN_KEY: (JSON.parse(stdout) as { secret: string }).secret };
  expect(await ok('history app/prod', { env })).toMatch(/changes of shared\/prod are left out.*last changed at \d/);
});
