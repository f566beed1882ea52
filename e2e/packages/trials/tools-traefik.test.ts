/** What Traefik gets if it starts during an outage, as docs/guides/consul.md describes it: `npm run test:release -- tools`. */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { rawRequest } from '../../cluster/http.ts';
import { printedBlock } from '../../cluster/init-cluster.ts';
import { Fleet } from '../../rollouts/fleet.ts';
import { traefikProgram } from '../programs.ts';

const traefik = await traefikProgram();

async function startTraefik(folder: string, provider: readonly string[]) {
  const [port] = await freePorts(1);
  const flags = [`--entrypoints.web.address=127.0.0.1:${port}`, '--global.checknewversion=false', '--ping.manualrouting', ...provider];
  const child = spawn(traefik!, flags, { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(async () => stopProcess(child, 'SIGKILL'));
  let log = '';
  child.stdout.on('data', (chunk: Buffer) => (log += chunk.toString()));
  return { log: () => log, routes: async (path: string) => (await rawRequest(`http://127.0.0.1:${port}${path}`)).status === 200 };
}

test.runIf(traefik !== null)('started during an outage, Traefik has routes from a rendered file, and none from an agent', async () => {
  const cluster = await RealCluster.start({ nodes: 1 });
  onTestFinished(async () => cluster.stop());
  const fleet = await Fleet.open(cluster, onTestFinished);
  const { namespace, folder, client } = fleet;
  const route = async (path: string): Promise<void> => {
    const rule = `Path(\`${path}\`)`;
    const value = `http:\n  routers:\n    web:\n      rule: ${rule}\n      service: ping@internal\n`;
    await client.config.put(namespace, 'routes', { value, type: 'yaml' });
    await client.config.put(namespace, 'kv/http/routers/web/rule', { value: rule });
  };
  await client.config.put(namespace, 'kv/http/routers/web/service', { value: 'ping@internal' });
  await route('/first');

  const printed = printedBlock('guides/consul.md', 'routes.liquid');
  const argumentsOf = (command: string): string[] => new RegExp(`^${command} (.*?)(?: &)?$`, 'm').exec(printed)![1]!.split(' ');
  writeFileSync(join(folder, 'routes.liquid'), /^echo '(.*)' > routes.liquid$/m.exec(printed)![1]!);
  fleet.spawn('render', argumentsOf('confman render -n edge'));
  await until('the file is written', () => readFileSync(join(folder, 'routes.yaml'), 'utf8').includes('/first'));
  const file = argumentsOf('traefik');
  const consul = [`--providers.consul.endpoints=${new URL(await fleet.agent()).host}`, `--providers.consul.rootkey=${namespace}/kv`];
  const running = [await startTraefik(folder, file), await startTraefik(folder, consul)];
  for (const path of ['/first', '/second', '/third']) {
    await route(path);
    for (const { routes } of running) await until(`Traefik routes ${path}`, async () => routes(path));
  }

  await cluster.nodes[0]!.kill();
  const [fromFile, fromAgent] = [await startTraefik(folder, file), await startTraefik(folder, consul)];
  await until('Traefik routes by the file', async () => fromFile.routes('/third'));
  await until('the agent has refused', () => fromAgent.log().includes('response code: 500'));
  expect(await Promise.all([...running, fromAgent].map(async ({ routes }) => routes('/third')))).toEqual([true, true, false]);
});
