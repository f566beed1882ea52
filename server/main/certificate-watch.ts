/** Warns about the certificates that a node uses, and about files that it could not start with. */
import { X509Certificate } from 'node:crypto';
import type { Reason } from '../../lib/contract/cluster.ts';
import type { MetricSample } from '../engine/types.ts';
import type { Logger } from '../node/runtime.ts';
import type { PeerTls } from '../peers/types.ts';

const WARNING_MS = 14 * 86_400_000;
/** A short-lived certificate is renewed late, so it is worth a warning only in this last part of its life. */
const WARNING_SHARE = 1 / 6;
const CHECK_MS = 60_000;

/** Maximum number of certificates above a node's own that are followed. Cross-signed authorities may form a cycle. */
const CHAIN_MAX = 6;

const RENEW_HELP =
  'Replace its certificate and key files. No restart is needed. If they are replaced already, the log says why they were refused.';
const ROTATE_HELP =
  'Reissue it with the same key, or add a new authority to peer-tls-ca on all nodes and then renew their certificates from that. No restart is needed.';
const REFUSED_HELP = 'Fix the certificate, its key or the peer-tls-ca of this node before it restarts.';
const SETTINGS_HELP = 'Fix it before the node restarts. Its log has the cause.';
const PEER_HELP = 'On both nodes, peer-tls-ca needs the CA of the other, and peer-tls-cert its whole chain and the name that is dialled.';

interface Validity {
  readonly fromMs: number;
  readonly toMs: number;
}

const validityOf = ({ validFrom, validTo }: X509Certificate): Validity => ({ fromMs: Date.parse(validFrom), toMs: Date.parse(validTo) });

export function certificatesIn(pem: string): readonly X509Certificate[] {
  return (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).flatMap((one) => {
    try {
      return new X509Certificate(one);
    } catch {
      return [];
    }
  });
}

/** The authority above a certificate that expires first. Of several issues of one authority, the last to expire counts, as in a handshake. */
function firstToExpire(leaf: X509Certificate, authorities: readonly X509Certificate[]): Validity | undefined {
  const latestFirst = authorities.toSorted((a, b) => validityOf(b).toMs - validityOf(a).toMs);
  const chain: Validity[] = [];
  for (let child = leaf; chain.length < CHAIN_MAX;) {
    const issuer = latestFirst.find((one) => child.issuer === one.subject && child.verify(one.publicKey));
    if (issuer === undefined) break;
    chain.push(validityOf(issuer));
    child = issuer;
  }
  return chain.toSorted((a, b) => a.toMs - b.toMs)[0];
}

export class CertificateWatch {
  readonly #node: string;
  readonly #logger: Logger;
  /** By the setting that names their file. */
  readonly #validities = new Map<string, Validity>();
  readonly #refusals = new Map<string, string | null>();
  #peerErrors: ReadonlyMap<string, string> = new Map();
  #settingsError = '';
  #loggedTexts: readonly string[] = [];

