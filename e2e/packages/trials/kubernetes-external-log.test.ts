/**
 * Follows docs/operating/external-log.md#kubernetes on processes that get the settings of the Deployment: `npm run test:release --
 * kubernetes`.
 */
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ensureStores } from '../../../scripts/stores.mjs';
import { confman } from '../../cluster/cli.ts';
import { NodeProcess } from '../../cluster/node-process.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { DEPLOY, documents } from '../manifests.ts';

interface Container extends Readonly<Record<'startupProbe' | 'readinessProbe', { readonly httpGet: { readonly path: string } }>> {
  readonly args: readonly [string];
  readonly env: readonly { readonly name: string; readonly value?: string }[];
}

const [deployment] = documents('kubernetes-external-log/nodes.yaml') as [{ spec: { template: { spec: { containers: [Container] } } } }];
const [container] = deployment.spec.template.spec.containers;

/** Starts a pod with its mounts in `folder`. Its DNS name, which the certificate has to cover, is replaced by loopback. */
async function startPod(id: string, folder: string, log: string): Promise<NodeProcess> {
  const downward: Readonly<Record<string, string>> = { POD_IP: '10.1.2.3', POD_NAMESPACE: 'shop', CONFMAN_ID: id, CONFMAN_LOG: log };
  const mounted = (value: string): string => value.replace(/^\/etc\/confman(?:-log)?/, join(folder, 'secrets'));
  const given = Object.fromEntries(container.env.map(({ name, value }) => [name, mounted(value ?? downward[name] ?? '')]));
  const script = container.args[0].replace('exec confman node', 'printenv CONFMAN_ADVERTISE_URL CONFMAN_ADVERTISE_PEER');
  const host = '10-1-2-3.shop.pod';
  expect(execFileSync('sh', ['-c', script], { env: { ...process.env, ...given } }).toString()).toBe(`https://${host}:6100\n${host}:6101\n`);
  expect(new X509Certificate(readFileSync(mounted('/etc/confman/tls.crt'))).checkHost(host)).toBeDefined();
  const [listen, peer] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`) as [string, string];
  const data = join(folder, id);
  const env = { ...given, CONFMAN_LISTEN: listen, CONFMAN_PEER_LISTEN: peer, CONFMAN_DATA: data, CONFMAN_WEB: 'false' };
  const pod = new NodeProcess({ id, url: `https://${listen}`, peer, data, flags: [], env, logFile: `${data}.log` });
  onTestFinished(() => pod.kill());
  pod.start();
  return pod;
}

test('pods wait for the log, replace each other, and stay in the Service while the database is down', async () => {
  await ensureStores();
  // This module looks for PostgreSQL when it is loaded.
  const { PostgresServer } = await import('../../../server/external-log/testing/postgres-server.ts');
  const server = await PostgresServer.start();
  const folder = mkdtempSync(join(tmpdir(), 'confman-pods-'));
  onTestFinished(async () => {
    await server.remove();
    rmSync(folder, { recursive: true });
  });
  copyFileSync(join(DEPLOY, 'kubernetes', 'make-secrets.sh'), join(folder, 'make-secrets.sh'));
  execFileSync('sh', [join(folder, 'make-secrets.sh'), 'shop']);
  server.sql("ALTER ROLE confman PASSWORD 'from-the-secret'");
  writeFileSync(join(folder, 'secrets', 'password'), 'from-the-secret', { mode: 0o440 });
  const key = readFileSync(join(folder, 'secrets', 'admin-key'), 'utf8').trim();
  const curl = ({ url }: NodeProcess, path: string, ...args: string[]): string =>
    execFileSync('curl', ['-s', '--cacert', join(folder, 'secrets', 'ca.crt'), '-H', `X-Api-Key: ${key}`, ...args, url + path]).toString();
  const passes = (pod: NodeProcess, probe: 'startupProbe' | 'readinessProbe'): boolean =>
    curl(pod, container[probe].httpGet.path, '-w', '%{http_code}').endsWith('200');
  const entry = '/api/v1/namespaces/shop/config/greeting';

  const old = await startPod('confman-old', folder, server.url);
  await until('it waits for the log', () => curl(old, '/health/ready').includes('confman log create'));
  expect(await confman(['log', 'create'], old.spec.env)).toMatchObject({ code: 0 });
  await until('it has started', () => passes(old, 'startupProbe'));
  curl(old, entry, '-fX', 'PUT', '-H', 'Content-Type: application/json', '-d', '{"value":"hello"}');

  const pod = await startPod('confman-new', folder, server.url);
  await until('its replacement has started', () => passes(pod, 'startupProbe'));
  await until('they reach each other', () => /"healthy".*confman-old/.test(curl(pod, '/api/v1/cluster')));
  expect((await old.terminate()).code).toBe(0);
  expect(server.sql('SELECT name FROM confman_node')).toBe('confman-new');

  await server.end('SIGINT');
  await until('it misses the database', () => !passes(pod, 'startupProbe'));
  expect(passes(pod, 'readinessProbe')).toBe(true);
  expect(curl(pod, entry)).toContain('"hello"');
});
