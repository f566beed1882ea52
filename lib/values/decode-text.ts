/** Decodes the bytes of files. */

/** The text, or why there is none and what to do. */
export type DecodedText = { readonly text: string; readonly fault: null } | { readonly text: null; readonly fault: string };

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

const NOT_TEXT: DecodedText = { text: null, fault: 'its encoding is not UTF-8: save it as UTF-8. A binary value needs base64' };

/**
 * UTF-16 without a byte order mark, and UTF-32, often decode without an error. They then have a zero beside their first character or their
 * final line end. Other zeros are content, which a value may have.
 */
const WIDER_ENCODING = /^.?\0|\n\0+$|\0\n$/s;

function encodingOf([first, second]: Uint8Array): Encoding {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/** UTF-8 comes back unchanged, with its byte order mark. UTF-16 needs its mark, which is not part of the text. */
export function decodeText(bytes: Uint8Array, encoding: Encoding = encodingOf(bytes)): DecodedText {
  try {
    const text = new TextDecoder(encoding, { fatal: true, ignoreBOM: encoding === 'utf-8' }).decode(bytes);
    return bytes.length % 2 === 0 && WIDER_ENCODING.test(text) ? NOT_TEXT : { text, fault: null };
  } catch {
    return NOT_TEXT;
  }
}
