import { MessageChannel } from 'node:worker_threads';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { COMMAND_LEVEL_FLOOR } from '../../../lib/contract/command-levels.ts';
import type { CommandBody } from '../../state/types.ts';
import { SharedStatus, processNowMs } from './shared-status.ts';
import { EngineClient } from './engine-client.ts';
import { EngineHost } from './engine-host.ts';
import type { GroupOpened, HostMessage } from './protocol.ts';
import type { ScanClient } from './scan.ts';
import { Keyring } from '../../libraries/encryption/keyring.ts';
import { StateCorruptionError } from '../../state/errors.ts';

const OPENED: GroupOpened = { group: 'default', slot: 0, path: null, generation: 0, identity: null };

let channel: MessageChannel;
afterEach(() => channel.port1.close());

test('a new state that is in the shared status before its path has arrived is not readable yet', async () => {
  const sharedStatus = new SharedStatus();
  channel = new MessageChannel();
  const client = new EngineClient({
    port: channel.port2,
    init: { nodeId: 'n1', client: 0, sharedStatus: sharedStatus.buffer, hasOneGroup: false, lab: false, staleAfterMs: 1, waitersMax: 1 },
    openReader: () => expect.unreachable('there is no path to open'),
    keyring: new Keyring(),
    scans: { close: () => undefined } as ScanClient,
  });
  channel.port1.postMessage([{ type: 'opened', opened: OPENED }] satisfies HostMessage[]);
  await vi.waitFor(() => expect(client.groups()).toEqual(['default']));
  sharedStatus.write(0, { ...sharedStatus.read(0), condition: 'ok', appliedIndex: 93 });
  expect(client.view('default').condition).toBe('joining');
  expect(() => client.read('default', { type: 'registry' })).toThrow('no readable state: joining');
});

async function serving(sharedStatus: SharedStatus, opening: (path: string) => void = () => undefined): Promise<EngineClient> {
  channel = new MessageChannel();
  const client = new EngineClient({
    port: channel.port2,
    init: { nodeId: 'n1', client: 0, sharedStatus: sharedStatus.buffer, hasOneGroup: false, lab: false, staleAfterMs: 1, waitersMax: 1 },
    openReader: (path) => {
      opening(path);
      return { read: () => path, close: () => undefined } as never;
    },
    keyring: new Keyring(),
    scans: { scan: async (path: string) => Promise.resolve(path).finally(() => opening(path)), close: () => undefined } as never,
  });
  channel.port1.postMessage([
    { type: 'opened', opened: { ...OPENED, path: 'state/state-default-1.db', generation: 1 } },
  ] satisfies HostMessage[]);
  await vi.waitFor(() => expect(client.groups()).toEqual(['default']));
  return client;
}

test('below the floor, the only command that is proposed is the one that raises the level', async () => {
  const sharedStatus = new SharedStatus();
  const client = await serving(sharedStatus);
  sharedStatus.write(0, { ...sharedStatus.read(0), level: COMMAND_LEVEL_FLOOR - 1 });
  const options = { forward: 'always', frees: true, after: null, timeoutMs: 1 } as const;
  const propose = async (body: CommandBody) =>
    client.propose('default', { actor: { keyId: 'k', name: 'ann' }, requestId: 'r', idempotency: null, body }, options);
  expect(await propose({ type: 'sweep-deletions', rowsMax: 1 })).toEqual({ kind: 'refused', code: 'not-ready' });
  // No engine listens here.
  expect(await propose({ type: 'raise-level', level: COMMAND_LEVEL_FLOOR })).toEqual({ kind: 'unknown', reason: 'deadline' });
});

