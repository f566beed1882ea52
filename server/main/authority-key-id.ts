/** Reads the one field of a certificate that a node needs and `node:crypto` lacks. A library for X.509 would take about 15 MB of memory. */

const [OCTET_STRING, OID, SEQUENCE] = [0x04, 0x06, 0x30];
/** Tags in RFC 5280: `[3]` of TBSCertificate, and `[0]` of AuthorityKeyIdentifier. */
const [EXTENSIONS, KEY_IDENTIFIER] = [0xa3, 0x80];
/** 2.5.29.35 */
const AUTHORITY_KEY_IDENTIFIER = Buffer.of(0x55, 0x1d, 0x23);

/** Yields the DER elements that follow each other in `bytes`, up to the first that is cut off or has no definite length. */
function* elementsOf(bytes: Buffer): Generator<{ readonly tag: number; readonly content: Buffer }> {
  for (let at = 0; at + 2 <= bytes.length;) {
    // A length from 128 on is preceded by 128 plus the number of its bytes.
    const first = bytes.readUInt8(at + 1);
    const start = at + 2 + Math.max(first - 0x80, 0);
    const length = first < 0x80 ? first : bytes.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0);
    if (first === 0x80 || start + length > bytes.length) return;
    yield { tag: bytes.readUInt8(at), content: bytes.subarray(start, start + length) };
    at = start + length;
  }
}

/** Descends into the first element with each of the tags, and returns the content of the last. It is empty if one is missing. */
function contentAt(bytes: Buffer, ...tags: readonly number[]): Buffer {
  return tags.reduce((outer, tag) => [...elementsOf(outer)].find((one) => one.tag === tag)?.content ?? Buffer.alloc(0), bytes);
}

/** Returns the identifier of the key that has signed a certificate, in hexadecimal; null if it names none. */
export function authorityKeyId(der: Buffer): string | null {
  const extensions = [...elementsOf(contentAt(der, SEQUENCE, SEQUENCE, EXTENSIONS, SEQUENCE))];
  const extension = extensions.find(({ content }) => contentAt(content, OID).equals(AUTHORITY_KEY_IDENTIFIER));
  if (extension === undefined) return null;
  return contentAt(extension.content, OCTET_STRING, SEQUENCE, KEY_IDENTIFIER).toString('hex') || null;
}
