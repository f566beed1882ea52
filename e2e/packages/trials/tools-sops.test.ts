/** Runs the recipe for secrets in `git.md` as printed, with the real SOPS: `npm run test:tools`. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { RealCluster } from '../../cluster/cluster.ts';
import { programOf } from '../programs.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const SECRET = 'correct-horse-battery';
const sops = await programOf('go-sops', '3.13.1', { program: 'sops', variable: 'CONFMAN_TOOL_SOPS' });
const age = await programOf('age', '1.3.1', { probe: '--version' });

test.runIf(sops !== null && age !== null)('the SOPS recipe stores secrets that no viewer can read', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'confman-sops-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const cluster = await RealCluster.start();
  onTestFinished(async () => cluster.stop());
  const { url } = cluster.nodes[0]!;
  const env = {
    PATH: [dirname(sops!), dirname(age!), process.env['PATH']].join(':'),
    HOME: cwd,
    CLI: join(ROOT, 'dist', 'cli.mjs'),
    CONFMAN_ENDPOINT: url,
    CONFMAN_KEY: cluster.adminKey,
    SOPS_AGE_KEY_FILE: 'age.key',
  } as unknown as NodeJS.ProcessEnv;
  const shell = (line: string) => spawnSync('sh', ['-c', `confman() { node "$CLI" "$@"; }; ${line}`], { cwd, env, encoding: 'utf8' });
  const ok = (line: string): string => {
    const { status, stdout, stderr } = shell(line);
    expect(status, `${line}: ${stderr}`).toBe(0);
    expect(stdout + stderr, line).not.toContain(SECRET);
    return stdout.trim();
  };
  const recipe = /^## Secrets in git.*?^## /ms.exec(readFileSync(join(ROOT, 'docs/guides/git.md'), 'utf8'))?.[0] ?? '';
  const [restrict = '', encrypt = '', apply = '', plan = '', start = '', ...others] = recipe.match(/^ {7}\S.*\n(?: {7}.*\n)*/gm) ?? [];
  expect(others).toEqual([]);
  mkdirSync(join(cwd, 'config/prod'), { recursive: true });
  writeFileSync(join(cwd, 'config/prod.yaml'), 'HOST: db.internal\n');
  writeFileSync(join(cwd, 'config/prod/secrets.yaml'), `PHRASE: ${SECRET}\n`);
  writeFileSync(join(cwd, 'server'), '#!/bin/sh\necho "$HOST $PHRASE"\n', { mode: 0o755 });
  const checkout = 'rm -rf job; mkdir job; cp -r config age.key job; cd job;';
  const pipeline = `${checkout} CONFMAN_KEY=${ok('confman keys create ci --role editor --scope shop')}; ${apply}`;
  const refusal = { status: 1, stderr: expect.stringContaining('policy set') as string };

  ok(encrypt.replace('age1…', ok('age-keygen -o age.key && age-keygen -y age.key')));
  expect(ok('cat config/prod/secrets.yaml')).toContain('ENC[');
  expect(shell(pipeline)).toMatchObject(refusal);
  ok(restrict);
  expect(shell(`SOPS_AGE_KEY_FILE=missing; ${pipeline}`).status).not.toBe(0);
  expect(ok(pipeline)).toContain('shop/prod/secrets: applied (1 added');
  ok('cp -r config/prod config/eu');
  expect(ok(pipeline)).toMatch(/shop\/eu\/secrets: applied.*\nshop\/prod\/secrets: unchanged/);
  ok('mv config/eu/secrets.yaml config/eu.yaml');
  expect(shell(pipeline)).toMatchObject(refusal);
  ok('mv config/eu.yaml config/eu/secrets.yaml');
  const serviceKey = ok('confman keys create service --role viewer --scope shop/prod --reveal');
  expect(shell(`CONFMAN_KEY=${serviceKey}; ${start}`).stdout).toBe(`db.internal ${SECRET}\n`);

  const asViewer = `CONFMAN_KEY=${ok('confman keys create reader --role viewer')};`;
  expect(ok(`${asViewer} confman get shop/prod HOST`)).toBe('db.internal');
  expect(ok(`${checkout} ${asViewer} ${plan}`)).toContain('No changes');
  for (const read of [
    'confman get shop/prod/secrets PHRASE',
    'confman get shop/prod/secrets PHRASE --revision 1',
    'confman export -n shop/prod/secrets --format json',
    start,
    `node -e 'fetch(process.argv[1]).then((response) => response.text()).then(console.log)' "${url}/v1/kv/shop/prod/secrets/PHRASE?raw&token=$CONFMAN_KEY"`,
  ]) {
    const allowed = shell(read);
    expect.soft(allowed.stdout, `${read}: ${allowed.stderr}`).toContain(SECRET);
    expect.soft(shell(`${asViewer} ${read}`).output.join(''), read).not.toContain(SECRET);
  }

  // The service moves to the layout for required keys.
  ok('rm -r config/eu config/prod; confman rm shop/eu/secrets --recursive --yes');
  ok(`confman policy set shop required=HOST 'restricted=secrets/**,SECRET_*'`);
  writeFileSync(join(cwd, 'config/prod.env'), `SECRET_PHRASE=${SECRET}\n`);
  ok(encrypt.replace('age1…', ok('age-keygen -y age.key')).replace('prod/secrets.yaml', 'prod.env'));
  ok(pipeline.replace('secrets.yaml', 'prod.env'));
  expect(shell('confman check shop -r').status).toBe(1);
  ok(`${/`(confman rm .*?)`/.exec(recipe)?.[1]} --yes`);
  ok('confman check shop -r');
  expect(ok(`${checkout} ${asViewer} ${plan.replace('secrets.yaml', 'prod.env')}`)).toContain('No changes');
  expect(shell('confman get shop/prod SECRET_PHRASE').stdout).toContain(SECRET);
  expect(shell(`${asViewer} confman get shop/prod SECRET_PHRASE`).stderr).toContain('reveal');
});
