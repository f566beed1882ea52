import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeText } from './decode-text.ts';

const utf16 = (text: string, bigEndian = false): Uint8Array => {
  const bytes = Buffer.from(text, 'utf16le');
  return bigEndian ? bytes.swap16() : bytes;
};

test('UTF-8 round-trips exactly', () => {
  fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), fc.boolean(), (text, marked) => {
      const whole = marked ? `\ufeff${text}` : text;
      expect(decodeText(Buffer.from(whole))).toEqual({ text: whole, fault: null });
    }),
  );
});

test.each(['\0', 'a\0b', 'ab\0c', 'abc\0'])('%j keeps its zero', (text) => {
  expect(decodeText(Buffer.from(text)).text).toBe(text);
});

test.each([false, true])('UTF-16 is decoded if it has a byte order mark (big-endian: %s)', (bigEndian) => {
  expect(decodeText(utf16('\ufeffcity=Köln 👍\r\n', bigEndian))).toEqual({ text: 'city=Köln 👍\r\n', fault: null });
});

test('UTF-16 is refused where only UTF-8 will do', () => {
  expect(decodeText(utf16('\ufeffa'), 'utf-8').text).toBeNull();
});

test.each([
  ['UTF-16LE without a mark', utf16('port: 8080')],
  ['UTF-16BE without a mark', utf16('port: 8080', true)],
  ['Cyrillic UTF-16LE without a mark', utf16('Привет\r\n')],
  ['Cyrillic UTF-16BE without a mark', utf16('Привет\r\n', true)],
  ['UTF-16 that is cut off', utf16('\ufeffport').subarray(0, -1)],
  ['UTF-32LE', Uint8Array.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0)],
  ['UTF-32BE', Uint8Array.of(0, 0, 0xfe, 0xff, 0, 0, 0, 0x61)],
  ['UTF-32 without a mark', Uint8Array.of(0x61, 0, 0, 0)],
  ['Windows-1252', Buffer.from('# ok\ncity=Köln\r\n', 'latin1')],
  ['a picture', Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0x0d)],
])('%s is refused with the cause and the remedy', (_what, bytes) => {
  expect(decodeText(bytes)).toEqual({ text: null, fault: 'its encoding is not UTF-8: save it as UTF-8. A binary value needs base64' });
});
