/** Decodes the bytes of files. No other place deals with encodings. */

export interface DecodedText {
  /** The decoded text; null when the encoding is uncertain. */
  readonly text: string | null;
  /**
   * Why the bytes are not UTF-8, and what to do. A file with a fault cannot become a value, which would not come back unchanged. A document
   * is still read if there is a text.
   */
  readonly fault: string | null;
}

const UTF8_ADVICE = 'save it as UTF-8';
/** First bytes of common binary files. */
const MAGIC_NUMBERS: Readonly<Record<string, string>> = {
  '1f8b': 'a gzip archive',
  '504b0304': 'a zip archive',
  '89504e47': 'a PNG picture',
  ffd8ff: 'a JPEG picture',
  '25504446': 'a PDF document',
  '7f454c46': 'a program',
};

/** Decodes a file. UTF-8 comes back unchanged, with its byte order mark. UTF-16 is recognised by its mark only. */
export function decodeText(bytes: Uint8Array): DecodedText {
  const [first, second, third, fourth] = bytes;
  if (first === 0xff && second === 0xfe) {
    if (bytes.length >= 4 && third === 0 && fourth === 0) return failure(`it is UTF-32: ${UTF8_ADVICE}`);
    return decodeUtf16('utf-16le', bytes);
  }
  if (first === 0xfe && second === 0xff) return decodeUtf16('utf-16be', bytes);
  if (looksLikeUtf16(bytes)) return failure(`it looks like UTF-16 without a byte order mark: ${UTF8_ADVICE}`);
  try {
    return { text: new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes), fault: null };
  } catch {
    return failure(whyNotUtf8(bytes));
  }
}

function failure(detail: string): DecodedText {
  return { text: null, fault: detail };
}

function decodeUtf16(encoding: 'utf-16le' | 'utf-16be', bytes: Uint8Array): DecodedText {
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return { text, fault: `it is UTF-16, as Windows PowerShell writes it: ${UTF8_ADVICE}` };
  } catch {
    return failure(`it begins like UTF-16 and is damaged: ${UTF8_ADVICE}`);
  }
}

/** Whether every other byte is zero, as in Latin text in UTF-16. */
function looksLikeUtf16(bytes: Uint8Array): boolean {
  const sampleLength = Math.min(bytes.length, 4096) & ~1;
  if (sampleLength < 8 || bytes.length % 2 === 1) return false;
  const zeros = [0, 0];
  for (let at = 0; at < sampleLength; at += 1) if (bytes[at] === 0) zeros[at % 2] = (zeros[at % 2] ?? 0) + 1;
  const [even = 0, odd = 0] = zeros;
  return Math.max(even, odd) > 0.4 * sampleLength && Math.min(even, odd) === 0;
}

function whyNotUtf8(bytes: Uint8Array): string {
  const start = hex(bytes.subarray(0, 4));
  const fileKind = Object.entries(MAGIC_NUMBERS).find(([mark]) => start.startsWith(mark));
  if (fileKind !== undefined) return `it is ${fileKind[1]}, not text: encode it first, for example as base64`;
  const head = bytes.subarray(0, 4096);
  // Control characters do not occur in text.
  if (head.some((byte) => byte < 0x20 && !(byte >= 0x09 && byte <= 0x0d) && byte !== 0x1b))
    return 'it is not text: encode it first, for example as base64';
  return `it is not UTF-8 (first seen in line ${firstInvalidLine(bytes)}; perhaps Windows-1252 or another code page): ${UTF8_ADVICE}`;
}

function hex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** Returns the line of the first byte that is not UTF-8. */
function firstInvalidLine(bytes: Uint8Array): number {
  let [valid, invalid] = [0, bytes.length];
  const isValidPrefix = (length: number): boolean => {
    try {
      // `stream` accepts a character that is cut off at the end.
      new TextDecoder('utf-8', { fatal: true }).decode(bytes.subarray(0, length), { stream: true });
      return true;
    } catch {
      return false;
    }
  };
  while (invalid - valid > 1) {
    const middle = (valid + invalid) >> 1;
    if (isValidPrefix(middle)) valid = middle;
    else invalid = middle;
  }
  let line = 1;
  // The decoder may report an error one byte late.
  for (let at = 0; at < invalid - 2; at += 1) if (bytes[at] === 0x0a) line += 1;
  return line;
}
