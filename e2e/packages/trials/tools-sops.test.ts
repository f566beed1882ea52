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

test.runIf(sops !== null && age !== null)('the SOPS recipe stores a nested secret that no viewer can read', async () => {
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
  const [restrict = '', encrypt = '', apply = '', ...others] = recipe.match(/(?<=^ {7})\S.*/gm) ?? [];
  expect(others).toEqual([]);
  mkdirSync(join(cwd, 'config'));
  writeFileSync(join(cwd, 'config/prod.yaml'), `db:\n  host: db.internal\n  password: ${SECRET}\n`);

  ok(restrict);
  ok(encrypt.replace('age1…', ok('age-keygen -o age.key && age-keygen -y age.key')));
  expect(ok('cat config/prod.yaml')).toContain('ENC[');
  expect(shell(apply.replace(' --flatten', ''))).toMatchObject({ status: 1, stderr: expect.stringContaining('--flatten') as string });
  expect(shell(apply.replace('sops decrypt', 'cat'))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('still encrypted') as string,
  });
  expect(ok(`CONFMAN_KEY=${ok('confman keys create ci --role editor')}; ${apply}`)).toContain('2 added');
  expect(shell(`SOPS_AGE_KEY_FILE=missing; ${apply}`)).toMatchObject({ status: 2, stderr: expect.stringContaining('empty') as string });

  const asViewer = `CONFMAN_KEY=${ok('confman keys create reader --role viewer')};`;
  expect(ok(`${asViewer} confman get shop/prod db/host`)).toBe('db.internal');
  for (const read of [
    'confman get shop/prod db/password',
    'confman get shop/prod db/password --revision 1',
    'confman export -n shop/prod --format json',
    'confman run -n shop/prod -- env',
    `node -e 'fetch(process.argv[1]).then((response) => response.text()).then(console.log)' "${url}/v1/kv/shop/prod/db/password?raw&token=$CONFMAN_KEY"`,
  ]) {
    const allowed = shell(read);
    expect.soft(allowed.stdout, `${read}: ${allowed.stderr}`).toContain(SECRET);
    expect.soft(shell(`${asViewer} ${read}`).output.join(''), read).not.toContain(SECRET);
  }
});
