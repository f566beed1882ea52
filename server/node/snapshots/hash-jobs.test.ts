import { EventEmitter } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { type HashJob, HashThreads } from './hash-jobs.ts';
import { type BackgroundJob, type BackgroundThread, BackgroundThreads } from './background-threads.ts';

/** A fake thread that answers at once. */
class Thread extends EventEmitter {
  readonly hashed: string[] = [];
  ended = false;
  #path = '';

  postMessage(order: BackgroundJob): void {
    if (order.type === 'open') {
      this.#path = order.path;
      this.emit('message', order.path === 'absent' ? { type: 'failed', damaged: false, message: 'absent' } : { type: 'ready' });
      return;
    }
    this.hashed.push(this.#path);
    this.emit('message', { type: 'begun', position: { term: 1, index: 7 } });
    this.emit('message', { type: 'hashed', hash: `hash of ${this.#path}`, scheme: 's' });
  }

  terminate(): Promise<number> {
    this.ended = true;
    this.emit('exit', 1);
    return Promise.resolve(1);
  }

  ref(): void {}
  unref(): void {}
}

function world(idleMs?: number): { readonly threads: Thread[]; readonly pool: BackgroundThreads; readonly hashes: HashThreads } {
  const threads: Thread[] = [];
  const start = (): BackgroundThread => {
    const thread = new Thread();
    threads.push(thread);
    return thread as unknown as BackgroundThread;
  };
  const pool = new BackgroundThreads(start, idleMs);
  return { threads, pool, hashes: new HashThreads(pool) };
}

async function hashOf(job: HashJob): Promise<string> {
  await job.begin();
  return (await job.result).hash;
}

test('states that are hashed in a row share a thread, and those at one time do not', async () => {
  const { threads, hashes } = world();
  for (const path of ['a', 'b', 'c']) expect(await hashOf(await hashes.prepare(path))).toBe(`hash of ${path}`);
  expect(threads.map(({ hashed }) => hashed)).toEqual([['a', 'b', 'c']]);
  const [d, e] = [await hashes.prepare('d'), await hashes.prepare('e')];
  expect([await hashOf(e), await hashOf(d)]).toEqual(['hash of e', 'hash of d']);
  expect(threads.map(({ hashed }) => hashed)).toEqual([['a', 'b', 'c', 'd'], ['e']]);
});

test.each([
  ['still exists', import.meta.filename, 'StateCorruptionError'],
  ['was removed', `${import.meta.filename}.removed`, 'Error'],
])('damage counts only for the live state: a file that %s', async (_, path, name) => {
  const { threads, hashes } = world();
  const job = await hashes.prepare(path);
  threads[0]?.emit('message', { type: 'failed', damaged: true, message: 'malformed' });
  await expect(job.result).rejects.toMatchObject({ name });
});

/** Source of a real thread, which returns the number of states it was given. */
const COUNTING = `
  const { parentPort } = require('node:worker_threads');
  let count = 0;
  parentPort.on('message', ({ type }) => {
    if (type === 'open') return parentPort.postMessage({ type: 'ready' });
    parentPort.postMessage({ type: 'begun', position: { term: 1, index: 1 } });
    parentPort.postMessage({ type: 'hashed', hash: String((count += 1)), scheme: 's' });
  });`;

test('a real thread responds again after it was idle', async () => {
  const workers: Worker[] = [];
  const threads = new BackgroundThreads(() => {
    const worker = new Worker(COUNTING, { eval: true });
    workers.push(worker);
    return worker;
  });
  const hashes = new HashThreads(threads);
  for (const hash of ['1', '2', '3']) expect(await hashOf(await hashes.prepare('any'))).toBe(hash);
  expect(workers).toHaveLength(1);
  await threads.end();
  expect(workers[0]?.threadId).toBe(-1);
  await expect(hashes.prepare('any')).rejects.toThrow('the node stops');
});

test('a thread that was given up, or has ended, is not used again; one that could not open a state is', async () => {
  const { threads, hashes } = world();
  const job = await hashes.prepare('a');
  job.cancel();
  await expect(job.result).rejects.toThrow('the hash was given up');
  await expect(hashes.prepare('absent')).rejects.toThrow('absent');
  expect(await hashOf(await hashes.prepare('b'))).toBe('hash of b');
  expect(threads.map(({ hashed }) => hashed)).toEqual([[], ['b']]);
  await threads[1]?.terminate();
  expect(await hashOf(await hashes.prepare('c'))).toBe('hash of c');
  expect(threads).toHaveLength(3);
});

test('a node that stops ends both busy and idle threads', async () => {
  const { threads, hashes, pool } = world();
  const [a] = [await hashes.prepare('a'), await hashes.prepare('b')];
  await hashOf(a);
  await pool.end();
  expect(threads.map(({ ended }) => ended)).toEqual([true, true]);
});

test('a node that stops does not miss the end of a thread that has just done its work', async () => {
  const { threads, hashes, pool } = world();
  const job = await hashes.prepare('a');
  const thread = threads[0] as Thread;
  // Like a real thread, this one ends later and reports it by an event.
  thread.terminate = () => new Promise((resolve) => void thread.once('exit', resolve));
  const ended = pool.end();
  await hashOf(job);
  thread.emit('exit', 1);
  await expect(ended).resolves.toBeUndefined();
});

test('a thread without work ends', async () => {
  const { threads, hashes } = world(1);
  await hashOf(await hashes.prepare('a'));
  await expect.poll(() => threads[0]?.ended).toBe(true);
});