/** A client on a fake clock, whose replica has just heard from its leader. `pause` moves the clock without running a timer. */
async function connected(role = 'follower') {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  let nowMs = 1000;
  vi.spyOn(process, 'hrtime').mockImplementation(() => [0, nowMs * 1e6]);
  const view = { term: 1, commitIndex: 1, appliedIndex: 1, commonIndex: 0, role, level: 1, leader: null, contactMs: 0 };
  const host = new EngineHost({ runtime: { monotonicMs: processNowMs }, staleAfterMs: 1, services: { view: () => view } } as never);
  const { port1 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const client = await serving(new SharedStatus(host.connect(port1).sharedStatus));
  const hear = (commitIndex: number): void => {
    view.commitIndex = commitIndex;
    host.publish('default');
  };
  const pause = (ms: number): void => void (nowMs += ms);
  const run = (ms: number): void => {
    for (let ranMs = 0; ranMs < ms; ranMs += 50) {
      pause(50);
      vi.advanceTimersByTime(50);
    }
  };
  hear(1);
  return { view: () => client.view('default'), hear, pause, run };
}

test('an outage makes a replica stale, but does not count as a stall once contact has resumed', async () => {
  const { view, hear, run } = await connected();
  run(60_000);
  hear(2);
  expect(view()).toMatchObject({ stale: true, longStale: false });
  run(8000);
  hear(2);
  expect(view()).toMatchObject({ stale: true, longStale: true });
});

test.for(['follower', 'leader', 'read-replica'])(
  'a pause makes a %s stale, but does not count as a search for the leader',
  async (role) => {
    const { view, pause, run } = await connected(role);
    pause(60_000);
    expect(view()).toMatchObject({ stale: true, contactMs: 60_000, longStale: false });
    run(2000);
    expect(view()).toMatchObject({ stale: true, longStale: false });
    run(2000);
    expect(view()).toMatchObject({ stale: true, longStale: true });
    pause(60_000);
    expect(view()).toMatchObject({ stale: true, longStale: true });
  },
);

test('a pause does not count as a stall', async () => {
  const { view, hear, pause, run } = await connected();
  hear(2);
  pause(60_000);
  hear(2);
  expect(view()).toMatchObject({ stale: true, cutOff: false, longStale: false });
  run(8000);
  hear(2);
  expect(view()).toMatchObject({ stale: true, cutOff: false, longStale: true });
});

test('a replaced state file is not read once the shared status names its successor', async () => {
  const sharedStatus = new SharedStatus();
  const client = await serving(sharedStatus);
  expect(client.read('default', { type: 'guard' })).toBe('state/state-default-1.db');
  sharedStatus.write(0, { ...sharedStatus.read(0), generation: 3 });
  expect(client.read('default', { type: 'guard' })).toBe('state/state-default-3.db');
});

test.each([
  ['read', 'stale'],
  ['read', 'damaged'],
  ['scan', 'stale'],
  ['scan', 'damaged'],
] as const)('a %s uses the successor of a file that looks %s because it is removed while being opened', async (method, symptom) => {
  const sharedStatus = new SharedStatus();
  // A scan opens the file on this thread first.
  let opensBefore = method === 'scan' ? 1 : 0;
  const client = await serving(sharedStatus, () => {
    if (opensBefore-- !== 0) return;
    sharedStatus.write(0, { ...sharedStatus.read(0), generation: 2 });
    if (symptom === 'damaged') throw new StateCorruptionError('the file lacks its write-ahead log');
  });
  expect(await client[method]('default', { type: 'guard' })).toBe('state/state-default-2.db');
});

test.each(['removed', 'joining'] as const)('a scan that loses its file to a replica that is %s is retryable', async (condition) => {
  const sharedStatus = new SharedStatus();
  let opensBefore = 1;
  const client = await serving(sharedStatus, () => {
    if (opensBefore-- !== 0) return;
    sharedStatus.write(0, { ...sharedStatus.read(0), condition });
    throw new Error('unable to open database file');
  });
  await expect(client.scan('default', { type: 'guard' })).rejects.toMatchObject({ name: 'ReplicaUnavailableError', condition });
});

test('a scan after the stop is retryable', async () => {
  const client = await serving(new SharedStatus());
  client.close();
  await expect(client.scan('default', { type: 'guard' })).rejects.toMatchObject({ condition: 'stopping' });
});

test('a command above the level of its group is refused as not ready', async () => {
  const client = await serving(new SharedStatus());
  const command = { actor: { keyId: '', name: '' }, requestId: '', idempotency: null, body: { type: 'finish-purge', id: 1 } } as const;
  const options = { timeoutMs: 1, forward: 'always', frees: false, after: null } as const;
  expect(await client.propose('default', command, options)).toEqual({ kind: 'refused', code: 'not-ready' });
});
