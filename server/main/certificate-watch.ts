/** Warns about the certificates that a node uses, which may differ from those in its files. */
import { X509Certificate } from 'node:crypto';
import type { Reason } from '../../lib/contract/cluster.ts';
import type { MetricSample } from '../engine/types.ts';
import type { Logger } from '../node/runtime.ts';

const WARNING_MS = 14 * 86_400_000;
/** A short-lived certificate is renewed late, so it is worth a warning only in this last part of its life. */
const WARNING_SHARE = 1 / 6;
const CHECK_MS = 60_000;

export class CertificateWatch {
  readonly #node: string;
  readonly #logger: Logger;
  /** By the setting that names their file. */
  readonly #validities = new Map<string, { readonly fromMs: number; readonly toMs: number }>();
  #logged: readonly string[] = [];

  constructor(node: string, logger: Logger) {
    this.#node = node;
    this.#logger = logger;
    setInterval(() => this.#log(), CHECK_MS).unref();
  }

  use(setting: 'tls-cert' | 'peer-tls-cert', pem: string): void {
    const { validFrom, validTo } = new X509Certificate(pem);
    this.#validities.set(setting, { fromMs: Date.parse(validFrom), toMs: Date.parse(validTo) });
    this.#log();
  }

  reasons(nowMs = Date.now()): readonly Reason[] {
    return [...this.#validities].flatMap(([setting, { fromMs, toMs }]): Reason | [] => {
      if (Number.isNaN(toMs - fromMs) || toMs - nowMs > Math.min(WARNING_MS, (toMs - fromMs) * WARNING_SHARE)) return [];
      const hasExpired = nowMs > toMs;
      return {
        code: hasExpired ? 'certificate-expired' : 'certificate-expiring',
        node: this.#node,
        text: `The ${setting} of ${this.#node} ${hasExpired ? 'has expired' : 'expires'} on ${new Date(toMs).toISOString()}.`,
        help: 'Replace its certificate and key files. No restart is needed. If they are replaced already, the log says why they were refused.',
      };
    });
  }

  metrics(): readonly MetricSample[] {
    const expiry = {
      name: 'confman_certificate_expiry_timestamp_seconds',
      type: 'gauge',
      help: 'Expiry of the certificate in use, in seconds since 1970.',
    } as const;
    return [...this.#validities].flatMap(([setting, { toMs }]): MetricSample | [] =>
      Number.isNaN(toMs) ? [] : { ...expiry, labels: { setting }, value: toMs / 1000 },
    );
  }

  #log(): void {
    const reasons = this.reasons();
    for (const { code, text } of reasons)
      if (!this.#logged.includes(text)) this.#logger(code === 'certificate-expired' ? 'error' : 'warn', code, { text });
    this.#logged = reasons.map(({ text }) => text);
  }
}
