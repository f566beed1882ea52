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

test('UTF-16 is decoded if it has a byte order mark', () => {
  for (const bigEndian of [false, true])
    expect(decodeText(utf16('\ufeffPORT=8080\r\n', bigEndian))).toEqual({
      text: 'PORT=8080\r\n',
      fault: 'it is UTF-16, as Windows PowerShell writes it: save it as UTF-8',
    });
});

test.each([
  ['UTF-16 without a mark', utf16('port: 8080\n'), 'it looks like UTF-16 without a byte order mark: save it as UTF-8'],
  ['UTF-32', Uint8Array.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0), 'it is UTF-32: save it as UTF-8'],
  [
    'Windows-1252',
    Buffer.from('# ok\ncity=Köln\r\n', 'latin1'),
    'it is not UTF-8 (first seen in line 2; perhaps Windows-1252 or another code page): save it as UTF-8',
  ],
  [
    'a letter at the end',
    Buffer.from('caf\xe9', 'latin1'),
    'it is not UTF-8 (first seen in line 1; perhaps Windows-1252 or another code page): save it as UTF-8',
  ],
  ['a picture', Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0x0d), 'it is a PNG picture, not text: encode it first, for example as base64'],
  ['other bytes', Uint8Array.of(0x61, 0x00, 0xff, 0x01), 'it is not text: encode it first, for example as base64'],
])('%s is refused with the cause and the remedy', (_what, bytes, detail) => {
  expect(decodeText(bytes)).toEqual({ text: null, fault: detail });
});
