import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { TestAuthority } from '../peers/testing/certificates.ts';
import { CertificateWatch } from './certificate-watch.ts';
import { replacementError } from './public-tls.ts';

const authority = new TestAuthority();
const issue = (flaws?: Parameters<TestAuthority['issue']>[1]): string => authority.issue('n1', flaws).cert;
const pair = (cert: string): { cert: Buffer; key: Buffer } => ({ cert: Buffer.from(cert), key: Buffer.of() });
const errorOf = (current: string, next: string): string | null =>
  replacementError(pair(current), pair(next), 'https://127.0.0.1:6100', Date.now());

test('a certificate for another host replaces only one that has expired', () => {
  expect(errorOf(issue(), issue({ otherHost: true }))).toContain('does not cover');
  expect(errorOf(issue({ expired: true }), issue({ otherHost: true }))).toBeNull();
});

test('a certificate with a malformed date is refused, and does not crash a node that starts with it', () => {
  const der = Buffer.from(new X509Certificate(issue()).raw.toString('latin1').replace('29990101', '29991341'), 'latin1');
  const malformed = new X509Certificate(der).toString();
  const watch = new CertificateWatch('n1', () => undefined);
  watch.use('tls-cert', malformed);
  expect([watch.reasons(), errorOf(issue(), malformed)]).toEqual([[], expect.stringContaining('malformed')]);
});
