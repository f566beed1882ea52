/** Checks the files with certificates and keys before a node uses them. */
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { SettingsError } from './sources.ts';
import type { NodeSettings } from './node-settings.ts';

/** Option of a TLS context, and the setting that names its file. */
type Files = readonly (readonly ['cert' | 'key' | 'ca', string, string])[];

/** @throws SettingsError that names each file which cannot be read, and each pair which does not match */
export function checkCertificates({ tls, peerTls, oidc }: Pick<NodeSettings, 'tls' | 'peerTls' | 'oidc'>): void {
  const errors = [
    ...(tls === null
      ? []
      : errorsOf([
          ['cert', 'tls-cert', tls.certFile],
          ['key', 'tls-key', tls.keyFile],
        ])),
    ...(peerTls === null
      ? []
      : errorsOf([
          ['cert', 'peer-tls-cert', peerTls.certFile],
          ['key', 'peer-tls-key', peerTls.keyFile],
          ['ca', 'peer-tls-ca', peerTls.caFile],
        ])),
    ...(oidc === null || oidc.caFile === null ? [] : errorsOf([['ca', 'oidc-ca', oidc.caFile]])),
  ];
  if (errors.length > 0) throw new SettingsError(errors);
}

function errorsOf(files: Files): readonly string[] {
  const contents: Partial<Record<'cert' | 'key' | 'ca', Buffer>> = {};
  const errors: string[] = [];
  for (const [option, setting, file] of files) {
    try {
      contents[option] = readFileSync(file);
    } catch (error) {
      errors.push(`${setting}: ${messageOf(error)}`);
    }
  }
  if (errors.length > 0) return errors;
  try {
    createSecureContext(contents);
    return [];
  } catch (error) {
    return [`${files.map(([, setting]) => setting).join(', ')}: these files cannot be used together: ${messageOf(error)}`];
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
