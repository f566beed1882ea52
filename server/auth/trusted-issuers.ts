/** Reads the file that lists the trusted issuers of workload tokens, again whenever it changes. */
import { readFileSync, statSync } from 'node:fs';
import * as z from 'zod';
import type { MonotonicMs } from '../clock/clock.ts';
import { isTrustworthyUrl } from './trustworthy-url.ts';

const ClaimValue = z.union([z.string(), z.number(), z.boolean()]);

const TrustedIssuer = z.strictObject({
  /** URL of the issuer, as its tokens name it. */
  issuer: z.string().refine(isTrustworthyUrl, { error: 'it must be an https:// URL; http:// on this machine only' }),
  /** Accepted audiences. The `aud` of a token must contain one of them. */
  audience: z.union([z.string().min(1), z.array(z.string().min(1)).min(1)]),
  /** Claims that every token of this issuer must have, with exactly these values. */
  require: z.record(z.string(), ClaimValue).optional(),
  /** URL or file with the issuer's keys, if discovery does not lead to them. */
  keys: z.string().min(1).optional(),
  /** File with a token for fetching the keys, which Kubernetes requires. */
  keysToken: z.string().min(1).optional(),
  /** File with certificate authorities (PEM) for the issuer's addresses. */
  ca: z.string().min(1).optional(),
});
export type TrustedIssuer = z.infer<typeof TrustedIssuer>;

/** Issuers that give tokens to anybody who signs up. Without a `require` condition, the whole world could match a rule. */
const PUBLIC_ISSUERS = ['https://token.actions.githubusercontent.com', 'https://gitlab.com', 'https://accounts.google.com'];

/** Time between two checks of the file. */
const POLL_MS = 5_000;

/** Parses the file. @throws Error that names every problem */
export function parseTrustedIssuers(text: string, clientId: string | null): readonly TrustedIssuer[] {
  const issuers = z.array(TrustedIssuer).safeParse(JSON.parse(text));
  if (!issuers.success) throw new Error(issuers.error.issues.map(({ path, message }) => `/${path.join('/')}: ${message}`).join('; '));
  const errors = issuers.data.flatMap(({ issuer, audience, require = {} }) => [
    ...(PUBLIC_ISSUERS.includes(issuer.replace(/\/$/, '')) && Object.keys(require).length === 0
      ? [`${issuer} vouches for everybody who signs up there: name in "require" a claim that is yours alone, such as repository_owner_id`]
      : []),
    ...(clientId !== null && [audience].flat().includes(clientId)
      ? [
          `${issuer}: the audience ${JSON.stringify(clientId)} is the one for people who sign in (oidc-client-id): tokens for the API need one of their own`,
        ]
      : []),
  ]);
  if (errors.length > 0) throw new Error(errors.join('; '));
  return issuers.data;
}

export interface TrustedIssuersOptions {
  /** Path of the file; null to trust nobody. */
  readonly file: string | null;
  readonly clientId: string | null;
  readonly monotonicMs: () => MonotonicMs;
  /** Called when the file cannot be used. Its last valid content stays in force. */
  readonly failed: (error: unknown) => void;
}

export class TrustedIssuers {
  readonly #options: TrustedIssuersOptions;
  #issuers: readonly TrustedIssuer[] = [];
  #stamp = '';
  #polledAtMs = -Infinity;

  constructor(options: TrustedIssuersOptions) {
    this.#options = options;
    // Read at the start, so that a file that breaks before the first token comes has valid content to fall back on.
    this.current();
  }

  /** Returns the list of issuers: the same object until the file changes. */
  current(): readonly TrustedIssuer[] {
    const { file, clientId, monotonicMs, failed } = this.#options;
    if (file === null || monotonicMs() - this.#polledAtMs < POLL_MS) return this.#issuers;
    this.#polledAtMs = monotonicMs();
    try {
      const { mtimeMs, ino, size } = statSync(file);
      const stamp = `${mtimeMs} ${ino} ${size}`;
      if (stamp === this.#stamp) return this.#issuers;
      this.#stamp = stamp;
      this.#issuers = parseTrustedIssuers(readFileSync(file, 'utf8'), clientId);
    } catch (error) {
      failed(error);
    }
    return this.#issuers;
  }
}
