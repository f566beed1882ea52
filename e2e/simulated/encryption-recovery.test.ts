/** `confman recover` on a survivor whose groups stand on both sides of an activation. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { confman } from '../cluster/cli.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from '../encryption/fixture.ts';
import { RAFT } from '../encryption/logs.ts';
import { Markers } from '../encryption/markers.ts';
import { envelopeTraces, findTraces } from '../encryption/traces.ts';

const CASES = [
  { behind: 'default', what: 'a rotation' },
  { behind: 'default', what: 'the first activation' },
  { behind: 'other', what: 'a rotation' },
];

test.each(CASES)('a recovery completes $what that group $behind has missed', async ({ behind, what }) => {
  const options = what === 'a rotation' ? { keys: [OLD_KEY] } : {};
  const fixture = await EncryptionFixture.start(RAFT, { nodes: 1, ...options });
  const node = fixture.cluster.node('n1');
  const { data } = node.spec;
  const named = (dir: string, prefix: string): string[] =>
    readdirSync(dir).flatMap((name) => (name.startsWith(prefix) ? join(dir, name) : []));
  const stateFiles = (): string[] => named(join(data, 'state'), `state-${behind}`);
  const all = [new Markers(fixture, 'shop'), new Markers(fixture, 'billing')];
  for (const markers of all) await markers.put('k');
  await fixture.move('shop', 'other');
  await node.terminate();
  const saved = stateFiles().map((file) => [file, readFileSync(file)] as const);
  fixture.writeKeys(node, [OLD_KEY, NEW_KEY]);
  await fixture.restart();
  await fixture.activate(NEW_KEY);
  await fixture.idle();
  await node.terminate();
  // The scrub has truncated the log, so the recovery cannot bring this state up to date.
  for (const file of stateFiles()) rmSync(file);
  for (const [file, bytes] of saved) writeFileSync(file, bytes);
  const { code, err } = await confman(['recover', '--data', data, '--yes']);
  expect([code, err]).toEqual([0, expect.stringContaining('is left out')]);
  for (const folder of named(data, 'before-')) rmSync(folder, { recursive: true });

  if (options.keys !== undefined) {
    await fixture.restartWithOnly([NEW_KEY], [node]);
    expect((await fixture.status()).keys).toContainEqual({ id: idOfKey(OLD_KEY), state: 'in-use', missingOn: ['n1'] });
    await fixture.distribute([OLD_KEY, NEW_KEY]);
    await fixture.cluster.ready();
  } else await fixture.restart();
  expect((await fixture.idle()).activeKeyId).toBe(idOfKey(NEW_KEY));
  for (const markers of all) await markers.put('later');
  expect(await findTraces(fixture, [...all.flatMap(({ traces }) => traces), ...envelopeTraces(OLD_KEY)])).toEqual([]);
  fixture.writeKeys(node, [NEW_KEY]);
  await fixture.restart();
  for (const markers of all) expect(await markers.history('k')).toMatchObject([{ value: markers.value('k') }]);
});

test('a group that a recovery recreates empty encrypts its first write, and takes part in a rotation', async () => {
  const fixture = await EncryptionFixture.start(RAFT, { nodes: 1, keys: [OLD_KEY] });
  const node = fixture.cluster.node('n1');
  const { data } = node.spec;
  await fixture.idle();
  await fixture.move('shop', 'other');
  await node.terminate();
  for (const name of readdirSync(join(data, 'state'))) if (name.startsWith('state-other')) rmSync(join(data, 'state', name));
  expect(await confman(['recover', '--data', data, '--yes', '--recreate-empty', 'other'])).toMatchObject({ code: 0 });
  for (const name of readdirSync(data)) if (name.startsWith('before-')) rmSync(join(data, name), { recursive: true });

  await fixture.restart();
  const markers = new Markers(fixture, 'shop');
  await markers.put('k');
  expect(await findTraces(fixture, markers.traces)).toEqual([]);
  await fixture.distribute([OLD_KEY, NEW_KEY]);
  await fixture.activate(NEW_KEY);
  await fixture.idle();
  fixture.writeKeys(node, [NEW_KEY]);
  await fixture.restart();
  expect(await markers.history('k')).toMatchObject([{ value: markers.value('k') }]);
});
