/** Reads and validates the certificate of the public port. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { systemAuthorities, trustOptions } from '../../lib/client/node/certificate-authorities.ts';
import type { WallMs } from '../clock/clock.ts';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { SettingsError } from '../libraries/config/sources.ts';
import { handshakeError } from '../peers/own-certificate.ts';
import { certificatesIn } from './certificate-watch.ts';
import { loadX509 } from './x509.ts';

export interface PublicTls {
  readonly cert: Buffer;
  readonly key: Buffer;
}

/** @throws the error of the file system if a file cannot be read */
export function readPublicTls({ certFile, keyFile }: NonNullable<NodeSettings['tls']>): PublicTls {
  return { cert: readFileSync(certFile), key: readFileSync(keyFile) };
}

function validityError({ validFrom, validTo }: X509Certificate, wallMs: WallMs): string | null {
  if (Number.isNaN(Date.parse(validFrom) + Date.parse(validTo))) return 'the certificate has a malformed date';
  if (wallMs < Date.parse(validFrom)) return `the certificate is valid only from ${new Date(validFrom).toISOString()}`;
  return wallMs > Date.parse(validTo) ? `the certificate has expired on ${new Date(validTo).toISOString()}` : null;
}

/** @throws SettingsError if clients would refuse the certificate for its dates */
export function checkPublicCertificate({ tls }: Pick<NodeSettings, 'tls'>): void {
  const error = tls === null ? null : validityError(new X509Certificate(readPublicTls(tls).cert), Date.now());
  if (error !== null) throw new SettingsError([`tls-cert: ${error}`]);
}

function lostNames(before: X509Certificate, after: X509Certificate, advertiseUrl: string): readonly string[] {
  const names = new Set(before.subjectAltName?.match(/(?<=(?:^|, )(?:DNS|IP Address):)[^,]+/g));
  names.add(new URL(advertiseUrl).hostname.replaceAll(/[[\]]/g, ''));
  const covers = (one: X509Certificate, name: string): boolean =>
    (isIP(name) === 0 ? one.checkHost(name.replace('*', 'any-label')) : one.checkIP(name)) !== undefined;
  return [...names].filter((name) => covers(before, name) && !covers(after, name));
}

const isValid = (certificate: X509Certificate): boolean => validityError(certificate, Date.now()) === null;
const isIssuedBy = (child: X509Certificate, ca: X509Certificate): boolean => child.issuer === ca.subject && child.verify(ca.publicKey);

/** Returns the certificates whose issuer is that of one of `others`, by its name, and by the authority key identifier if both have one. */
async function withSameIssuer(certificates: readonly X509Certificate[], others: readonly X509Certificate[]): Promise<X509Certificate[]> {
  // `node:crypto` does not read this extension.
  const x509 = await loadX509();
  const keyIdOf = ({ raw }: X509Certificate): string | undefined =>
    new x509.X509Certificate(new Uint8Array(raw)).getExtension(x509.AuthorityKeyIdentifierExtension)?.keyId;
  const haveSameIssuer = (a: X509Certificate, b: X509Certificate): boolean =>
    a.issuer === b.issuer && new Set([a, b].flatMap((one) => keyIdOf(one) ?? [])).size < 2;
  return certificates.filter((one) => others.some((other) => haveSameIssuer(one, other)));
}

/** Returns why a client that trusts `anchors` refuses a chain, whatever its names. */
async function clientError(tls: PublicTls, anchors: readonly X509Certificate[]): Promise<string | null> {
  // Node.js would replace an empty text by its own list.
  return handshakeError(tls, { ...trustOptions(`${anchors.map(String).join('\n')}\n`), checkServerIdentity: () => undefined });
}

/** Parsed at the first renewal, because that blocks the thread of the public port. */
let systemCertificates: readonly X509Certificate[] | undefined;

/**
 * Returns why the next chain leads neither to the root of the current one, nor to a CA that this node trusts. A CA is known if it is in
 * peer-tls-ca or the system's list, or is a root in the current file. The first row that applies decides.
 *
 * | The next chain leads to                        | The current chain                                 | Result   |
 * |------------------------------------------------|---------------------------------------------------|----------|
 * | a known root                                   | any                                               | accepted |
 * | a known intermediate that it includes, valid   | any                                               | accepted |
 * | a known intermediate that it leaves out        | ends just below that intermediate                 | accepted |
 * | a known intermediate that it leaves out        | is only a leaf, below any known intermediate      | accepted |
 * | anything else                                  | leads to a known CA                               | refused  |
 * | the issuer that the current chain names last   | leads to no known CA                              | accepted |
 * | anything else                                  | leads to no known CA                              | refused  |
 */
async function chainError(current: PublicTls, next: PublicTls, peerCa: string): Promise<string | null> {
  const before = certificatesIn(current.cert.toString());
  const after = certificatesIn(next.cert.toString());
  systemCertificates ??= certificatesIn(systemAuthorities().join('\n'));
  const issuers = new Set([...before, ...after].map(({ issuer }) => issuer));
  const trusted = [...certificatesIn(peerCa), ...systemCertificates, ...before.filter((one) => isIssuedBy(one, one))];
  const known = trusted.filter(({ subject }) => issuers.has(subject));
  const tops = before.filter((one) => !before.some((ca) => isIssuedBy(one, ca)));
  // Clients may have only the root, so an intermediate has to be served even if peer-tls-ca has it, unless they already do without.
  const isBare = before.length === 1 && known.some((ca) => !isIssuedBy(ca, ca) && tops.some((top) => isIssuedBy(top, ca)));
  const isAnchor = (ca: X509Certificate): boolean =>
    isBare || [ca, ...tops].some((one) => isIssuedBy(one, ca)) || after.some((one) => one.subject === ca.subject && isValid(one));
  const error = await clientError(next, known.filter(isAnchor));
  if (error === null || (await clientError(current, known)) === null) return error;
  // This node does not have the root. The certificates that name it as their issuer stand in for it.
  return clientError(next, await withSameIssuer(after, tops));
}

/** Returns why clients that accept the current certificate would refuse the next; null if they would not. */
export async function replacementError(
  current: PublicTls,
  next: PublicTls,
  advertiseUrl: string,
  wallMs: WallMs,
  peerCa: string,
): Promise<string | null> {
  const [before, after] = [new X509Certificate(current.cert), new X509Certificate(next.cert)];
  const dateError = validityError(after, wallMs);
  const isDead = certificatesIn(current.cert.toString()).some((one, at) => at < 2 && validityError(one, wallMs) !== null);
  if (dateError !== null || isDead || next.cert.equals(current.cert)) return dateError;
  const lost = lostNames(before, after, advertiseUrl);
  if (lost.length > 0) return `the certificate does not cover ${lost.join(', ')}, as the current one does`;
  const error = await chainError(current, next, peerCa);
  return (
    error && `clients would refuse this certificate ${error}; append its intermediate CAs, or see docs/operating/tls.md to rotate the CA`
  );
}
