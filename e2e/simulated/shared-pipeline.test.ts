/** A git pipeline under review moves a value that three running services hold into a source in another group, and back. */
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { stopProcess } from '../../server/external-log/testing/stop-process.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry } from '../cluster/registry.ts';
import { signIn } from '../cluster/sign-in.ts';
import { until } from '../../testing/harness/until.ts';
import { installProgram } from '../../testing/sim/host/spawn.ts';
import { CLI } from '../rollouts/fleet.ts';

const SERVICES = ['api', 'cart', 'web'];
const SOURCE = 'shop/shared/prod';
const CACHE = 'CACHE=redis://a\n';

test('no program restarts, in whichever order the requests are approved', async () => {
  const cluster = await RealCluster.start({ nodes: 2 });
  onTestFinished(async () => cluster.stop());
  const [n1, n2] = [cluster.node('n1'), cluster.node('n2')];
  const config = join(cluster.folder, 'config');
  const as =
    (key: string, { url }: NodeProcess) =>
    async (line: string): Promise<string> => {
      const { code, out, err } = await confman(line.split(' '), { HOME: cluster.folder, CONFMAN_ENDPOINT: url, CONFMAN_KEY: key });
      if (code !== 0) throw new Error(`${line}: ${err}`);
      return out;
    };
  const admin = as(cluster.adminKey, n1);
  const commit = (source: string, own: string): void => {
    for (const name of [...SERVICES, 'shared']) {
      mkdirSync(join(config, name), { recursive: true });
      writeFileSync(join(config, name, 'prod.env'), name === 'shared' ? `# Shared\n\n${source}` : `NAME=${name}\n${own}`);
    }
  };

  await changeRegistry(cluster, '/groups', 'POST', { id: 'g' });
  await changeRegistry(cluster, '/routes', 'PUT', { prefix: 'shop/shared', group: 'g' });
  const pipeline = as((JSON.parse(await admin('keys create ci --role editor --scope shop -o json')) as { secret: string }).secret, n2);
  const job = async (): Promise<string> => pipeline(`apply ${config} --documents --prefix shop --prune --yes --when-approved`);
  const invitation = await until('users can be added', async () => admin('users add ana --role editor --scope shop'));
  const reviewer = await signIn(cluster, n1, 'ana', invitation);
  const approval = { method: 'POST', key: null, headers: reviewer, body: { iteration: 1, verdict: 'approve' } };
  commit('', CACHE);
  await job();
  await admin('policy set shop review.approvals=1 review.trustedProposers=ci --yes');
  await until('the source is shared', async () => admin(`policy set ${SOURCE} sharedWith=shop/*/prod --yes`));
  for (const name of SERVICES) await admin(`policy set shop/${name}/prod inherits=${SOURCE}`);

  installProgram('service', ({ stdout, env }) => stdout.write(`${env['CACHE']}\n`));
  const starts = SERVICES.map((name, node) => {
    const env = {
      PATH: process.env['PATH'],
      HOME: cluster.folder,
      CONFMAN_ENDPOINT: cluster.nodes[node % 2]?.url,
      CONFMAN_KEY: cluster.adminKey,
    };
    const words = ['run', '-n', `shop/${name}/prod`, '--no-state', '--', 'service'];
    const child = spawn(process.execPath, [CLI, ...words], { env: env as unknown as NodeJS.ProcessEnv, stdio: ['pipe', 'pipe', 'ignore'] });
    onTestFinished(async () => stopProcess(child, 'SIGTERM'));
    const lines: string[] = [];
    child.stdout.on('data', (chunk: Buffer) => lines.push(...chunk.toString().trim().split('\n')));
    return lines;
  });
  await until('all programs run', () => starts.every(({ length }) => length > 0));

  /** Approves the requests of a run, those that have to wait first. */
  const publish = async (source: string, own: string): Promise<string> => {
    commit(source, own);
    const output = await job();
    for (const [, namespace = '', number] of [...output.matchAll(/^(\S+) #(\d+): change request is open/gm)].toReversed()) {
      const path = `/namespaces/${encodeURIComponent(namespace)}/change-requests/${number}/reviews`;
      expect((await cluster.api(n1, path, approval)).status).toBe(200);
    }
    await until('all are published', async () => (await admin('requests list --state open -o json')).trim() === '[]');
    return output;
  };
  expect(await publish(CACHE, '')).toContain(`= CACHE (text, own -> ${SOURCE}): "redis://a"`);
  expect(await admin('ls shop/api/prod --values')).toMatch(/CACHE .*shop\/shared\/prod +redis:\/\/a/);
  await publish('', CACHE);
  await publish(CACHE, '');
  // A real change shows that each program has followed all along.
  await publish('CACHE=redis://b\n', '');
  await until('all have it', () => starts.every((lines) => lines.includes('redis://b')));
  expect(starts).toEqual(SERVICES.map(() => ['redis://a', 'redis://b']));
});
