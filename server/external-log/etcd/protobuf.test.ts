import { describe, expect, test } from 'vitest';
import { encodeMessage, Message } from './protobuf.ts';

describe('a message', () => {
  test('has the bytes that the format gives it', () => {
    // Example from the format's own description: field 1 is 150, field 2 the text "testing".
    expect(encodeMessage({ 1: 150, 2: 'testing' }).toString('hex')).toBe('089601120774657374696e67');
  });

  test('gives back numbers, texts, and messages within messages', () => {
    const message = new Message(encodeMessage({ 1: 2 ** 45 + 1, 2: [{ 3: 'a' }, { 3: 'b' }], 4: true, 5: undefined }));
    expect([message.number(1), message.messages(2).map((each) => each.text(3)), message.number(4)]).toEqual([2 ** 45 + 1, ['a', 'b'], 1]);
    expect([message.number(5), message.text(6), message.messages(7)]).toEqual([0, '', []]);
  });

  test('is refused when it ends within a field', () => {
    const whole = encodeMessage({ 2: 'testing' });
    for (let length = 1; length < whole.byteLength; length += 1) expect(() => new Message(whole.subarray(0, length))).toThrow(RangeError);
  });
});
