/** One cluster from plaintext through an activation to the loss of its key, and what its operator is told. The tests run in this order. */
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from '../encryption/fixture.ts';
import { RAFT } from '../encryption/logs.ts';
import { Markers } from '../encryption/markers.ts';
import { findStored, findTraces } from '../encryption/traces.ts';

let fixture: EncryptionFixture;
let n1: NodeProcess;
let n2: NodeProcess;
let n3: NodeProcess;
let stop: (() => Promise<void>) | undefined;

beforeAll(async () => {
  // The key comes later, because a cluster whose first leader has one is encrypted from the start.
  fixture = await EncryptionFixture.start(RAFT, { onEnd: (end) => (stop = end) });
  [n1, n2, n3] = fixture.cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  await until('the level has risen', async () => (await fixture.cluster.status(n1)).cluster.level > 1);
});
afterAll(async () => stop?.());

describe('without encryption', () => {
  test('the status advises erasing a disk only while there is a quorum', async () => {
    const markers = new Markers(fixture, 'leak');
    for (const name of ['leaked', 'replacement']) await markers.put('password', name);
    await n3.kill();
    await fixture.purge('leak', 'password', [1]);
    const advice = async (part: string): Promise<string> =>
      until(part, async () => {
        const { text } = await fixture.cluster.api(n1, '/cluster/encryption');
        return text.includes(part) && text;
      });
    await advice('erase its disk');
    await n2.kill();
    const withoutQuorum = await advice('has no leader');
    expect(withoutQuorum).toContain('Keep its disk');
    expect(withoutQuorum).not.toContain('erase');
  });

  test('a key file is reported', async () => {
    fixture.writeKeys(n3, [OLD_KEY]);
    await fixture.restart([n3]);
    const isOff = 'n3 has an encryption key, but encryption is off';
    await until('n3 logs it', () => n3.logged('encryption-off').length > 0);
    await vi.waitFor(async () => expect((await fixture.cli('status')).out).toContain(isOff));
    await vi.waitFor(async () => expect((await fixture.cli('encryption', 'status')).out).toContain(isOff));
  });
});

describe('during an activation', () => {
  let markers: Markers;
  let late: NodeProcess;

  beforeAll(async () => {
    for (const node of [n1, n2]) fixture.writeKeys(node, [OLD_KEY]);
    await fixture.restart([n1, n2]);
    await fixture.idle();
    markers = new Markers(fixture, 'shop');
    late = await fixture.follower();
  });

  test('a node that has not applied it puts no plaintext in the log', async () => {
    await fixture.cluster.getAt((await markers.put('early')).token, late, 'shop', 'early');
    await fixture.holdApply(late, true);
    await fixture.activate(OLD_KEY);
    await fixture.until('the rewrite is done', ({ phase }) => phase === 'scrubbing');
    expect((await fixture.cluster.put(late, 'shop', 'k', markers.value('late'))).status).toBe(201);
    expect(await findStored(fixture, markers.tracesOf('late'))).toEqual([]);
  });

  test('the status waits for a node that is down, which alone keeps plaintext until it is back', async () => {
    await late.kill();
    await fixture.until('the running nodes have scrubbed', ({ nodes }) =>
      nodes.every(({ id, scrub }) => id === late.id || scrub === 'done'),
    );
    await vi.waitFor(async () =>
      expect((await fixture.status()).waitingFor).toEqual([expect.stringContaining(`${late.id} does not respond`)]),
    );
    const locations = (await findStored(fixture, markers.traces)).map((line) => / in (\w+)/.exec(line)?.[1]);
    expect(new Set(locations)).toEqual(new Set([late.id]));

    await fixture.restart([late]);
    await fixture.idle();
    expect(await markers.history('k')).toMatchObject([{ value: markers.value('late') }]);
    expect(await findTraces(fixture, markers.traces)).toEqual([]);
    expect((await fixture.cli('status')).out).not.toContain('encryption is off');
  });
});

describe('without the key', () => {
  test('a node does not count towards the failures that the cluster tolerates', async () => {
    await fixture.restartWithOnly([NEW_KEY], [n2, n3]);
    expect((await fixture.cluster.status(n1)).cluster).toMatchObject({ canLose: 0 });
    await fixture.restartWithOnly([NEW_KEY], [n1]);
    const checked = await fixture.cli('status', '--check');
    expect([checked.code, checked.out]).toEqual([5, expect.stringContaining('is unavailable; tolerates no node failures')]);
    expect((await fixture.cluster.api(n1, '/metrics')).text).toContain('confman_cluster_verdict{verdict="unavailable"} 1');
  });

  test('a leader hands over', async () => {
    const leader = await fixture.cluster.leader();
    await fixture.distribute([OLD_KEY], fixture.cluster.others(leader));
    await vi.waitFor(async () => expect((await fixture.cluster.leader()).id).not.toBe(leader.id));
  });
});

test('a node that waits long for its snapshot does not say that encryption is off', async () => {
  const joined = await EncryptionFixture.start(RAFT, { nodes: 2, joining: 1, keys: [OLD_KEY], proxied: true });
  const [founder, added] = joined.cluster.nodes as [NodeProcess, NodeProcess];
  await joined.idle();
  await joined.cluster.addMember(founder, added);
  added.onOutput = (text) => {
    if (text.includes('"joined"')) joined.cluster.network.delay(added.id, founder.id, 1_800, 1_800);
  };
  added.start();
  await joined.cluster.ready();
  expect(added.logged('encryption-off')).toEqual([]);
});
