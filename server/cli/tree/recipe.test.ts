/** Runs the commands of the GitHub Actions recipe in the manual, with a local issuer in place of GitHub's. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { ScriptedServer } from '../../../lib/client/testing/scripted-server.ts';
import { TestIssuer } from '../../auth/testing/test-issuer.ts';
import { builtPrograms } from '../testing/built-cli.ts';
import { CliFixture } from '../testing/cli-fixture.ts';
import { TestBed } from '../testing/test-io.ts';

const AUDIENCE = 'https://config.example.com';
const guide = readFileSync(new URL('../../../docs/guides/git.md', import.meta.url), 'utf8');
const block = (language: string): string => guide.split(`\`\`\`${language}\n`)[1]!.split('```')[0]!;
const { steps } = (parse(block('yaml')) as { jobs: { config: { steps: { name?: string; run?: string }[] } } }).jobs.config;

const [issuer, runner, temporary] = [await TestIssuer.start('ES256'), await ScriptedServer.start(), new TestBed()];
const trustedIssuersFile = join(temporary.cwd, 'issuers.json');
writeFileSync(trustedIssuersFile, JSON.stringify([{ issuer: issuer.url, audience: AUDIENCE }]));
const cli = new CliFixture({ settings: { trustedIssuersFile } });
afterAll(async () => {
  await Promise.all([issuer.stop(), runner.stop()]);
  temporary.remove();
});

async function runStep(name: string, endpoint = cli.api.url): Promise<string> {
  const script = `confman() { node "$CLI" "$@"; }\n${steps.find((step) => step.name === name)!.run}`;
  const env = {
    PATH: process.env['PATH'],
    HOME: temporary.cwd,
    CLI: join(builtPrograms, 'cli.mjs'),
    CONFMAN_ENDPOINT: endpoint,
    RUNNER_TEMP: temporary.cwd,
    GITHUB_SHA: 'abc123',
    ACTIONS_ID_TOKEN_REQUEST_URL: `${runner.url}/?api-version=2.0`,
    ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'job',
  } as unknown as NodeJS.ProcessEnv;
  return (await promisify(execFile)('bash', ['-ec', script], { cwd: cli.bed.cwd, env })).stdout;
}

async function authenticate(event: string, ref: string): Promise<void> {
  const iat = Math.floor(Date.now() / 1000);
  runner.script(async ({ path, headers }) => {
    const aud = new URL(path, runner.url).searchParams.get('audience');
    const value = await issuer.token({
      aud,
      iat,
      exp: iat + 600,
      sub: `repo:acme/shop:${ref}`,
      repository_id: '74',
      event_name: event,
      ref,
    });
    return headers.authorization === 'Bearer job' ? { body: { value } } : { status: 401 };
  });
  await runStep('Authenticate', AUDIENCE);
}

test('a pull request can plan but not apply, and a merge applies', async () => {
  cli.api.put('shop/prod', 'old', '1');
  for (const line of block('sh').trim().split('\n'))
    expect((await cli.confman(line.replace('confman', '').replace(/https:\S+/, issuer.url))).code).toBe(0);
  cli.write({ 'config/prod.yaml': 'pool: 20\n' });
  await authenticate('pull_request', 'refs/pull/1/merge');
  expect(await runStep('Plan')).toContain('1 to add, 0 to change, 1 to delete');
  await expect(runStep('Apply')).rejects.toMatchObject({ code: 6 });
  await authenticate('push', 'refs/heads/main');
  await runStep('Apply');
  expect(cli.api.entries('shop/prod')).toMatchObject([{ key: 'pool', value: '20', message: 'Commit abc123' }]);
});
