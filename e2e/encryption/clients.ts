/** Clients that tolerate no failed read, no stale read and no interrupted watch. */
import { setTimeout as pause } from 'node:timers/promises';
import { expect } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { EventReader } from '../../server/http/testing/sse.ts';
import type { EncryptionFixture } from './fixture.ts';

/** Pause after a round. It grows, because the values are rewritten at the beginning, and the nodes then mostly wait for their timers. */
const pauseMsAfter = (round: number): number => (round < 40 ? 50 : 250);
const ENTRY = entryPath('live', 'live');
/** Reads of the main thread, with and without its cache, and of the reader thread. */
const READS = [ENTRY, `${ENTRY}/history?limit=1`, '/namespaces/live/config', '/configs?prefix=live&search=count'];

/** Until `work` is done, writes a counter, and expects each write in every kind of read and in a watch on every node. */
export async function expectNoDisruption(fixture: EncryptionFixture, work: () => Promise<unknown>): Promise<void> {
  const { cluster, running } = fixture;
  const watchHeaders = { 'x-api-key': cluster.adminKey, 'last-event-id': (await fixture.ok('PUT', ENTRY, { value: 'start' })).token };
  const watches = await Promise.all(running.map(async ({ url }) => EventReader.open(`${url}/api/v1/watch?values=true`, watchHeaders)));
  const done = new AbortController();
  const writeAndRead = async (): Promise<void> => {
    for (let count = 0; !done.signal.aborted; count += 1) {
      const value = `count ${count}`;
      const longWait = { 'x-confman-max-wait': '30s' };
      const written = await cluster.put(cluster.node(`n${1 + (count % running.length)}`), 'live', 'live', value, { headers: longWait });
      expect(written.status, written.text).toBe(200);
      const headers = { ...longWait, 'x-confman-min-version': written.token };
      for (const { text } of await Promise.all(running.flatMap((node) => READS.map(async (path) => cluster.api(node, path, { headers })))))
        expect(text).toContain(`"${value}"`);
      for (const watch of watches)
        expect(await watch.next(({ event }) => event !== 'bookmark')).toMatchObject({ event: 'change', data: { changes: [{ value }] } });
      await pause(pauseMsAfter(count));
    }
  };
  await Promise.all([writeAndRead(), work().finally(() => done.abort())]);
  for (const watch of watches) watch.close();
}
