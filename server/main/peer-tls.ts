/** Loads and reloads the certificates that nodes use between each other. */
import { readFileSync } from 'node:fs';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { SettingsError } from '../libraries/config/sources.ts';
import { parseHostPort } from '../peers/address.ts';
import { certificateFault } from '../peers/own-certificate.ts';
import type { PeerTls, PeerTransport } from '../peers/types.ts';
import type { Logger } from '../node/runtime.ts';

/** PEM files of the certificates between nodes. */
type PeerTlsFiles = NonNullable<NodeSettings['peerTls']>;

/** Time after which a certificate that was refused is tried again. It may be valid only from a moment that this clock has not reached. */
const AGAIN_MS = 60_000;

/** @throws the error of the file system if a file cannot be read */
export function readTls(files: PeerTlsFiles): PeerTls {
  const [cert, key, ca] = [readFileSync(files.certFile, 'utf8'), readFileSync(files.keyFile, 'utf8'), readFileSync(files.caFile, 'utf8')];
  return { cert, key, ca };
}

/** Returns why other nodes would refuse the certificate of this one; null if they would not. */
function faultOf(tls: PeerTls, advertisePeer: string): Promise<string | null> {
  return certificateFault(tls, parseHostPort(advertisePeer)?.host ?? advertisePeer);
}

/** @throws SettingsError if other nodes would refuse the certificate of this one */
export async function checkPeerCertificate({ peerTls, advertisePeer }: Pick<NodeSettings, 'peerTls' | 'advertisePeer'>): Promise<void> {
  const fault = peerTls === null ? null : await faultOf(readTls(peerTls), advertisePeer);
  if (fault !== null) throw new SettingsError([`peer-tls-cert: ${refusal(fault)}`]);
}

function refusal(fault: string): string {
  return `other nodes refuse this certificate ${fault}`;
}

export interface PeerCertificatesOptions {
  readonly files: PeerTlsFiles;
  readonly advertisePeer: string;
  readonly transport: () => Pick<PeerTransport, 'reloadTls'>;
  readonly logger: Logger;
  /** Called with the certificates that new connections use. */
  readonly onUsed?: ((tls: PeerTls) => void) | undefined;
}

/** Loads renewed certificates while the node runs. */
export class PeerCertificates {
  readonly #options: PeerCertificatesOptions;
  /** Certificates in force, if other nodes accept that of this one. */
  #good: PeerTls | null = null;
  #work: Promise<void>;
  #again: NodeJS.Timeout | undefined;
  #said = '';

  /** The transport has read the same files already. */
  constructor(options: PeerCertificatesOptions) {
    this.#options = options;
    this.#work = this.#take(() => undefined);
  }

  /**
   * Applies what the files have now. They are replaced one after the other, so for a moment they may not match, or one may be missing. The
   * old certificates then stay in force until the next change. They also stay while other nodes would accept them and not the new ones.
   */
  reload(): Promise<void> {
    this.#work = this.#work.then(() => this.#take((tls) => this.#options.transport().reloadTls(tls)));
    return this.#work;
  }

  async #take(apply: (tls: PeerTls) => void): Promise<void> {
    const { files, advertisePeer } = this.#options;
    clearTimeout(this.#again);
    try {
      const next = readTls(files);
      const fault = await faultOf(next, advertisePeer);
      const stays = fault !== null && this.#good !== null && (await faultOf(this.#good, advertisePeer)) === null;
      if (stays) this.#again = setTimeout(() => void this.reload(), AGAIN_MS).unref();
      else {
        apply(next);
        this.#options.onUsed?.(next);
        this.#good = fault === null ? next : null;
      }
      this.#say(stays ? 'peer-tls-not-reloaded' : 'peer-tls-refused', fault && refusal(fault));
    } catch (error) {
      this.#say('peer-tls-not-reloaded', String(error));
    }
  }

  /** Logs an error, but not the same one again and again. */
  #say(event: string, error: string | null): void {
    if (error !== null && error !== this.#said) this.#options.logger('error', event, { error });
    this.#said = error ?? '';
  }
}
