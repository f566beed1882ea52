import { afterEach, describe, expect, test } from 'vitest';
import fc from 'fast-check';
import { IN_PROCESS, until } from '../../testing/harness/until.ts';
import type { Message } from '../raft/types.ts';
import { HeartbeatsIn, HeartbeatsOut } from './heartbeats.ts';
import { WireError } from './bytes.ts';
import { introduce, TestNodes } from './testing/fixtures.ts';

const beat = (term: number, commit: number, read = 0): Message => ({ type: 'heartbeat', from: 'n1@a', to: 'n2@b', term, commit, read });
const response = (term: number, read = 0): Message => ({ type: 'heartbeat-resp', from: 'n1@a', to: 'n2@b', term, read });

/** Sends messages through one connection. @returns what was sent and received, by group, and the bytes of the frames */
function through(
  out: HeartbeatsOut,
  into: HeartbeatsIn,
  queued: ReadonlyMap<string, readonly Message[]>,
): { readonly left: unknown; readonly got: unknown; readonly bytes: number } {
  const [left, got]: [ReadonlyMap<string, Message>[], ReadonlyMap<string, Message>[]] = [[], []];
  let bytes = 0;
  for (const frame of out.plan(queued, 1e6)) {
    bytes += frame.body.length;
    left.push(frame.beats);
    got.push(new Map([...into.read(frame.body)].map(({ group, beat: one }): [string, Message] => [group, one])));
    frame.sent();
  }
  return { left, got, bytes };
}

describe('heartbeats of many groups', () => {
  test('arrive as they were, whatever changes between two frames', () => {
    const message = fc.oneof(
      fc
        .record({ term: fc.nat(3), commit: fc.nat(3), read: fc.constantFrom(0, 0, 0, 7) })
        .map(({ term, commit, read }) => beat(term, commit, read)),
      fc.record({ term: fc.nat(3), read: fc.constantFrom(0, 0, 7) }).map(({ term, read }) => response(term, read)),
      fc.record({ term: fc.nat(3) }).map(({ term }): Message => ({ ...beat(term, 0), to: 'n2@c' })),
    );
    const turn = fc.dictionary(fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'), fc.array(message, { minLength: 1, maxLength: 3 }));
    fc.assert(
      fc.property(fc.array(turn, { maxLength: 20 }), (turns) => {
        const [out, into] = [new HeartbeatsOut(), new HeartbeatsIn()];
        for (const queued of turns) {
          const { left, got } = through(out, into, new Map(Object.entries(queued)));
          expect(got).toEqual(left);
        }
      }),
      { numRuns: 300 },
    );
  });

  test('cost a few bytes while nothing changes, and a few more for a group that does', () => {
    const [out, into] = [new HeartbeatsOut(), new HeartbeatsIn()];
    const all = new Map(Array.from({ length: 64 }, (_, index) => [`group-${index}`, [beat(3, 100 + index)]]));
    expect(through(out, into, all).bytes).toBeGreaterThan(64 * 18);
    expect(through(out, into, all).bytes).toBe(7);
    expect(through(out, into, new Map([...all, ['group-5', [beat(3, 200)]]])).bytes).toBe(7 + 18);
    all.delete('group-7');
    expect(through(out, into, all).bytes).toBe(7 + 18 + 2);
  });

  test('have these bytes on the wire', () => {
    const out = new HeartbeatsOut();
    const frames = [...out.plan(new Map([['g', [beat(2, 3)]]]), 1e6)];
    for (const frame of frames) frame.sent();
    frames.push(...out.plan(new Map([['g', [beat(2, 4), response(2)]]]), 1e6));
    expect(frames.map(({ body }) => body.toString('hex'))).toEqual([
      '070000000100000167046e314061046e324062000000000000000200000000000000030000',
      '070000000000010000000000000000000200000000000000 04'.replace(' ', ''),
      '080000000100000167046e314061046e3240620000000000000002000000000000 00000000'.replace(' ', ''),
    ]);
  });

  test('are not implied for groups that sent none: a few of many go as ordinary messages', () => {
    const [out, into] = [new HeartbeatsOut(), new HeartbeatsIn()];
    const all = new Map(Array.from({ length: 8 }, (_, index) => [`g${index}`, [beat(1, 1)]]));
    through(out, into, all);
    expect(through(out, into, new Map([['g0', [beat(1, 1)]]]))).toMatchObject({ got: [], bytes: 0 });
    expect(through(out, into, new Map([['g0', [beat(1, 1, 9)]]]))).toMatchObject({ got: [], bytes: 0 });
    expect(through(out, into, all).bytes).toBe(7);
  });

  test('are refused when they are invalid', () => {
    for (const body of [
      [9, 0, 0, 0, 0, 0, 0],
      [7, 0, 1, 0, 0, 0, 0, 0, 0],
      [7, 0, 0, 0, 0, 0, 1, 0, 0, ...Array.from({ length: 16 }, () => 0)],
      [7, 0, 0, 0, 0, 0, 0, 1],
      [7, 255, 255, 0, 0, 0, 0],
    ])
      expect(() => [...new HeartbeatsIn().read(Uint8Array.from(body))]).toThrow(WireError);
  });
});

describe('between two nodes', () => {
  const nodes = new TestNodes();
  afterEach(() => nodes.stop());

  test('64 heartbeats go as one message, and all arrive', async () => {
    const a = await nodes.start('n1');
    const b = await nodes.start('n2');
    await introduce(a, b);
    for (let round = 1; round <= 3; round += 1) {
      for (let group = 0; group < 64; group += 1) a.transport.sendRaft('n2', `g${group}`, [beat(1, group)]);
      a.transport.flush();
      await until('all arrived', () => b.raft.length === 64 * round, IN_PROCESS);
      expect(a.transport.stats().raftMessagesOut).toBe(round);
    }
    expect(b.raft.at(-1)).toEqual({ from: 'n1', group: 'g63', messages: [beat(1, 63)] });
    expect(b.transport.stats().framesInvalid).toBe(0);
    // On a new connection, both sets are empty.
    a.transport.reconnect();
    await until('cut', () => a.transport.state('n2')?.connected !== true, IN_PROCESS);
    await introduce(a, b);
    a.transport.sendRaft('n2', 'g1', [beat(2, 5)]);
    a.transport.flush();
    await until('the one arrived', () => b.raft.length === 64 * 3 + 1, IN_PROCESS);
    expect(b.raft.at(-1)).toEqual({ from: 'n1', group: 'g1', messages: [beat(2, 5)] });
  });
});