  constructor(node: string, logger: Logger) {
    this.#node = node;
    this.#logger = logger;
    setInterval(() => this.#log(), CHECK_MS).unref();
  }

  use(setting: 'tls-cert' | 'peer-tls-cert', pem: string): void {
    const leaf = new X509Certificate(pem);
    // Clients depend on the intermediate that has issued the leaf. Above it, they may have another path.
    const issuers = certificatesIn(pem).filter((one) => one.subject === leaf.issuer && one.subject !== one.issuer);
    const issuer = setting === 'tls-cert' ? firstToExpire(leaf, issuers) : undefined;
    this.#validities.set(setting, issuer !== undefined && issuer.toMs < validityOf(leaf).toMs ? issuer : validityOf(leaf));
    this.#log();
  }

  /** Of the authorities, only those count on which this node's certificate depends. So one that was rotated out may stay in the file. */
  usePeer({ cert, ca }: Pick<PeerTls, 'cert' | 'ca'>): void {
    const authority = firstToExpire(new X509Certificate(cert), [...certificatesIn(cert).slice(1), ...certificatesIn(ca)]);
    if (authority === undefined) this.#validities.delete('peer-tls-ca');
    else this.#validities.set('peer-tls-ca', authority);
    this.use('peer-tls-cert', cert);
  }

  /** @param error why the files of this setting are refused; null if they are not */
  setRefusal(setting: 'tls-cert' | 'peer-tls-cert', error: string | null): void {
    this.#refusals.set(setting, error?.replace(/^Error: /, '') ?? null);
  }

  /** @param error empty if there is none. It is only logged, because it may quote a file and every viewer sees the status */
  setSettingsError(error: string): void {
    if (error !== '' && error !== this.#settingsError) this.#logger('error', 'settings-invalid', { error });
    this.#settingsError = error;
  }

  setPeerErrors(errors: ReadonlyMap<string, string>): void {
    this.#peerErrors = errors;
    this.#log();
  }

  reasons(wallMs = Date.now()): readonly Reason[] {
    const node = this.#node;
    const reasons = this.#expiryReasons(wallMs);
    for (const [setting, error] of this.#refusals)
      if (error !== null)
        reasons.push({ code: 'certificate-refused', node, text: `The ${setting} of ${node} is refused: ${error}.`, help: REFUSED_HELP });
    for (const [peer, error] of this.#peerErrors)
      reasons.push({ code: 'peer-tls-failed', node, text: `A new connection from ${node} to ${peer} fails: ${error}.`, help: PEER_HELP });
    if (this.#settingsError !== '')
      reasons.push({ code: 'settings-invalid', node, text: `A file in the settings of ${node} is unusable.`, help: SETTINGS_HELP });
    return reasons;
  }

  #expiryReasons(wallMs: number): Reason[] {
    return [...this.#validities].flatMap(([setting, { fromMs, toMs }]): Reason | [] => {
      if (Number.isNaN(toMs - fromMs) || toMs - wallMs > Math.min(WARNING_MS, (toMs - fromMs) * WARNING_SHARE)) return [];
      const hasExpired = wallMs > toMs;
      const isAuthority = setting === 'peer-tls-ca';
      const what = isAuthority ? 'certificate authority behind the peer-tls-cert' : setting;
      return {
        code: hasExpired ? 'certificate-expired' : 'certificate-expiring',
        node: this.#node,
        text: `The ${what} of ${this.#node} ${hasExpired ? 'has expired' : 'expires'} on ${new Date(toMs).toISOString()}.`,
        help: isAuthority ? ROTATE_HELP : RENEW_HELP,
      };
    });
  }

  metrics(): readonly MetricSample[] {
    const expiry = {
      name: 'confman_certificate_expiry_timestamp_seconds',
      type: 'gauge',
      help: 'Expiry of the certificate in use, in seconds since 1970.',
    } as const;
    const refusals = [...this.#refusals].map(([setting, error]): MetricSample => ({
      name: 'confman_certificate_refused',
      type: 'gauge',
      help: '1 while the certificate files are refused, or a certificate fails a new connection to a peer.',
      labels: { setting },
      value: Number(error !== null || (setting === 'peer-tls-cert' && this.#peerErrors.size > 0)),
    }));
    const expiries = [...this.#validities].flatMap(([setting, { toMs }]): MetricSample | [] =>
      Number.isNaN(toMs) ? [] : { ...expiry, labels: { setting }, value: toMs / 1000 },
    );
    return [...expiries, ...refusals];
  }

  #log(): void {
    const reasons = this.reasons();
    for (const { code, text } of reasons)
      if (!this.#loggedTexts.includes(text)) this.#logger(code === 'certificate-expired' ? 'error' : 'warn', code, { text });
    this.#loggedTexts = reasons.map(({ text }) => text);
  }
}
