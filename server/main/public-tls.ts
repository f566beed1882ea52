/** Reads and validates the certificate of the public port. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import type { WallMs } from '../clock/clock.ts';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { SettingsError } from '../libraries/config/sources.ts';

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

/** Returns why clients would refuse the next certificate; null if it is no worse than the current one. A proxy may use other names. */
export function replacementError(current: PublicTls, next: PublicTls, advertiseUrl: string, wallMs: WallMs): string | null {
  const [before, after] = [new X509Certificate(current.cert), new X509Certificate(next.cert)];
  const host = new URL(advertiseUrl).hostname.replaceAll(/[[\]]/g, '');
  const covers = (one: X509Certificate): boolean => (isIP(host) === 0 ? one.checkHost(host) : one.checkIP(host)) !== undefined;
  return (
    validityError(after, wallMs) ??
    (validityError(before, wallMs) === null && covers(before) && !covers(after)
      ? `the certificate does not cover ${host}, the host of advertise-url`
      : null)
  );
}
