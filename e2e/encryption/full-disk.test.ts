/** A scrub needs space for a copy of the state. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { expectAllWritten } from '../cluster/convergence.ts';
import { EncryptionFixture, LATEST, NEW_KEY, OLD_KEY } from './fixture.ts';
import { RAFT } from './logs.ts';
import { Markers } from './markers.ts';
import { envelopeTraces, findTraces } from './traces.ts';

/** Much more than other tests write or delete meanwhile. The blocks are only allocated. */
const FILLER_BYTES = 4 * 2 ** 30;

test('a node whose disk is too full for a scrub says so, keeps serving, and resumes when there is space', async () => {
  const fixture = await EncryptionFixture.prepare(RAFT, { nodes: 2, keys: [OLD_KEY, NEW_KEY] });
  const folder = mkdtempSync(join(tmpdir(), 'confman-filler-'));
  const free = (): void => rmSync(folder, { recursive: true, force: true });
  onTestFinished(free);
  const { bavail, bsize } = statfsSync(folder);
  // The first in the order of scrubs, which must not hold up the other.
  const full = fixture.cluster.node('n1');
  full.start({ '--disk-reserve': `${Math.round((bavail * bsize - FILLER_BYTES / 2) / 2 ** 20)}MiB` });
  fixture.cluster.node('n2').start();
  await fixture.cluster.ready();
  const markers = await Markers.byEveryRoute(fixture, 'shop');
  execFileSync('fallocate', ['--length', String(FILLER_BYTES), join(folder, 'filler')]);
  await until('n1 is full', () => full.logged('storage-full').length > 0);
  await until('it has handed over', async () => (await fixture.cluster.leader()) !== full);
  const load = fixture.load(markers.value('load'));

  await fixture.activate(NEW_KEY);
  const status = await fixture.until('only n1 is left', ({ nodes }) => nodes.map(({ scrub }) => scrub).join() === 'blocked,done');
  expect(status).toMatchObject({ phase: 'scrubbing', keys: [{ state: 'active' }, { state: 'in-use' }] });
  expect(status.waitingFor.join('\n')).toMatch(/The scrub of n1 has not finished: it needs \d+ MiB .* and \d+ MiB are free/);
  await load.burst(10);
  await markers.put('meanwhile');
  expect((await fixture.cluster.get(full, 'shop', 'meanwhile', LATEST)).json['value']).toBe(markers.value('meanwhile'));

  free();
  await fixture.idle();
  await load.end();
  expect(await findTraces(fixture, [...markers.traces, ...envelopeTraces(OLD_KEY)])).toEqual([]);
  await expectAllWritten(fixture.cluster, load);
});
