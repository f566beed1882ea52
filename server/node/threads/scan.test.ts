import { MessageChannel } from 'node:worker_threads';
import { expect, test, vi } from 'vitest';
import { GROUPS_MAX } from '../../shards/changes.ts';
import { ALL_AUDIT } from '../../state/testing/harness.ts';
import type { Query, StateReader } from '../../state/types.ts';
import { EMPTY_SEARCH, ScanClient, ScanServer } from './scan.ts';

test('a search over all groups opens each state once, however often it runs', async () => {
  const opened: string[] = [];
  const closed: string[] = [];
  const server = new ScanServer((path) => {
    opened.push(path);
    return { read: () => ({ data: path }), close: () => void closed.push(path) } as unknown as StateReader;
  });
  const { port1, port2 } = new MessageChannel();
  server.serve(port2);
  const client = new ScanClient(port1);
  const paths = Array.from({ length: GROUPS_MAX }, (_, at) => `state-g${at}-1.db`);
  for (let round = 0; round < 3; round += 1) {
    const results = await Promise.all(paths.map(async (path) => client.scan(path, 1, { type: 'registry' })));
    expect(results.map(({ data }) => data)).toEqual(paths);
  }
  expect(opened).toEqual(paths);
  // The connection to a new generation replaces that to the old one.
  await client.scan('state-g0-2.db', 2, { type: 'registry' });
  expect(closed).toEqual(['state-g0-1.db']);
  client.close();
});

test('a scan that the stop of the node ends is retryable', async () => {
  const client = new ScanClient(new MessageChannel().port1);
  const scan = client.scan('state-g-1.db', 1, { type: 'registry' });
  client.close();
  await expect(scan).rejects.toMatchObject({ name: 'ReplicaUnavailableError', condition: 'stopping' });
});

test('an index leaves the processor to writes while there are many, and catches up after them', async () => {
  let portions = 0;
  let newest = 0;
  let perPortion = 1_000;
  const server = new ScanServer(
    () =>
      ({
        read: () => ({ data: null }),
        close: () => {},
        advanceIndex: () => {
          portions += 1;
          newest += perPortion;
          return { isMore: true, newest };
        },
      }) as unknown as StateReader,
  );
  const { port1, port2 } = new MessageChannel();
  server.serve(port2);
  const client = new ScanClient(port1);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  try {
    await client.scan('state-g-1.db', 1, EMPTY_SEARCH);
    vi.advanceTimersByTime(10_000);
    expect(portions).toBeLessThan(25);
    [portions, perPortion] = [0, 0];
    vi.advanceTimersByTime(10_000);
    expect(portions).toBeGreaterThan(200);
  } finally {
    vi.useRealTimers();
    client.close();
  }
});

test('an index does not grow while space is short, and continues afterwards', async () => {
  const disk = { hasSpace: false, portions: 0 };
  const advanceIndex = (): unknown => ({ isMore: true, newest: (disk.portions += 1) });
  const server = new ScanServer(
    () => ({ read: () => ({ data: null }), advanceIndex }) as unknown as StateReader,
    () => true,
    () => disk.hasSpace,
  );
  const { port1, port2 } = new MessageChannel();
  server.serve(port2);
  const client = new ScanClient(port1);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  try {
    await client.scan('state-g-1.db', 1, EMPTY_SEARCH);
    vi.advanceTimersByTime(10_000);
    expect(disk.portions).toBe(0);
    disk.hasSpace = true;
    vi.advanceTimersByTime(10_000);
    expect(disk.portions).toBeGreaterThan(0);
  } finally {
    vi.useRealTimers();
    client.close();
  }
});

test('only searches and audit filters start an index, and a day without them removes it', async () => {
  let hasIndex = false;
  const reader = { read: () => ({ data: null }), advanceIndex: () => void (hasIndex = true), removeIndex: () => void (hasIndex = false) };
  const { port1, port2 } = new MessageChannel();
  new ScanServer(() => reader as unknown as StateReader).serve(port2);
  const client = new ScanClient(port1);
  let nowMs = 0;
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const steps: readonly (readonly [Query, hoursLater: number, hasIndex: boolean])[] = [
    [{ type: 'registry' }, 0, false],
    [{ ...EMPTY_SEARCH, search: '' }, 0, false],
    [{ type: 'audit', ...ALL_AUDIT }, 0, false],
    [EMPTY_SEARCH, 23, true],
    [EMPTY_SEARCH, 23, true],
    [{ type: 'registry' }, 2, false],
    [{ type: 'audit', ...ALL_AUDIT, key: 'k' }, 0, true],
  ];
  try {
    for (const [query, hours, expected] of steps) {
      await client.scan('state-g-1.db', 1, query);
      nowMs += hours * 3_600_000;
      vi.advanceTimersByTime(1_000);
      expect(hasIndex, JSON.stringify(query)).toBe(expected);
    }
  } finally {
    clock.mockRestore();
    vi.useRealTimers();
    client.close();
  }
});
