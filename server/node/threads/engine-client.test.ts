import { MessageChannel } from 'node:worker_threads';
import { afterEach, expect, test, vi } from 'vitest';
import { Board } from './board.ts';
import { EngineClient } from './engine-client.ts';
import type { GroupOpened, HostMessage } from './protocol.ts';
import type { ScanClient } from './scan.ts';
import { Keyring } from '../../encryption/keyring.ts';

const OPENED: GroupOpened = { group: 'default', slot: 0, path: null, generation: 0, identity: null };

let channel: MessageChannel;
afterEach(() => channel.port1.close());

test('a new state that is on the board before its path has arrived is none to read yet', async () => {
  const board = new Board();
  channel = new MessageChannel();
  const client = new EngineClient({
    port: channel.port2,
    init: { nodeId: 'n1', client: 0, board: board.buffer, hasOneGroup: false, lab: false, staleAfterMs: 1, waitersMax: 1 },
    openReader: () => expect.unreachable('there is no path to open'),
    keyring: new Keyring(),
    scans: { close: () => undefined } as ScanClient,
  });
  channel.port1.postMessage([{ type: 'opened', opened: OPENED }] satisfies HostMessage[]);
  await vi.waitFor(() => expect(client.groups()).toEqual(['default']));
  board.write(0, { ...board.read(0), condition: 'ok', appliedIndex: 93 });
  expect(client.view('default').condition).toBe('joining');
  expect(() => client.read('default', { type: 'registry' })).toThrow('no readable state: joining');
});
