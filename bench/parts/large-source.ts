/** The memory of a node and of an agent while many clients wait for, or slowly read, a source of 10 MB. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type IncomingMessage, get } from 'node:http';
import { get as getOverTls } from 'node:https';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { RealCluster } from '../../e2e/cluster/cluster.ts';
import { createClient } from '../../lib/client/create-client.ts';
import { must } from '../../lib/kernel/assert.ts';
import { TestAuthority } from '../../server/peers/testing/certificates.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { Processes } from '../processes.ts';
import { memoryMbOf } from '../usage.ts';

const [ENTRIES, VALUE_BYTES, BATCH] = [10_000, 1000, 100];
const [POLLS, SLOW_READERS] = [500, 80];
const [ARRIVAL_MS, HOLD_MS, WRITE_PAUSE_MS, SAMPLE_MS] = [5000, 5000, 10, 10];
/** Growth at which a process is ended, before it exhausts the machine. */
const GROWTH_MB_MAX = 4096;
const CLI = join(import.meta.dirname, '..', '..', 'dist', 'cli.mjs');

interface Subject {
  readonly name: string;
  readonly url: string;
  readonly pid: number;
}

/** Reports the peak resident memory above that before the first request. */
type Report = (when: string) => void;

async function drain(response: IncomingMessage): Promise<number> {
  let bytes = 0;
  for await (const chunk of response) bytes += (chunk as Buffer).length;
  if (bytes < ENTRIES * VALUE_BYTES) throw new Error(`a response had status ${response.statusCode} and ${bytes} bytes`);
  return bytes;
}

async function measure({ name, pid }: Subject, run: (report: Report) => Promise<void>): Promise<void> {
  await pause(HOLD_MS);
  const [baseMb, startPeakMb] = [memoryMbOf(pid), memoryMbOf(pid, 'VmHWM')];
  const exceeded = new AbortController();
  let sampledMb = baseMb;
  const sampling = setInterval(() => {
    sampledMb = Math.max(sampledMb, memoryMbOf(pid));
    if (sampledMb - baseMb <= GROWTH_MB_MAX) return;
    console.log(`${name}: ended at more than ${GROWTH_MB_MAX} MB`);
    process.kill(pid, 'SIGKILL');
    exceeded.abort();
  }, SAMPLE_MS);
  const report: Report = (when) => {
    // The kernel's peak is exact, but may be that of the start.
    const peakMb = memoryMbOf(pid, 'VmHWM');
    console.log(`${name}, ${when}: ${((peakMb > startPeakMb ? peakMb : sampledMb) - baseMb).toFixed(0)} MB`);
  };
  await Promise.race([run(report), once(exceeded.signal, 'abort')]).finally(() => clearInterval(sampling));
}

export async function measureLargeSource(cluster: RealCluster): Promise<void> {
  const node = must(cluster.nodes[0], 'the cluster has a node');
  const { config, policies } = createClient({ endpoints: [node.url], key: cluster.adminKey });
  const valueOf = (): string => randomBytes(VALUE_BYTES / 2).toString('hex');
  for (let first = 0; first < ENTRIES; first += BATCH)
    await config.batch('big', {
      operations: Array.from({ length: BATCH }, (_, at) => ({ op: 'put' as const, key: `k${first + at}`, value: valueOf() })),
    });
  await policies.put('big', { sharedWith: ['consumer'] });
  await policies.put('consumer', { inherits: ['big'] });

  /** Resolves with the headers. The body stays unread. */
  const request = async ({ url }: Subject, path: string, more: Readonly<Record<string, string>> = {}): Promise<IncomingMessage> => {
    const headers = { authorization: `Bearer ${cluster.adminKey}`, ...more };
    const send = url.startsWith('https:') ? getOverTls : get;
    const sent = send(`${url}/api/v1/namespaces/consumer/${path}`, { headers, agent: false, ca: node.spec.ca });
    return (
      (await once(
        sent.on('error', () => undefined),
        'response',
      )) as [IncomingMessage]
    )[0];
  };
  /** Half of the requests arrive at once, and the others spread out. */
  const arriving = <T>(count: number, send: () => Promise<T>): Promise<readonly T[]> =>
    Promise.all(Array.from({ length: count }, async (_, at) => pause(ARRIVAL_MS * Math.max(0, (2 * at) / count - 1)).then(send)));

  const polls = async (subject: Subject): Promise<void> =>
    measure(subject, async (report) => {
      const first = await request(subject, 'resolved');
      await drain(first);
      const headers = { 'if-none-match': first.headers.etag ?? '', prefer: 'wait=600' };
      const changed = async (): Promise<number> => {
        await pause(ARRIVAL_MS + HOLD_MS);
        report(`${POLLS} waiting long polls`);
        const startMs = performance.now();
        await cluster.put(node, 'big', 'k0', valueOf());
        return startMs;
      };
      const [startMs] = await Promise.all([changed(), arriving(POLLS, async () => drain(await request(subject, 'resolved', headers)))]);
      report(`one change sent to them all in ${((performance.now() - startMs) / 1000).toFixed(1)} s`);
    });
  const slowReaders = async (subject: Subject): Promise<void> =>
    measure(subject, async (report) => {
      const responses = await arriving(SLOW_READERS, async () => request(subject, 'inherited?from=big'));
      await pause(HOLD_MS);
      await Promise.all(responses.map(drain));
      report(`${SLOW_READERS} slow readers of inherited`);
    });

  /** Runs on a new process, while another namespace is written. */
  const onFreshNode = async (run: (subject: Subject) => Promise<void>): Promise<void> => {
    await node.kill();
    node.start();
    await cluster.ready();
    const done = new AbortController();
    const writing = async (): Promise<void> => {
      for (; !done.signal.aborted; await pause(WRITE_PAUSE_MS)) await cluster.put(node, 'other', 'k', 'v').catch(() => undefined);
    };
    await Promise.all([
      writing(),
      run({ name: node.spec.ca === undefined ? 'node' : 'node with TLS', url: node.url, pid: node.pid }).finally(() => done.abort()),
    ]);
  };
  await onFreshNode(polls);
  await onFreshNode(slowReaders);
  await onFreshNode(async () => {
    const processes = new Processes();
    try {
      const address = `127.0.0.1:${(await freePorts(1))[0]}`;
      const env = { ...process.env, CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: cluster.adminKey, XDG_STATE_HOME: processes.tempDir() };
      const args = [CLI, 'agent', '--listen', address, '-n', 'consumer'];
      const { pid = 0 } = processes.start({ program: process.execPath, args, env, quiet: true });
      await polls({ name: 'agent', url: `http://${address}`, pid });
    } finally {
      await processes.end();
    }
  });
  const { cert, key, ca } = new TestAuthority().issue('node');
  const [certFile, keyFile] = [join(cluster.folder, 'tls.crt'), join(cluster.folder, 'tls.key')];
  writeFileSync(certFile, cert);
  writeFileSync(keyFile, key, { mode: 0o600 });
  const flags = [...node.spec.flags, '--tls-cert', certFile, '--tls-key', keyFile];
  node.spec = { ...node.spec, ca, url: node.url.replace('http:', 'https:'), flags };
  await onFreshNode(polls);
  await onFreshNode(slowReaders);
}
