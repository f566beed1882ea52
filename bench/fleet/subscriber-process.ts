/** The process behind `Subscribers`. Any error ends it, and with it the run. */
import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { createClient, type View } from '../../lib/client/index.ts';
import { httpFetch } from '../../lib/client/node/http-fetch.ts';
import type { Fetch } from '../../lib/client/fetch.ts';
import { INSTANCE_HEADER } from '../../lib/contract/rollouts.ts';
import { must } from '../../lib/kernel/assert.ts';
import { GrpcConnection } from '../load/grpc-connection.ts';
import { requestText } from '../load/plan.ts';
import { watchCall } from '../subjects/etcd-calls.ts';
import { clockMs, type Fleet, KEY, type Operations, type Service } from './subscribers.ts';

const OPENING = 100;
const DELIVERY_MS_MAX = 120_000;

const closers: (() => void)[] = [];
const views: View[] = [];
const resumedViews = new Set<View>();
const counts = { ended: 0, delivered: 0, lists: 0, attempts: 0 };
let expected: string | null = null;
let lastMs = 0;

async function until(isDone: () => boolean, timeoutMs: number): Promise<boolean> {
  for (const endMs = clockMs() + timeoutMs; !isDone() && clockMs() < endMs;) await pause(20);
  return isDone();
}

/** Returns the receiver of one stream. The expected value may be split over two chunks. */
function receiver(): (chunk: string) => void {
  let found: string | null = null;
  let tail = '';
  return (chunk) => {
    if (expected === found || expected === null) return;
    const text = tail + chunk;
    tail = text.slice(-expected.length);
    if (!text.includes(expected)) return;
    [found, tail, lastMs] = [expected, '', clockMs()];
    counts.delivered += 1;
  };
}

async function openWatch({ ports: [port = 0], areInstances }: Fleet, { namespace, credential }: Service, name: string): Promise<void> {
  const instance = areInstances ? { [INSTANCE_HEADER]: randomUUID() } : {};
  const headers = { Authorization: `Bearer ${credential}`, Accept: 'text/event-stream', 'X-Confman-Client': name, ...instance };
  const path = `/api/v1/watch?namespace=${encodeURIComponent(namespace)}&subtree=false&values=true`;
  const socket = connect({ host: '127.0.0.1', port }).setEncoding('latin1');
  socket.write(requestText({ method: 'GET', path, headers }, port));
  const head = await new Promise<string>((resolve, reject) => void socket.once('data', resolve).on('error', reject));
  if (!head.startsWith('HTTP/1.1 200')) throw new Error(`a watch was refused: ${head}`);
  const receive = receiver();
  socket.on('data', (chunk: string) => (chunk.endsWith('0\r\n\r\n') ? socket.destroy() : receive(chunk)));
  const onClose = (): void => void (counts.ended += 1);
  socket.on('close', onClose);
  closers.push(() => socket.off('close', onClose).resetAndDestroy());
}

async function openEtcdWatch({ ports: [port = 0] }: Fleet, { namespace }: Service): Promise<void> {
  const connection = await GrpcConnection.open(port);
  const receive = receiver();
  let isClosed = false;
  // The first message confirms the watch.
  await new Promise<void>((resolve, reject) => {
    const onMessage = (message: string): void => {
      resolve();
      receive(message);
    };
    connection.stream(watchCall(`${namespace}/`), onMessage, () => {
      if (!isClosed) counts.ended += 1;
      reject(new Error('etcd has refused a watch'));
    });
  });
  closers.push(() => {
    isClosed = true;
    connection.close();
  });
}

/** Each stream has its own connection. Other requests share a few, so that 10,000 clients fit into the limit of open files. */
const sharedFetch = httpFetch().fetch;

async function openView({ ports, areInstances }: Fleet, { namespace, credential }: Service, name: string): Promise<void> {
  let isStreaming = (): void => undefined;
  const streaming = new Promise<void>((resolve) => void (isStreaming = resolve));
  const fetch: Fetch = async (url, init) => {
    if (init.lasting === true) counts.attempts += 1;
    else if (url.includes('/config')) counts.lists += 1;
    const response = await sharedFetch(url, init);
    if (init.lasting === true && response.status === 200) isStreaming();
    return response;
  };
  const endpoints = ports.map((port) => `http://127.0.0.1:${port}`);
  const client = createClient({ endpoints, key: credential, fetch, headers: { 'x-confman-client': name } });
  const view = await client.subscribe(namespace, areInstances ? { apply: () => undefined } : {});
  view.onStatus(() => {
    if (view.stale) return void resumedViews.delete(view);
    resumedViews.add(view);
    lastMs = clockMs();
  });
  views.push(view);
  closers.push(() => view.close());
  await streaming;
}

const operations: Operations = {
  open: async (fleet, count) => {
    const open = { watch: openWatch, etcd: openEtcdWatch, view: openView }[fleet.kind];
    let next = closers.length;
    const opener = async (): Promise<void> => {
      while (next < count) {
        next += 1;
        await open(fleet, must(fleet.services[next % fleet.services.length], 'a fleet has services'), `subscriber-${next}`);
      }
    };
    await Promise.all(Array.from({ length: OPENING }, opener));
    resumedViews.clear();
    [counts.lists, counts.attempts] = [0, 0];
  },
  expect: async (value) => {
    [expected, counts.delivered] = [value, 0];
  },
  delivered: async () => {
    if (await until(() => counts.delivered === closers.length, DELIVERY_MS_MAX)) return lastMs;
    throw new Error(`a change has reached only ${counts.delivered} of ${closers.length} subscribers`);
  },
  resumed: async (timeoutMs) => {
    await until(() => resumedViews.size === views.length, timeoutMs);
    return { lastMs, missing: views.length - resumedViews.size, lists: counts.lists, attempts: counts.attempts };
  },
  outdated: async (values, timeoutMs) => {
    const count = (): number => views.filter((view) => view.entry(KEY)?.value !== values[view.namespace]).length;
    await until(() => count() === 0, timeoutMs);
    return count();
  },
  close: async () => {
    if (counts.ended > 0) throw new Error(`${counts.ended} streams have ended early`);
    for (const close of closers.splice(0)) close();
    [views.length, expected] = [0, null];
  },
};

process.on('message', ({ name, args }: { readonly name: keyof Operations; readonly args: never[] }) => {
  const operation: (...args: never[]) => Promise<unknown> = operations[name];
  void operation(...args).then((result) => process.send?.({ result }));
});
process.on('disconnect', () => process.exit());
