import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { Connection } from './connection.ts';
import { encodeFrame, type FrameKind, FrameReader } from './frame.ts';
import { PEER_LIMITS } from './limits.ts';
import { ManualTimers } from './testing/fixtures.ts';
import type { RemotePeer } from './types.ts';

const clock = { ms: 1, counter: 0 };
const { pingMs, roundTripMs, silenceMsMax } = PEER_LIMITS;

/** A connection whose socket keeps what is written to it. */
function open() {
  const timers = new ManualTimers();
  const written = new FrameReader(PEER_LIMITS.raftFrameBytesMax);
  const sent: FrameKind[] = [];
  const socket = new PassThrough({
    write(chunk: Buffer, _encoding, done) {
      for (const { kind } of written.push(chunk)) sent.push(kind);
      done();
    },
  });
  const context = {
    timers,
    limits: PEER_LIMITS,
    log: () => undefined,
    clock: () => clock,
    onClock: () => undefined,
    onInvalid: () => undefined,
  };
  const connection = new Connection(context, {
    socket: socket as unknown as Socket,
    channel: 'raft',
    remote: { name: 'n2' } as RemotePeer,
    session: 's',
    dialledBy: 'us',
    rest: Buffer.alloc(0),
  });
  connection.open();
  /** Lets time pass, and takes what was sent meanwhile. */
  const during = async (ms: number): Promise<readonly FrameKind[]> => {
    timers.advance(ms);
    await new Promise(setImmediate);
    return sent.splice(0);
  };
  return { connection, during, hear: () => socket.emit('data', encodeFrame('raft', 0, clock, Buffer.alloc(0))) };
}

describe('a connection', () => {
  test('is pinged when it opens, and for as long as nothing is received, until it counts as silent', async () => {
    const { connection, during } = open();
    expect(await during(0)).toEqual(['ping']);
    for (let at = pingMs; at < silenceMsMax; at += pingMs) expect(await during(pingMs)).toEqual(['ping']);
    expect(connection.closed).toBe(false);
    expect(await during(pingMs)).toEqual([]);
    expect(connection.closed).toBe(true);
  });

  test('that receives data all the time is pinged only to measure the round trip', async () => {
    const { connection, during, hear } = open();
    await during(0);
    let pings = 0;
    for (let ms = 0; ms < 4 * roundTripMs; ms += pingMs / 2) {
      hear();
      pings += (await during(pingMs / 2)).length;
    }
    expect(pings).toBe(4);
    expect(connection.closed).toBe(false);
  });
});
