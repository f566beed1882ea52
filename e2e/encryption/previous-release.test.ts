/** The data and the clients of the last release without encryption. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { expectAllWritten } from '../cluster/convergence.ts';
import { type Build, buildOfCommit, hasCommit, PRE_RELEASE } from '../cluster/builds.ts';
import { type NodeProcess, PROGRAM } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { EncryptionFixture, OLD_KEY } from './fixture.ts';
import { logsOf, RAFT } from './logs.ts';
import { Markers } from './markers.ts';
import { findStored, findTraces } from './traces.ts';

const ONCE = { 'idempotency-key': 'once' };

let previous: Build;

async function upgrade(fixture: EncryptionFixture, node: NodeProcess): Promise<void> {
  const { code } = await node.terminate();
  // With an external log, the build before 0.1.0 exits with this error if it stops during a checkpoint.
  expect(code === 0 || node.output.includes('The database connection is not open'), node.output.slice(-2000)).toBe(true);
  node.program = PROGRAM;
  fixture.writeKeys(node, [OLD_KEY]);
  await fixture.restart([node]);
}

async function expectLevelTooLow({ cluster }: EncryptionFixture, node: NodeProcess): Promise<void> {
  // A lagging follower would forward the request to a leader of the release, which does not know it.
  await cluster.makeLeader(node);
  const responses = await Promise.all([
    cluster.api(node, '/cluster/encryption', { method: 'PUT', body: { keyId: idOfKey(OLD_KEY) } }),
    cluster.api(node, `${entryPath('shop', 'restored')}/purge?confirm=shop`, { method: 'POST', body: { revisions: [1] } }),
  ]);
  expect(responses.map(({ status, code }) => `${status} ${code}`)).toEqual(['409 level-too-low', '409 level-too-low']);
}

interface Run {
  /** One line for each start of the program, with the password that it got. */
  starts: string;
  errors: string;
  code: number | null;
}

function previousRun({ cluster }: EncryptionFixture, key: string): Run {
  const args = ['run', '-n', 'shop', '--', 'sh', '-c', 'echo "[$PASSWORD]"; exec cat'];
  const child = spawn(process.execPath, [join(dirname(previous.program), 'cli.mjs'), ...args], {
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

describe.runIf(hasCommit(PRE_RELEASE))('with the git history of the previous release', () => {
  beforeAll(async () => {
    previous = await buildOfCommit(PRE_RELEASE);
  });
  afterAll(async () => previous?.remove());

  for (const log of logsOf(RAFT))
    describe.runIf(log.isInstalled)(log.title, () => {
      test('its data is encrypted under load, while leaders are killed and a node is down', async () => {
        // That release does not pass `log-password` on to PostgreSQL.
        const fixture = await EncryptionFixture.start(log, { program: previous.program, env: { PGPASSWORD: STORE_PASSWORD } });
        const { cluster } = fixture;
        const [n1, n2, n3] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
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

        const load = fixture.load(markers.value('load'));
        for (const node of [n1, n2]) await upgrade(fixture, node);
        await expectLevelTooLow(fixture, n1);
        await upgrade(fixture, n3);
        await fixture.accepted('POST', `${entryPath('shop', 'put')}/purge?dryRun=true`, { revisions: [] });
        await markers.writeChangeRequests();
        const before = await markers.readAll();
        expect(await fixture.status()).toMatchObject({ activeKeyId: null, phase: 'idle' });

        const down = await cluster.leader();
        await fixture.activate(OLD_KEY);
        await down.kill();
        await expectReplay();
        await fixture.restart([await cluster.leader(fixture.running)]);
        await fixture.until('the running nodes have scrubbed', ({ nodes }) =>
          nodes.every(({ id, scrub }) => id === down.id || scrub === 'done'),
        );
        const locations = (await findStored(fixture, markers.traces)).map((line) => / in (\w+)/.exec(line)?.[1]);
        expect(new Set(locations)).toEqual(new Set([down.id]));
        // With an external log, a node that stays away drops out of the member list.
        if (log === RAFT) expect((await fixture.status()).waitingFor).toEqual([expect.stringContaining(`${down.id} does not respond`)]);

        await fixture.restart([down]);
        await fixture.until('all three nodes are idle', ({ phase, nodes }) => phase === 'idle' && nodes.length === 3);
        await load.end();
        await expectReplay();
        expect(await findTraces(fixture, markers.traces)).toEqual([]);
        expect(await markers.readAll()).toEqual(before);
        await expectAllWritten(cluster, load);
      });
    });

  test('its `run` never starts a program with an empty restricted value', async () => {
    const fixture = await EncryptionFixture.start(RAFT, { nodes: 1, keys: [OLD_KEY] });
    const keyWith = async (reveal: boolean): Promise<string> =>
      String((await fixture.ok('POST', '/api/v1/keys', { name: `reveal-${reveal}`, role: 'viewer', reveal })).json['secret']);
    const [plainKey, permittedKey] = [await keyWith(false), await keyWith(true)];
    await fixture.ok('PUT', entryPath('shop', 'password'), { value: 'first' });
    const [plain, permitted] = [previousRun(fixture, plainKey), previousRun(fixture, permittedKey)];
    await until('both programs run', () => plain.starts !== '' && permitted.starts !== '');

    await fixture.ok('PUT', '/api/v1/namespaces/shop/policy', { restricted: ['password'] });
    await fixture.ok('PUT', entryPath('shop', 'password'), { value: 'second' });
    const late = previousRun(fixture, plainKey);
    await until(
      'all have seen the change',
      () => permitted.starts.includes('second') && plain.errors.includes('reveal') && late.code !== null,
    );
    expect(permitted.starts).toBe('[first]\n[second]\n');
    expect(plain).toMatchObject({ starts: '[first]\n', code: null });
    expect([late.starts, late.code === 0, late.errors]).toEqual(['', false, expect.stringContaining('reveal')]);
  });
});
