/** After a purge, no response and no file has the value, wherever moves and rewrites have taken it. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { EventReader } from '../../server/http/testing/sse.ts';
import { connectReader } from '../../server/state/database.ts';
import { expectEqualContents } from '../cluster/convergence.ts';
import type { RawResponse } from '../cluster/http.ts';
import { changeRegistry } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from '../encryption/fixture.ts';
import { type LogKind, RAFT } from '../encryption/logs.ts';
import { Markers } from '../encryption/markers.ts';
import { buildIndexes, envelopeTraces, findTraces } from '../encryption/traces.ts';

const PASSWORD = entryPath('shop', 'password');
const PURGED = { purged: true };

/** Writes the marker `leaked` as revisions 1 and 2, in a closed change request and in a refused write. */
async function leak(fixture: EncryptionFixture, markers: Markers): Promise<{ readonly start: RawResponse; readonly leaked: RawResponse }> {
  const start = await markers.put('kept');
  await markers.put('password', 'leaked');
  await fixture.ok('POST', `${await markers.propose('password', 'leaked')}/close`, {});
  if (fixture.store === undefined) await fixture.move('shop', 'removed');
  const leaked = await markers.put('password', 'leaked');
  await markers.refused('password', 'leaked');
  if (fixture.store === undefined) {
    await fixture.move('shop', 'last');
    await changeRegistry(fixture.cluster, '/groups/removed', 'DELETE');
    for (const node of fixture.running)
      await until('the group is gone', async () => (await fixture.cluster.status(node)).groups.length === 2);
  }
  await buildIndexes(fixture);
  await markers.put('password', 'replacement');
  return { start, leaked };
}

/** The requests that return the leaked value, on every node. */
async function leakingReads(
  fixture: EncryptionFixture,
  markers: Markers,
  { start, leaked }: Awaited<ReturnType<typeof leak>>,
  token: string,
): Promise<string[]> {
  const paths = [
    `${PASSWORD}?revision=1`,
    `${PASSWORD}?revision=2`,
    `${PASSWORD}/history`,
    '/namespaces/shop/change-requests/1',
    `/namespaces/shop/config?at=${encodeURIComponent(String(leaked.json['version']))}`,
  ];
  const found = new Set<string>();
  for (const node of fixture.running) {
    for (const path of paths) {
      const { status, text } = await fixture.cluster.api(node, path, {
        headers: { 'x-confman-min-version': token, 'x-confman-max-wait': '30s' },
      });
      expect([200, 410], text).toContain(status);
      if (text.includes(markers.value('leaked'))) found.add(path);
    }
    const watch = await EventReader.open(`${node.url}/api/v1/watch?namespace=shop&values=true`, {
      'x-api-key': fixture.cluster.adminKey,
      'last-event-id': start.token,
    });
    const { event } = (await watch.next((one) => one.event === 'compacted' || JSON.stringify(one).includes(markers.value('leaked')))) ?? {};
    if (event !== 'compacted') found.add('watch');
    watch.close();
  }
  return [...found];
}

/** The number of envelopes of the password, in all tables of all states of the first node. */
function storedEnvelopes({ cluster }: EncryptionFixture): number {
  const dir = join(cluster.node('n1').spec.data, 'state');
  let count = 0;
  for (const file of readdirSync(dir).filter((name) => /^state-.*\.db$/.test(name))) {
    const { sqlite } = connectReader(join(dir, file));
    for (const table of ['revisions', 'archived_events', 'request_changes'])
      count += Number(sqlite.prepare(`SELECT count(envelope) FROM ${table} WHERE key = 'password'`).pluck().get());
    sqlite.close();
  }
  return count;
}

export function purgeTests(log: LogKind): void {
  describe.runIf(log.isInstalled)(`${log.title}${log === RAFT ? ', after moves and the removal of a group' : ''}`, () => {
    test('a purge leaves no plaintext', async () => {
      const fixture = await EncryptionFixture.start(log, { nodes: 2 });
      const markers = new Markers(fixture, 'shop');
      const versions = await leak(fixture, markers);
      // `at` does not reach back before a move.
      expect(await leakingReads(fixture, markers, versions, (await markers.put('other')).token)).toHaveLength(log === RAFT ? 5 : 6);
      const { token, json } = await fixture.purge('shop', 'password', [1, 2]);
      expect(json).toMatchObject({ pending: [], finishedRequests: [1] });
      expect(await leakingReads(fixture, markers, versions, token)).toEqual([]);
      await fixture.idle();
      expect(await findTraces(fixture, markers.tracesOf('leaked'))).toEqual([]);
      expect(await markers.history('password')).toMatchObject([{ value: markers.value('replacement') }, PURGED, PURGED]);
      await expectEqualContents(fixture.running);
    });

    test('a purge during a rotation leaves no envelope', async () => {
      const fixture = await EncryptionFixture.start(log, { nodes: 1, keys: [OLD_KEY] });
      const markers = new Markers(fixture, 'shop');
      const versions = await leak(fixture, markers);
      expect(storedEnvelopes(fixture)).toBeGreaterThan(2);
      // Without the old key the rewrite cannot finish.
      await fixture.restartWithOnly([NEW_KEY]);
      await fixture.activate(NEW_KEY);
      const { token } = await fixture.purge('shop', 'password', [1, 2]);
      await fixture.until('the rewrite is left', ({ phase }) => phase === 'rewriting');
      await fixture.distribute([OLD_KEY, NEW_KEY]);
      await fixture.idle();
      expect(await leakingReads(fixture, markers, versions, token)).toEqual([]);
      expect(await findTraces(fixture, [...markers.traces, ...envelopeTraces(OLD_KEY)])).toEqual([]);
      expect(storedEnvelopes(fixture)).toBe(1);
      expect(await markers.history('password')).toMatchObject([{ value: markers.value('replacement') }, PURGED, PURGED]);
      await expectEqualContents(fixture.running);
    });
  });
}
