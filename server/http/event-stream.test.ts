import { EventEmitter, once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { encodeEvent, framesOf } from '../services/streams/stream-event.ts';
import { encodeLines, pumpStream, sendEvents } from './event-stream.ts';

/** A response whose reader takes nothing until `drain` is emitted. */
class SlowResponse extends EventEmitter {
  readonly written: string[] = [];
  destroyed = false;
  ended = false;
  takes = true;

  write(chunk: string | Uint8Array): boolean {
    this.written.push(String(chunk));
    return this.takes;
  }

  end(): void {
    this.ended = true;
  }

  destroy(): void {
    this.destroyed = true;
    this.emit('close');
  }
}

const asResponse = (slow: SlowResponse): ServerResponse => slow as unknown as ServerResponse;

/** Generates chunks, and counts how many were pulled. */
function counted(count: number): {
  readonly chunks: AsyncIterable<string>;
  readonly pulled: () => number;
  readonly returned: () => boolean;
} {
  let pulled = 0;
  let returned = false;
  async function* generate(): AsyncGenerator<string> {
    try {
      for (; pulled < count;) {
        pulled += 1;
        yield await Promise.resolve(`chunk ${pulled}`);
      }
    } finally {
      returned = true;
    }
  }
  return { chunks: generate(), pulled: () => pulled, returned: () => returned };
}

describe('pumpStream', () => {
  test('writes everything and ends', async () => {
    const slow = new SlowResponse();
    expect(await pumpStream(asResponse(slow), counted(3).chunks)).toBe('ended');
    expect([slow.written, slow.ended]).toEqual([['chunk 1', 'chunk 2', 'chunk 3'], true]);
  });

  test('pulls no more while the client reads nothing, and continues when it does', async () => {
    const slow = new SlowResponse();
    slow.takes = false;
    const source = counted(3);
    const pumped = pumpStream(asResponse(slow), source.chunks);
    await expect.poll(() => slow.listenerCount('drain')).toBe(1);
    expect([source.pulled(), slow.written]).toEqual([1, ['chunk 1']]);
    slow.takes = true;
    slow.emit('drain');
    expect(await pumped).toBe('ended');
    expect(slow.written).toHaveLength(3);
    expect([slow.listenerCount('drain'), slow.listenerCount('close')]).toEqual([0, 0]);
  });

  test('disconnects a client that stalls, and releases its source', async () => {
    const slow = new SlowResponse();
    slow.takes = false;
    const source = counted(1000);
    expect(await pumpStream(asResponse(slow), source.chunks, 1)).toBe('cut');
    expect([slow.destroyed, slow.ended, source.pulled(), source.returned()]).toEqual([true, false, 1, true]);
  });

  test('does not take a client for stalled that takes one large event slowly', async () => {
    const stallMs = 500;
    const event = 'ü'.repeat(100_000);
    const taken: Uint8Array[] = [];
    const slow = new SlowResponse();
    slow.write = (piece: string | Uint8Array): boolean => {
      taken.push(Buffer.from(piece));
      setTimeout(() => slow.emit('drain'), stallMs / 10);
      return false;
    };
    async function* one(): AsyncGenerator<string> {
      yield await Promise.resolve(event);
    }
    expect(await pumpStream(asResponse(slow), one(), stallMs)).toBe('ended');
    // The whole transfer takes longer than the stall limit, although no single piece does.
    expect((taken.length * stallMs) / 10).toBeGreaterThan(stallMs);
    expect(Buffer.concat(taken).toString()).toBe(event);
  });

  test('ends with the client', async () => {
    const slow = new SlowResponse();
    slow.takes = false;
    const source = counted(1000);
    const pumped = pumpStream(asResponse(slow), source.chunks);
    await expect.poll(() => slow.listenerCount('close')).toBe(1);
    slow.destroy();
    expect([await pumped, source.returned()]).toEqual(['cut', true]);
  });
});

/** Makes a response buffer its writes until the next tick, as Node.js 26 does. */
function bufferWrites(response: ServerResponse): void {
  const write = response.write.bind(response);
  let buffered = 0;
  Object.defineProperty(response, 'writableLength', { get: () => buffered + (response.socket?.writableLength ?? 0) });
  response.write = (piece: Uint8Array) => {
    buffered += piece.length;
    process.nextTick(() => {
      buffered -= piece.length;
      write(piece);
    });
    return true;
  };
}

test.each([false, true])('a small event does not overtake a large one on a real socket; forced buffering: %s', async (isForced) => {
  const events = [1, 20_000, 1, 9_000, 9_000, 1, 70_000, 1].map((size, at) => ({ event: 'change', data: `${at}`.repeat(size) }));
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const received = fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}`).then(async (response) => response.text());
  const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
  response.flushHeaders();
  if (isForced) bufferWrites(response);
  await sendEvents(
    response,
    async (sink) => {
      for (const event of events) {
        sink.write(framesOf([event]));
        await sink.flushed();
      }
      await nextTurn();
    },
    new AbortController().signal,
  );
  expect(abridge(await received).replace(/^retry: \d+\n\n/, '')).toBe(abridge(events.map((event) => encodeEvent(event)).join('')));
});

const abridge = (text: string): string => text.replaceAll(/(\d)\1{9,}/g, (run) => `${run.length} times ${run[0]}`);

describe('encoding', () => {
  test('keeps an event in its frame, whatever its data', () => {
    const frame = encodeEvent({ event: 'change', id: 'a.b/1:2', data: { value: 'line\n\nbreaks\r\u2028' } });
    expect(frame).toBe('event: change\nid: a.b/1:2\ndata: {"value":"line\\n\\nbreaks\\r\u2028"}\n\n');
    expect(encodeEvent({ event: 'bookmark', data: {} })).toBe('event: bookmark\ndata: {}\n\n');
  });

  test('begins a stream with the pause before reconnecting, and gathers lines', async () => {
    async function* two(): AsyncGenerator<{ event: string; data: number }> {
      yield await Promise.resolve({ event: 'a', data: 1 });
      yield { event: 'b', data: 2 };
    }
    const response = new SlowResponse();
    await sendEvents(
      asResponse(response),
      async (sink) => {
        for await (const event of two()) sink.write(framesOf([event]));
        await sink.flushed();
      },
      new AbortController().signal,
    );
    const events = response.written;
    expect(events.shift()).toMatch(/^retry: \d+\n\n$/);
    expect(events).toEqual(['event: a\ndata: 1\n\n', 'event: b\ndata: 2\n\n']);
    const lines: string[] = [];
    for await (const chunk of encodeLines(two())) lines.push(chunk);
    expect(lines).toEqual(['{"event":"a","data":1}\n{"event":"b","data":2}\n']);
  });
});
