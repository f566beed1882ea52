/** Reads the one field of a certificate that a node needs and `node:crypto` lacks. Import it lazily: the library takes about 15 MB of memory. */
// @peculiar/x509 needs this polyfill when it loads.
import 'reflect-metadata';
import { AuthorityKeyIdentifierExtension, X509Certificate } from '@peculiar/x509';

/** Returns the identifier of the key that has signed a certificate, in hexadecimal; null if it names none. */
export function authorityKeyId(der: Uint8Array): string | null {
  return new X509Certificate(new Uint8Array(der)).getExtension(AuthorityKeyIdentifierExtension)?.keyId ?? null;
}
