// @peculiar/x509 needs this polyfill when it loads.
import 'reflect-metadata';
import * as x509 from '@peculiar/x509';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { authorityKeyId } from './authority-key-id.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const keys = await crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);

async function certificateWith(extensions: x509.Extension[]): Promise<Buffer> {
  const options = { name: 'CN=n1', signingAlgorithm: ALGORITHM, keys, extensions };
  return Buffer.from((await x509.X509CertificateGenerator.createSelfSigned(options)).rawData);
}

const keyIds = fc.uint8Array({ minLength: 1, maxLength: 300, size: 'max' }).map((bytes) => Buffer.from(bytes).toString('hex'));

test('the identifier is found at any length and position, and not inside another extension', async () => {
  const decoy = new x509.Extension('1.2.3.4', false, new x509.AuthorityKeyIdentifierExtension('ab'.repeat(20)).rawData);
  await fc.assert(
    fc.asyncProperty(fc.option(keyIds), fc.boolean(), fc.nat(2), async (keyId, isCritical, at) => {
      const own = keyId === null ? [] : [new x509.AuthorityKeyIdentifierExtension(keyId, isCritical)];
      const others = [decoy, new x509.BasicConstraintsExtension(false)];
      expect(authorityKeyId(await certificateWith([...others.slice(0, at), ...own, ...others.slice(at)]))).toBe(keyId);
    }),
    { numRuns: 40 },
  );
  expect(authorityKeyId(await certificateWith([]))).toBeNull();
});

test('a cut certificate has no identifier, and a damaged one yields only bytes that it has', async () => {
  const der = await certificateWith([new x509.AuthorityKeyIdentifierExtension('cd'.repeat(20))]);
  fc.assert(
    fc.property(fc.nat(der.length - 1), fc.nat(255), (at, byte) => {
      expect(authorityKeyId(der.subarray(0, at))).toBeNull();
      const damaged = Buffer.from(der).fill(byte, at, at + 1);
      expect(damaged.toString('hex')).toContain(authorityKeyId(damaged) ?? '');
    }),
    { numRuns: 1000 },
  );
});
