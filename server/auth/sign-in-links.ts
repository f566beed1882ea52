/** Single-use sign-in links. They live in the memory of the node that issued them, so no other node or restart can accept one again. */
import type { WallMs } from '../clock/clock.ts';
import type { Principal } from './principal.ts';
import { hashSecret, mintSecret } from './secret.ts';

const LIFETIME_MS = 15 * 60_000;
const LINKS_MAX = 100;

export class SignInLinks {
  readonly #byHash = new Map<string, { readonly principal: Principal; readonly expiresAtMs: number }>();

  issue(
    principal: Principal,
    wallMs: WallMs,
    randomBytes: (count: number) => Uint8Array,
  ): { readonly token: string; readonly expiresAtMs: number } {
    const [oldest = ''] = this.#byHash.keys();
    if (this.#byHash.size >= LINKS_MAX) this.#byHash.delete(oldest);
    const [token, expiresAtMs] = [mintSecret(randomBytes, ''), wallMs + LIFETIME_MS];
    this.#byHash.set(hashSecret(token), { principal, expiresAtMs });
    return { token, expiresAtMs };
  }

  /** Uses a link up. Returns who requested it; null if it is unknown, used or expired. */
  redeem(token: string, wallMs: WallMs): Principal | null {
    const hash = hashSecret(token);
    const link = this.#byHash.get(hash);
    this.#byHash.delete(hash);
    return link !== undefined && link.expiresAtMs > wallMs ? link.principal : null;
  }
}
