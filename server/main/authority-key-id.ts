/** Reads the one field of a certificate that a node needs and `node:crypto` lacks. Import it lazily, as `x509.ts` explains. */
import { AuthorityKeyIdentifierExtension, X509Certificate } from './x509.ts';

/** Returns the identifier of the key that has signed a certificate, in hexadecimal; null if it names none. */
export function authorityKeyId(der: Uint8Array): string | null {
  return new X509Certificate(new Uint8Array(der)).getExtension(AuthorityKeyIdentifierExtension)?.keyId ?? null;
}
