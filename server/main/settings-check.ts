/** Validates the settings at the start, and again while the node runs, because their files can change. */
import { X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { tlsFilesError } from '../external-log/etcd/tls-files.ts';
import { checkCertificates } from '../libraries/config/certificate-files.ts';
import { loadNodeSettings, type NodeSources } from '../libraries/config/load-node-settings.ts';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { SettingsError } from '../libraries/config/sources.ts';
import { readTextFile } from '../libraries/config/text-file.ts';

export interface CheckedSettings {
  readonly settings: NodeSettings;
  /** Returns what is wrong now; empty if nothing. It skips the certificates and the key file in use, whose reloads report their errors. */
  readonly recheck: () => string;
}

/** @throws SettingsError if a node cannot start with these settings */
export function checkedSettings(sources: NodeSources): CheckedSettings {
  // A pipe can be read only once.
  const piped = new Map<string, string>();
  const readSetting = (path: string): string => {
    const text = piped.get(path) ?? readTextFile(path);
    if (!piped.has(path) && statSync(path, { throwIfNoEntry: false })?.isFile() !== true) piped.set(path, text);
    return text;
  };
  const settings = loadNodeSettings({ ...sources, readSetting });
  checkCertificates(settings);
  const recheck = (): string => {
    try {
      // The manifests set this variable at each start, if the file exists.
      const env = { ...sources.env, CONFMAN_CLUSTER_SECRET_ACCEPTED_FILE: undefined };
      const { tls, peerTls, oidc } = loadNodeSettings({ ...sources, env, readSetting });
      if (!isDeepStrictEqual([tls, peerTls], [settings.tls, settings.peerTls])) checkCertificates({ tls, peerTls, oidc: null });
      // With PostgreSQL, each node logs in regularly, which tries the files.
      return [oidcCaError(oidc?.caFile ?? null), ...settings.log.map(tlsFilesError)].filter((error) => error !== '').join('\n');
    } catch (error) {
      const faults = error instanceof SettingsError ? error.faults : [String(error)];
      return faults.filter((fault) => !fault.startsWith(`encryption-key-file: ${settings.encryptionKeyFile}:`)).join('\n');
    }
  };
  return { settings, recheck };
}

/** A TLS context accepts any text as its CAs, and then trusts nobody. An empty file stands for the default CAs. */
function oidcCaError(file: string | null): string {
  try {
    if (file !== null && statSync(file).size > 0) void new X509Certificate(readFileSync(file, 'utf8'));
    return '';
  } catch (error) {
    return `oidc-ca: ${file} has no readable certificate: ${String(error)}`;
  }
}
