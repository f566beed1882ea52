import { describe, expect, it } from 'vitest';
import type { Message } from '../../raft/types.ts';
import { RepeatedAcks } from './repeated-acks.ts';

function ack(index: number, more: { readonly term?: number; readonly to?: string; readonly rejected?: boolean } = {}): Message {
  return { type: 'app-resp', from: 'b', to: 'a', term: 2, index, rejected: false, hintIndex: 0, hintTerm: 0, ...more };
}

const BEAT: Message = { type: 'heartbeat-resp', from: 'b', to: 'a', term: 2, read: 0 };

describe('an acknowledgement', () => {
  it('is sent at once when it names a new position, term or leader, or rejects', () => {
    const acks = new RepeatedAcks();
    for (const message of [ack(5), ack(6), ack(6, { term: 3 }), ack(6, { term: 3, to: 'c' }), ack(6, { term: 3, to: 'c', rejected: true })])
      expect(acks.filter([message], true)).toEqual([message]);
  });

  it('that repeats the last one waits for the next message, if it answers a commit index', () => {
    const acks = new RepeatedAcks();
    acks.filter([ack(5)], false);
    expect(acks.filter([ack(5)], true)).toEqual([]);
    expect(acks.filter([ack(5)], true)).toEqual([]);
    expect(acks.filter([BEAT], false)).toEqual([BEAT, ack(5)]);
    expect(acks.filter([BEAT], false)).toEqual([BEAT]);
  });

  it('that repeats the last one is sent at once when nothing was committed, because its leader is probing', () => {
    const acks = new RepeatedAcks();
    acks.filter([ack(5)], false);
    expect(acks.filter([ack(5)], false)).toEqual([ack(5)]);
  });
});
