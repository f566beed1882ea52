import { KeyObject, X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { TestAuthority } from '../peers/testing/certificates.ts';
import type { PeerTls } from '../peers/types.ts';
import { CertificateWatch } from './certificate-watch.ts';
import { replacementError } from './public-tls.ts';
import { loadX509 } from './x509.ts';

const { AuthorityKeyIdentifierExtension, X509CertificateGenerator } = await loadX509();

const authority = new TestAuthority();
const issue = (flaws?: Parameters<TestAuthority['issue']>[1]): PeerTls => authority.issue('n1', flaws);
const pair = ({ cert, key }: PeerTls): { cert: Buffer; key: Buffer } => ({ cert: Buffer.from(cert), key: Buffer.from(key) });
const errorOf = async (current: PeerTls, next: PeerTls, peerCa = ''): Promise<string | null> =>
  replacementError(pair(current), pair(next), 'https://n1.example.com', Date.now(), peerCa);

test('a certificate for another host replaces only one that has expired', async () => {
  expect(await errorOf(issue(), issue({ otherHost: true }))).toContain('does not cover 127.0.0.1');
  expect(await errorOf(issue({ expired: true }), issue({ otherHost: true }))).toBeNull();
});

test('a renewal has to lead to the previous root or to peer-tls-ca', async () => {
  const issuing = new TestAuthority({}, authority);
  const current = issuing.issue('n1');
  const renewed = issuing.issue('n1');
  const leaf = { ...renewed, cert: new X509Certificate(renewed.cert).toString() };
  const expired = { ...leaf, cert: leaf.cert + issuing.reissue({ expired: true }, authority) };
  const withRoot = { ...current, cert: current.cert + authority.ca };
  const foreign = new TestAuthority().issue('n1');
  for (const ca of ['', authority.ca, issuing.ca]) {
    for (const before of [current, leaf, withRoot]) expect(await errorOf(before, renewed, ca)).toBeNull();
    expect(await errorOf(current, withRoot, ca)).toBeNull();
    for (const bad of [leaf, expired, foreign]) expect(await errorOf(current, bad, ca)).toEqual(expect.any(String));
    expect(await errorOf(current, foreign, ca + foreign.ca)).toBeNull();
  }
  const sibling = new TestAuthority({}, authority).issue('n1');
  expect(await errorOf(current, sibling)).toBeNull();
  expect(await errorOf(current, sibling, issuing.ca)).toContain('would refuse');
});

test('unknown CAs with the same name are told apart by the authority key identifier, if both certificates have one', async () => {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
  const generateKeys = async (): Promise<CryptoKeyPair> => crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const issuedBy = async (keyId: string | null): Promise<PeerTls> => {
    const [own, ca] = [await generateKeys(), await generateKeys()];
    const certificate = await X509CertificateGenerator.create({
      subject: 'CN=n1',
      issuer: 'CN=Unknown',
      notBefore: new Date('2020-01-01'),
      notAfter: new Date('2999-01-01'),
      signingAlgorithm: algorithm,
      publicKey: own.publicKey,
      signingKey: ca.privateKey,
      extensions: keyId === null ? [] : [new AuthorityKeyIdentifierExtension(keyId)],
    });
    const key = KeyObject.from(own.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString();
    return { cert: certificate.toString('pem'), key, ca: '' };
  };
  const current = await issuedBy('ab'.repeat(32));
  expect(await errorOf(current, await issuedBy('ab'.repeat(32)))).toBeNull();
  expect(await errorOf(current, await issuedBy(null))).toBeNull();
  expect(await errorOf(current, await issuedBy('cd'.repeat(32)))).toContain('would refuse');
});

test('a new intermediate has to be served too, and an expired one protects nobody', async () => {
  const first = new TestAuthority({}, authority);
  const second = new TestAuthority({}, authority);
  const bare = (tls: PeerTls): PeerTls => ({ ...tls, cert: new X509Certificate(tls.cert).toString() });
  const both = first.ca + second.ca;
  for (const current of [first.issue('n1'), issue()])
    expect(await errorOf(current, bare(second.issue('n1')), both)).toContain('would refuse');
  expect(await errorOf(first.issue('n1'), second.issue('n1'), both)).toBeNull();
  const leaf = bare(first.issue('n1'));
  expect(await errorOf(leaf, bare(second.issue('n1')), both)).toBeNull();
  const expired = { ...leaf, cert: leaf.cert + first.reissue({ expired: true }, authority) };
  expect(await errorOf(expired, new TestAuthority().issue('n1'))).toBeNull();
});

test('a certificate with a malformed date is refused, and does not crash a node that starts with it', async () => {
  const der = Buffer.from(new X509Certificate(issue().cert).raw.toString('latin1').replace('29990101', '29991341'), 'latin1');
  const malformed = new X509Certificate(der).toString();
  const watch = new CertificateWatch('n1', () => undefined);
  watch.use('tls-cert', malformed);
  expect([watch.reasons(), await errorOf(issue(), { ...issue(), cert: malformed })]).toEqual([[], expect.stringContaining('malformed')]);
});

test('the public certificate expires with the intermediate that is served with it', () => {
  const watch = new CertificateWatch('n1', () => undefined);
  watch.use('tls-cert', new TestAuthority({ expired: true }, authority).issue('n1').cert);
  expect(watch.reasons()).toMatchObject([{ code: 'certificate-expired' }]);
  // Clients have their own copy of a root, and ignore an old cross-signature of it.
  const crossSigned = authority.reissue({ expired: true }, new TestAuthority());
  for (const chain of [
    issue().cert + authority.reissue({ expired: true }),
    new TestAuthority({}, authority).issue('n1').cert + crossSigned,
  ]) {
    watch.use('tls-cert', chain);
    expect(watch.reasons()).toEqual([]);
  }
});
