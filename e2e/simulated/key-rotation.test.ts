/** An API key file is replaced, and the old key revoked, under running clients. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { installProgram } from '../../testing/sim/host/spawn.ts';
import { CLI } from '../rollouts/fleet.ts';

beforeAll(() => installProgram('service', ({ stdout, env }) => stdout.write(`V=${env['V']}\n`)));

async function service() {
  const cluster = await RealCluster.start({ nodes: 1 });
  onTestFinished(async () => cluster.stop());
  const node = cluster.nodes[0] as NodeProcess;
  await cluster.put(node, 'shop', 'V', 'first');
  const createKey = async (name: string) =>
    (await cluster.api(node, '/keys', { method: 'POST', body: { name, role: 'viewer' } })).json as { id: string; secret: string };
  const run = (credential: Readonly<Record<string, string>>, flags: readonly string[] = []) => {
    const env = { CONFMAN_ENDPOINT: node.url, XDG_STATE_HOME: cluster.folder, ...credential } as unknown as NodeJS.ProcessEnv;
    const child = spawn(process.execPath, [CLI, 'run', '-n', 'shop', '--min-uptime', '100ms', ...flags, '--', 'service'], { env });
    const closed = once(child, 'close');
    const stop = async (): Promise<void> => {
      child.kill();
      await closed;
    };
    onTestFinished(stop);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
    const runsWith = async (value: string) => vi.waitFor(() => expect(output).toContain(`V=${value}\n`));
    return { stop, runsWith };
  };
  const settings = join(cluster.folder, 'confman', 'settings');
  const saved = async (value: string) =>
    until(`${value} is saved`, () =>
      readdirSync(settings).some((name) => name.endsWith('.json') && readFileSync(join(settings, name), 'utf8').includes(value)),
    );
  return { cluster, node, createKey, run, saved, keyFile: join(cluster.folder, 'key') };
}

test.each(['by default', 'in --state'])('run follows its key file, and saves its values %s for the new key', async (where) => {
  const { cluster, node, createKey, run, saved, keyFile } = await service();
  const [old, next] = [await createKey('old'), await createKey('next')];
  writeFileSync(keyFile, `${old.secret}\n`);
  const state = join(cluster.folder, 'confman', 'settings', 'own.json');
  const flags = where === 'by default' ? [] : ['--state', state];
  const client = run({ CONFMAN_KEY_FILE: keyFile }, flags);
  await client.runsWith('first');
  await saved('first');

  writeFileSync(keyFile, `${next.secret}\n`);
  // Until the old key is refused, streams and reports stay with it.
  await cluster.put(node, 'shop', 'V', 'between');
  await client.runsWith('between');
  await saved('between');
  expect(readdirSync(dirname(state)).filter((name) => name.endsWith('.json')).length).toBeLessThanOrEqual(2);
  expect((await cluster.api(node, `/keys/${old.id}`, { method: 'DELETE' })).status).toBeLessThan(300);
  await cluster.put(node, 'shop', 'V', 'second');
  await client.runsWith('second');

  await saved('second');
  await Promise.all([client.stop(), node.kill()]);
  await run({ CONFMAN_KEY: next.secret }, flags).runsWith('second');
});
