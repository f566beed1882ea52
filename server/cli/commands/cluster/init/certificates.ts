/** Creates the certificate authority (CA) of a cluster, and issues the certificates of its nodes. All keys are ECDSA P-256. */
import { KeyObject, X509Certificate, createPrivateKey, randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import type * as X509 from '@peculiar/x509';
import { loadX509 } from '../../../../main/x509.ts';
import { CommandError } from '../../../exit.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const DAY_MS = 86_400_000;
const AUTHORITY_LIFE_MS = 3650 * DAY_MS;
/** Apple's systems refuse a server certificate that is valid for more than 825 days. */
const NODE_LIFE_MS = 730 * DAY_MS;
/** Lets a machine whose clock is behind accept a new certificate. */
const BACKDATE_MS = 3_600_000;

/** A certificate and its private key, as PEM. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Returns the certificate that belongs to the key. During a rotation, the CA's file has two. */
function certificateOf({ cert, key }: KeyPair): X509Certificate {
  const privateKey = createPrivateKey(key);
  const all = cert.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  const found = all.map((pem) => new X509Certificate(pem)).find((each) => each.checkPrivateKey(privateKey));
  if (found === undefined) throw new Error('no certificate belongs to the key');
  return found;
}

export const expiryOf = (pair: KeyPair): Date => new Date(certificateOf(pair).validTo);

const newKeys = (): Promise<CryptoKeyPair> => crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);

/** Returns 126 random bits as a positive number without a leading zero. */
function newSerial(): string {
  const bytes = randomBytes(16);
  bytes.writeUInt8((bytes.readUInt8(0) & 0x3f) | 0x40, 0);
  return bytes.toString('hex');
}

/** The library would parse escapes in plain strings. */
async function nameOf(clusterName: string, commonName: string): Promise<X509.Name> {
  const { Name } = await loadX509();
  return new Name([{ O: [{ utf8String: clusterName }] }, { CN: [{ utf8String: commonName }] }]);
}

function toPem(certificate: X509.X509Certificate, { privateKey }: CryptoKeyPair): KeyPair {
  const key = KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' });
  return { cert: `${certificate.toString('pem').trimEnd()}\n`, key: key.toString() };
}

export async function createAuthority(clusterName: string, wallMs: number): Promise<KeyPair> {
  const x509 = await loadX509();
  const keys = await newKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: newSerial(),
    // During a rotation, two CAs of one cluster are in the same file.
    name: await nameOf(clusterName, `Confman CA ${randomBytes(4).toString('hex')}`),
    notBefore: new Date(wallMs - BACKDATE_MS),
    notAfter: new Date(wallMs + AUTHORITY_LIFE_MS),
    signingAlgorithm: ALGORITHM,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return toPem(certificate, keys);
}

/** @throws CommandError if the CA cannot issue a certificate that is valid now */
async function openAuthority(authority: KeyPair, wallMs: number): Promise<{ issuer: X509.X509Certificate; signingKey: CryptoKey }> {
  const x509 = await loadX509();
  let issuer: X509.X509Certificate;
  let signingKey: CryptoKey;
  try {
    const [certificate, key] = [certificateOf(authority), createPrivateKey(authority.key)];
    if (!certificate.ca) throw new Error('the certificate is not that of a CA');
    issuer = new x509.X509Certificate(new Uint8Array(certificate.raw));
    const pkcs8 = new Uint8Array(key.export({ type: 'pkcs8', format: 'der' }));
    signingKey = await crypto.subtle.importKey('pkcs8', pkcs8, ALGORITHM, false, ['sign']);
  } catch (cause) {
    throw new CommandError('ca.pem and ca.key are not the pair that init-cluster wrote: put both back', undefined, { cause });
  }
  if (wallMs < issuer.notBefore.getTime())
    throw new CommandError(`the CA is valid only from ${issuer.notBefore.toISOString()}: check the clock of this machine`);
  if (wallMs >= issuer.notAfter.getTime())
    throw new CommandError(`the CA expired on ${issuer.notAfter.toISOString()}: see docs/operating/tls.md to rotate it`);
  return { issuer, signingKey };
}

/**
 * Issues a certificate with a new key, for both ports of a node. It ends with the CA at the latest.
 *
 * @throws CommandError if the CA cannot be used
 */
export async function issueCertificate(
  authority: KeyPair,
  clusterName: string,
  { id, names }: { readonly id: string; readonly names: readonly string[] },
  wallMs: number,
): Promise<KeyPair> {
  const x509 = await loadX509();
  const { issuer, signingKey } = await openAuthority(authority, wallMs);
  const keys = await newKeys();
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: newSerial(),
    subject: await nameOf(clusterName, id),
    issuer: issuer.subjectName,
    notBefore: new Date(wallMs - BACKDATE_MS),
    notAfter: new Date(Math.min(wallMs + NODE_LIFE_MS, issuer.notAfter.getTime())),
    signingAlgorithm: ALGORITHM,
    publicKey: keys.publicKey,
    signingKey,
    extensions: [
      new x509.SubjectAlternativeNameExtension(
        names.map((value): X509.JsonGeneralName => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value })),
      ),
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return toPem(certificate, keys);
}
