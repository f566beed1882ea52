/** The files that a URL of etcd names: `etcds://host:port?ca=FILE&cert=FILE&key=FILE`. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { trustOptions } from '../../../lib/client/node/certificate-authorities.ts';

/** @throws Error if a file cannot be read */
export function tlsOptions({ searchParams }: URL): SecureContextOptions {
  const file = (name: string): Buffer | undefined => {
    const path = searchParams.get(name);
    return path === null ? undefined : readFileSync(path);
  };
  return { ...trustOptions(file('ca')), cert: file('cert'), key: file('key') };
}

/** Why a new connection could not use the files of a URL; empty if it could. An open connection never reads them again. */
export function tlsFilesError(text: string): string {
  if (!text.startsWith('etcds:')) return '';
  const url = new URL(text);
  const files = ['ca', 'cert', 'key'].flatMap((name) => url.searchParams.get(name) ?? []);
  try {
    const options = tlsOptions(url);
    // A TLS context accepts any text as its CAs.
    if (Buffer.isBuffer(options.ca)) void new X509Certificate(options.ca.toString());
    // It also ignores an empty certificate or key.
    if (Buffer.isBuffer(options.cert)) void new X509Certificate(options.cert.toString());
    if (Buffer.isBuffer(options.key)) createPrivateKey(options.key);
    if (files.length > 0) createSecureContext(options);
    return '';
  } catch (error) {
    return `log: the TLS files of ${url.host} (${files.join(', ')}) are unusable: ${String(error)}`;
  }
}
