/** Runs the program of the chart's upgrade check, with a server on loopback in place of the pods. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { PodSpec } from './manifests.ts';

/**
 * The DNS of a cluster without pods. Its upstream fails, which a name reaches unless it is absolute and within the cluster's domain. The
 * kubelet appends the machine's search domains to those of the cluster.
 */
const emptyDns = (code: string): string => `data:text/javascript,import dns from 'node:dns'; import fs from 'node:fs';
const { readFileSync } = fs;
const search = 'search default.svc.corp.test svc.corp.test corp.test svc.machine.test';
fs.readFileSync = (path, ...rest) => { if (path === '/etc/resolv.conf') return search; return readFileSync(path, ...rest); };
const codeOf = (name) => { if (name.endsWith('.svc.corp.test.')) return '${code}'; return 'EAI_AGAIN'; };
dns.lookup = (name, options, done) => setImmediate(done, Object.assign(new Error(name), { code: codeOf(name) }));`;

/**
 * @param pods the status with which each pod responds; 0 drops the connection. Other pods have no name in DNS. A key such as
 *   `confman-0/health/readable` sets the status of one path
 * @param earlier statuses of each pod's first responses. Without any, retries would change nothing, so the deadline is set to 0
 * @param dnsCode the error for other pods; `EAI_AGAIN` if the cluster's own DNS fails
 */
export async function runUpgradeCheck(
  check: PodSpec,
  pods: Readonly<Record<string, number>>,
  earlier: readonly number[] = [],
  dnsCode = 'ENOTFOUND',
): Promise<{ passed: boolean; output: string }> {
  const pending = new Map(Object.keys(pods).map((pod) => [pod, [...earlier]]));
  const server = createServer((request, response) => {
    const pod = request.url!.split('/')[1]!;
    const status = pending.get(pod)!.shift() ?? pods[request.url!.slice(1)] ?? pods[pod]!;
    if (status === 0) response.destroy();
    else response.writeHead(status).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const locate = (origin: string, pod: string): string => (pod in pods ? `http://127.0.0.1:${port}/${pod}` : origin);
  const [, ...args] = check.containers[0].command!.map((word) => word.replace(/^https:\/\/([^.]+)[^/]+/, locate));
  const env = { ...process.env };
  for (const { name, value } of check.containers[0].env) env[name] = value;
  if (earlier.length === 0) env['DEADLINE_SECONDS'] = '0';
  return new Promise((resolve) => {
    execFile(process.execPath, ['--import', emptyDns(dnsCode), ...args], { env }, (error, output) => {
      server.close();
      resolve({ passed: error === null, output });
    });
  });
}
