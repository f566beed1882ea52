import { MessageChannel } from 'node:worker_threads';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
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

test('an outage makes a replica stale, but does not count as a stall once contact has resumed', async () => {
  let seconds = 1;
  const clock = vi.spyOn(process, 'hrtime').mockImplementation(() => [seconds, 0]);
  onTestFinished(() => clock.mockRestore());
  const view = { term: 1, commitIndex: 1, appliedIndex: 1, commonIndex: 0, role: 'follower', level: 1, leader: null, contactMs: 0 };
  const host = new EngineHost({ runtime: { monotonicMs: processNowMs }, staleAfterMs: 1, services: { view: () => view } } as never);
  const { port1 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const client = await serving(new SharedStatus(host.connect(port1).sharedStatus));
  host.publish('default');
  view.commitIndex = 2;
  seconds += 60;
  host.publish('default');
  expect(client.view('default')).toMatchObject({ stale: true, longStale: false });
  seconds += 8;
  host.publish('default');
  expect(client.view('default')).toMatchObject({ stale: true, longStale: true });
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
