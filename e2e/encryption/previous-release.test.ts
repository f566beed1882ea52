/** The plaintext of the previous release, and its client with restricted values. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { HAS_PREVIOUS_RELEASE, previousRelease } from '../cluster/builds.ts';
import { PROGRAM } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { EncryptionFixture, OLD_KEY } from './fixture.ts';
import { LOGS, RAFT } from './logs.ts';
import { Markers } from './markers.ts';
import { findTraces } from './traces.ts';

const ONCE = { 'idempotency-key': 'once' };

interface Run {
  /** One line for each start of the program, with the password that it got. */
  starts: string;
  errors: string;
  code: number | null;
}

function previousRun(cli: string, { cluster }: EncryptionFixture, key: string): Run {
  const args = ['run', '-n', 'shop', '--', 'sh', '-c', 'echo "[$PASSWORD]"; exec cat'];
  const child = spawn(process.execPath, [cli, ...args], {
    env: {
      NODE_ENV: 'production',
      PATH: process.env['PATH'],
      HOME: cluster.folder,
      CONFMAN_ENDPOINT: cluster.node('n1').url,
      CONFMAN_KEY: key,
    },
  });
  // It saves its state when it ends, so it has to end before the folder is removed.
  onTestFinished(async () => void (child.kill() && (await once(child, 'exit'))));
  const run: Run = { starts: '', errors: '', code: null };
  child.stdout.on('data', (chunk: Buffer) => (run.starts += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (run.errors += chunk.toString()));
  child.on('close', (code) => (run.code = code));
  return run;
}

for (const log of LOGS)
  test.runIf(HAS_PREVIOUS_RELEASE && log.isInstalled)(`its data is encrypted after an upgrade, ${log.title}`, async () => {
    const { program } = await previousRelease();
    const fixture = await EncryptionFixture.start(log, { nodes: 1, program });
    const node = fixture.cluster.node('n1');
    const markers = new Markers(fixture, 'shop');
    await markers.writeEntries();
    const first = await markers.put('retried', 'retried', ONCE);
    const expectReplay = async (): Promise<void> => {
      const path = entryPath('shop', 'retried');
      expect((await fixture.ok('PUT', path, { value: markers.value('retried') }, ONCE)).json).toMatchObject(first.json);
      expect((await fixture.send('PUT', path, { value: markers.value('other') }, ONCE)).code).toBe('idempotency-key-reused');
    };
    await fixture.fill();
    const kinds = (await findTraces(fixture, markers.traces)).map((line) => line.split(' ')[0]);
    expect(new Set(kinds)).toEqual(new Set(['value', 'trigram', 'crc', 'request-hash']));

    expect((await node.terminate()).code).toBe(0);
    node.program = PROGRAM;
    fixture.writeKeys(node, [OLD_KEY]);
    await fixture.restart();
    await markers.writeChangeRequests();
    const before = await markers.readAll();
    expect(await fixture.status()).toMatchObject({ activeKeyId: null, phase: 'idle' });
    await fixture.activate(OLD_KEY);
    await expectReplay();
    await fixture.idle();
    await expectReplay();
    expect(await findTraces(fixture, markers.traces)).toEqual([]);
    expect(await markers.readAll()).toEqual(before);
  });

test.runIf(HAS_PREVIOUS_RELEASE)('its `run` never starts a program with an empty restricted value', async () => {
  const { cli } = await previousRelease();
  const fixture = await EncryptionFixture.start(RAFT, { nodes: 1, keys: [OLD_KEY] });
  const keyWith = async (reveal: boolean): Promise<string> =>
    String((await fixture.ok('POST', '/api/v1/keys', { name: `reveal-${reveal}`, role: 'viewer', reveal })).json['secret']);
  const [plainKey, permittedKey] = [await keyWith(false), await keyWith(true)];
  await fixture.ok('PUT', entryPath('shop', 'password'), { value: 'first' });
  const [plain, permitted] = [previousRun(cli, fixture, plainKey), previousRun(cli, fixture, permittedKey)];
  await until('both programs run', () => plain.starts !== '' && permitted.starts !== '');

  await fixture.ok('PUT', '/api/v1/namespaces/shop/policy', { restricted: ['password'] });
  await fixture.ok('PUT', entryPath('shop', 'password'), { value: 'second' });
  const late = previousRun(cli, fixture, plainKey);
  await until(
    'all have seen the change',
    () => permitted.starts.includes('second') && plain.errors.includes('reveal') && late.code !== null,
  );
  expect(permitted.starts).toBe('[first]\n[second]\n');
  expect(plain).toMatchObject({ starts: '[first]\n', code: null });
  expect([late.starts, late.code === 0, late.errors]).toEqual(['', false, expect.stringContaining('reveal')]);
});
