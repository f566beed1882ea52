import { describe, expect, test } from 'vitest';
import { encodeRecord } from './record.ts';
import { nextWriterState, type WriterEvent, type WriterState } from './writer.ts';

const after = { term: 3, index: 9 };
const record = encodeRecord(after, 8, 'n1', [Buffer.from('one')]);
const others = encodeRecord(after, 9, 'n2', [Buffer.from('other')]);

function run(...events: readonly WriterEvent[]): WriterState {
  const begun: readonly WriterEvent[] = [{ type: 'began', term: 8 }, { type: 'formed', after, record }, { type: 'sent' }];
  return [...begun, ...events].reduce(nextWriterState, { term: null, inFlight: null });
}

const answered = (result: Extract<WriterEvent, { type: 'answered' }>['result']): WriterEvent => ({ type: 'answered', record, result });

describe('a record in flight', () => {
  test('is sent again as it is when nobody knows its fate', () => {
    expect(run(answered({ kind: 'unknown', detail: '' }))).toEqual({ term: 8, inFlight: { after, record, phase: 'ready' } });
  });

  test('waits for a poll when the store ends elsewhere, and is sent again if its position is still free', () => {
    const moved = run(answered({ kind: 'moved' }));
    expect(moved.inFlight?.phase).toBe('moved');
    expect(nextWriterState(moved, { type: 'at-head', position: { term: 3, index: 8 } }).inFlight?.phase).toBe('moved');
    expect(nextWriterState(moved, { type: 'at-head', position: after }).inFlight?.phase).toBe('ready');
  });

  test('is settled by being read, and the response that comes later changes nothing', () => {
    const read = run({ type: 'taken', record: { ...record, body: record.body.slice() } });
    expect(read).toEqual({ term: 8, inFlight: null });
    expect(nextWriterState(read, answered({ kind: 'moved' }))).toEqual(read);
  });

  test('is abandoned with its term when another record has its position or the store refuses it', () => {
    expect(run({ type: 'taken', record: others })).toEqual({ term: null, inFlight: null });
    expect(run(answered({ kind: 'refused', code: 'full', detail: '' }))).toEqual({ term: null, inFlight: null });
  });
});

test('a writer with nothing in flight loses its term to whoever writes next', () => {
  const idle: WriterState = { term: 8, inFlight: null };
  expect(nextWriterState(idle, { type: 'taken', record })).toEqual(idle);
  expect(nextWriterState(idle, { type: 'taken', record: others }).term).toBeNull();
});
