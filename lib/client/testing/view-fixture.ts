/** A client of a node in memory, with fake timers. Its variables are replaced before each test. */
import { afterEach, beforeEach, vi } from 'vitest';
import type { ResponseCache, CachedResponse } from '../cache.ts';
import { type ConfmanClient, createClient } from '../create-client.ts';
import type { Notice } from '../types.ts';
import type { SubscribeOptions, View } from '../view/view.ts';
import { MemoryNode } from './memory-node.ts';

export let node: MemoryNode;
export let client: ConfmanClient;
export let notices: Notice[];
export let applied: unknown[];
export let file: Map<string, CachedResponse>;

/** Call at the top of a test file. */
export function viewFixture(): void {
  beforeEach(() => {
    vi.useFakeTimers();
    [node, notices, applied, file] = [new MemoryNode(), [], [], new Map<string, CachedResponse>()];
    const cache: ResponseCache = {
      load: (path) => Promise.resolve(file.get(path) ?? null),
      store: (response) => Promise.resolve(void file.set(response.path, response)),
      drop: () => Promise.resolve(),
    };
    const timeouts = { streamIdleMs: 86_400_000 };
    client = createClient({ endpoints: ['http://node.test'], fetch: node.fetch, cache, timeouts, onNotice: (one) => notices.push(one) });
  });
  afterEach(() => void vi.useRealTimers());
}

export const pass = async (ms = 200): Promise<unknown> => vi.advanceTimersByTimeAsync(ms);
export const saved = (): unknown => /"value":"(\w+)"/.exec([...file.values()][0]?.body ?? '')?.[1];
export const lastOnRollout = (): unknown => node.reports.findLast(({ rollout }) => rollout !== undefined);
export const statuses = (): unknown[] => node.reports.flatMap(({ status }) => status ?? []);
export const switches = (): unknown[] => [...new Set(node.permits.map(({ status }) => status))];
export const never = new Promise(() => undefined);
/** Fails while the program runs the value `sick`. */
export const healthy = (): boolean => applied.at(-1) !== 'sick';

/** Subscribes with an `apply` that throws for the value `bad`, and never settles for `stuck`. */
export async function subscribe(options: SubscribeOptions = {}): Promise<View> {
  return client.subscribe('app', {
    ...options,
    apply: (snapshot, call) => {
      const value = snapshot.entries.get('a')?.value;
      applied.push(value);
      if (value === 'bad') throw new Error('unusable');
      return options.apply?.(snapshot, call) ?? (value === 'stuck' ? never : undefined);
    },
  });
}

export async function open(options: SubscribeOptions = {}): Promise<View> {
  const view = await subscribe(options);
  await pass();
  return view;
}

export async function write(value: string, ms?: number): Promise<string> {
  const token = node.write(value);
  await pass(ms);
  return token;
}

export async function offer(value: string | null, ms?: number): Promise<void> {
  node.offer(value);
  await pass(ms);
}
