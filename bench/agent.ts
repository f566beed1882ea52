/**
 * Measures the agent with 1,000 entries of 1 KB against a node, Consul and bare `node:http`: reads, memory and start. `npm run bench --
 * agent`.
 */
import { type ChildProcess, execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { entryPath } from '../lib/contract/api-paths.ts';
import { must } from '../lib/kernel/assert.ts';
import { freePorts } from '../testing/harness/ports.ts';
import { findGenerator } from './load/generator.ts';
import { NAMESPACE_KEYS, paddedNumber, type RequestTemplate } from './load/plan.ts';
import { Processes } from './processes.ts';
import { CPU, measurePoint, type Subject } from './rounds.ts';
import { ratioOf, type Spread, spreadOf } from './stats.ts';
import { startBare } from './subjects/bare.ts';
import { cpuMsOf, memoryMbOf } from './usage.ts';
import { confmanStores, consulStore, followerOf } from './workload/stores.ts';

const ROOT = join(import.meta.dirname, '..');
const CLI = join(ROOT, 'dist', 'cli.mjs');
const [KEYS, CONNECTIONS, ROUNDS, SECONDS, WARM_UP_SECONDS] = [1000, 64, 7, 1, 2];
/** Time for the memory to settle after the start. */
const SETTLE_MS = 30_000;

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const spread = ({ median, min, max }: Spread): string => `${median.toPrecision(3)} (${min.toPrecision(3)} to ${max.toPrecision(3)})`;

const processes = new Processes();
try {
  const generator = await findGenerator(processes, false);
  const { cluster, byKey } = await confmanStores(processes, ROOT, 'confman', KEYS);
  const consul = await consulStore(processes, KEYS);
  const [node, [port = 0]] = [await followerOf(byKey), await freePorts(1)];
  const namespaces = Array.from({ length: KEYS / NAMESPACE_KEYS }, (_, at) => `bench/${paddedNumber(at)}`);
  const connection = { CONFMAN_ENDPOINT: `http://127.0.0.1:${node.port}`, CONFMAN_KEY: cluster.adminKey };
  const env = { ...process.env, ...connection, XDG_STATE_HOME: processes.tempDir() };
  const program = processes.inOwnSession(process.execPath);
  const startAgent = async (): Promise<ChildProcess> => {
    const args = [CLI, 'agent', '--listen', `127.0.0.1:${port}`, ...namespaces.flatMap((namespace) => ['-n', namespace])];
    const child = processes.start({ program, args, env, quiet: true });
    const path = `/v1/kv/${namespaces[0]}/${paddedNumber(0)}`;
    // A read that arrives early waits until the agent is ready.
    while (child.exitCode === null && (await fetch(`http://127.0.0.1:${port}${path}`).catch(() => null))?.ok !== true) await pause(10);
    return child;
  };

  const [readyMs, getMs]: [number[], number[]] = [[], []];
  for (let round = 0; round < 2 * ROUNDS; round++) {
    const startedMs = performance.now();
    await promisify(execFile)(process.execPath, [CLI, 'get', namespaces[0] ?? '', paddedNumber(0)], { env });
    const gotMs = performance.now();
    const child = await startAgent();
    getMs.push(gotMs - startedMs);
    readyMs.push(performance.now() - gotMs);
    await processes.stop(child);
  }
  print(
    `ready in ${spread(spreadOf(readyMs))} ms, get in ${spread(spreadOf(getMs))} ms; ratio ${spread(ratioOf(readyMs, getMs))}, at most 2`,
  );

  const agent = { port, pid: (await startAgent()).pid ?? 0 };
  const printMemory = (when: string): void =>
    print(`${when}: ${memoryMbOf(agent.pid, 'RssAnon').toFixed(0)} MiB private, ${memoryMbOf(agent.pid).toFixed(0)} MiB resident`);
  printMemory('when ready');
  await pause(SETTLE_MS);
  printMemory(`after ${SETTLE_MS / 1000} idle seconds`);
  const entry = await fetch(`http://127.0.0.1:${port}${entryPath(namespaces[0] ?? '', paddedNumber(0))}`);
  const bare = await startBare(processes, await entry.text());
  const subject = (name: string, at: typeof agent, request: RequestTemplate, seconds = SECONDS): Subject => ({
    name,
    run: async (connections) => {
      const beforeMs = cpuMsOf(at.pid);
      const plan = { ...request, first: 0, count: KEYS, isRandom: true, token: byKey.token };
      const load = await generator.run({ port: at.port, connections, seconds, plan });
      return { load, extra: { [CPU]: ((cpuMsOf(at.pid) - beforeMs) * 1000) / load.requests } };
    },
  });
  const kv = { method: 'GET', path: '/v1/kv/bench/{namespace}/{n}?stale', headers: {}, responseBytesMin: 1000 };
  const loads: readonly (readonly [string, typeof agent, RequestTemplate])[] = [
    ['bare node:http', bare, byKey.get('eventual')],
    ['agent', agent, byKey.get('eventual')],
    ['agent, with a token', agent, byKey.get('local')],
    ["agent, Consul's protocol", agent, kv],
    ['node', node, byKey.get('eventual')],
    ['node, with a token', node, byKey.get('local')],
    ...(consul === null ? [] : [[`${consul.name} ?stale`, await followerOf(consul), consul.get('local')] as const]),
  ];
  const nodeRequests = async (): Promise<number> => {
    const metrics = await Promise.all(cluster.nodes.map(async (one) => cluster.metrics(one)));
    const counts = metrics.join('').matchAll(/^confman_http_request_duration_seconds_count\{.*namespaces.*\} (\d+)$/gm);
    return must(
      [...counts].map(([, count]) => Number(count)).reduce((sum, count) => sum + count, 0) || null,
      'loading the data was counted',
    );
  };
  const before = await nodeRequests();
  for (const load of loads.filter(([, at]) => at === agent)) await subject(...load, WARM_UP_SECONDS).run(CONNECTIONS);
  print(`reads at the node while the agent was read: ${(await nodeRequests()) - before}`);
  for (const load of loads.filter(([, at]) => at !== agent)) await subject(...load, WARM_UP_SECONDS).run(CONNECTIONS);
  const point = await measurePoint(
    loads.map((load) => subject(...load)),
    CONNECTIONS,
    ROUNDS,
  );
  for (const { name, perSecond, errors, extra } of point.subjects) {
    const ratio = point.cpuRatios[name];
    const figures = `${Math.round(perSecond.median)}/s, ${extra[CPU]?.median.toFixed(1)} ${CPU}, ${errors} errors`;
    print(`${name}: ${figures}${ratio === undefined ? '' : `; CPU time to bare node:http ${spread(ratio)}`}`);
  }
  printMemory(`after the load by ${generator.name}`);
} finally {
  await processes.end();
}
