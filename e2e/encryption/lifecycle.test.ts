/** From plaintext through a purge to encryption, on each log. */
import { expect, test } from 'vitest';
import { expectEqualContents } from '../cluster/convergence.ts';
import { EncryptionFixture, OLD_KEY } from './fixture.ts';
import { ETCD, POSTGRES, RAFT } from './logs.ts';
import { Markers } from './markers.ts';
import { findTraces } from './traces.ts';

/** Markers that end up in no live entry, and therefore in no search index. */
const NOT_INDEXED = new Set(['refused', 'proposed', 'edited', 'candidate']);

async function expectPurgeAndActivationToRemoveTraces(fixture: EncryptionFixture): Promise<void> {
  const markers = await Markers.byEveryRoute(fixture, 'shop');
  await markers.put('password', 'leaked');
  const found = (await findTraces(fixture, markers.traces)).join('\n');
  for (const { id } of fixture.running)
    for (const { kind, of } of markers.traces) {
      if (kind === 'value') expect(found).toContain(`value of ${of} in ${fixture.store === undefined ? `${id}/log` : 'store'}/`);
      else if (kind !== 'trigram' || !NOT_INDEXED.has(of)) expect(found).toContain(`${kind} of ${of} in ${id}/state/`);
    }
  for (const kind of ['value', 'crc', 'request-hash']) expect(found).toContain(`${kind} of leaked in backup`);

  await markers.put('password', 'replacement');
  await fixture.purge('shop', 'password', [1]);
  await fixture.idle();
  const left = await findTraces(fixture, markers.traces);
  expect(left.filter((line) => line.includes(' of leaked '))).toEqual([]);
  // Only a snapshot has CRCs, so this shows that the search looks into the snapshots of a store.
  expect(left.join('\n')).toContain(`crc of replacement in ${fixture.store === undefined ? 'n1' : 'store'}/`);

  const before = await markers.readAll();
  await fixture.distribute([OLD_KEY]);
  await fixture.activate(OLD_KEY);
  await fixture.idle();
  const later = await Markers.byEveryRoute(fixture, 'later');
  expect(await findTraces(fixture, [...markers.traces, ...later.traces])).toEqual([]);
  expect(await markers.readAll()).toEqual(before);
  await expectEqualContents(fixture.running);
}

const alone = [RAFT, POSTGRES, ETCD].map((log) => ({ log, nodes: 1 }));
const replicated = [RAFT, POSTGRES, ETCD].map((log) => ({ log, nodes: 3 }));

for (const { log, nodes } of [...alone, ...replicated])
  test.runIf(log.isInstalled)(`${log.title}, a purge and an activation remove every trace from ${nodes} node(s)`, async () => {
    await expectPurgeAndActivationToRemoveTraces(await EncryptionFixture.start(log, { nodes }));
  });
