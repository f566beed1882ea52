/**
 * Collects the sign-ins with API keys and the failed ones for the audit. They are written together now and then, because they are not
 * commands themselves.
 */
import type { MonotonicMs } from '../clock/clock.ts';
import type { CommandBody } from '../state/types.ts';
import type { Principal } from './principal.ts';

export type SignInsCommand = Extract<CommandBody, { type: 'tell-sign-ins' }>;

/** Time between two reports of failed sign-ins, so that somebody who guesses secrets cannot fill the audit. */
const REFUSALS_EVERY_MS = 10 * 60_000;
/** Maximum number of keys in one command. Each of them becomes an event. */
const KEYS_MAX = 200;
const REASONS_MAX = 40;

export class SignInBuffer {
  readonly #node: string;
  readonly #monotonicMs: () => MonotonicMs;
  readonly #byKey = new Map<string, { readonly id: string; readonly name: string; times: number }>();
  readonly #refusalCounts = new Map<string, number>();
  #refusalsReportedMs: number;

  constructor(node: string, monotonicMs: () => MonotonicMs) {
    this.#node = node;
    this.#monotonicMs = monotonicMs;
    this.#refusalsReportedMs = monotonicMs();
  }

  recordSignIn({ keyId: id, name }: Pick<Principal, 'keyId' | 'name'>): void {
    const tally = this.#byKey.get(id);
    if (tally !== undefined) tally.times += 1;
    else if (this.#byKey.size < KEYS_MAX) this.#byKey.set(id, { id, name, times: 1 });
  }

  /** @param reason one of a fixed list, never text from a stranger */
  recordRefusal(reason: string): void {
    const times = this.#refusalCounts.get(reason) ?? 0;
    if (times > 0 || this.#refusalCounts.size < REASONS_MAX) this.#refusalCounts.set(reason, times + 1);
  }

  /** Returns the command with everything that is due now; null if nothing is. Each sign-in is returned once. */
  takeDue(): SignInsCommand | null {
    const nowMs = this.#monotonicMs();
    const withRefusals = this.#refusalCounts.size > 0 && nowMs - this.#refusalsReportedMs >= REFUSALS_EVERY_MS;
    if (!withRefusals && this.#byKey.size === 0) return null;
    const refused = withRefusals ? [...this.#refusalCounts].map(([reason, times]) => ({ reason, times })) : [];
    const body = { type: 'tell-sign-ins', node: this.#node, byKey: [...this.#byKey.values()], refused } as const;
    this.#byKey.clear();
    if (withRefusals) {
      this.#refusalCounts.clear();
      this.#refusalsReportedMs = nowMs;
    }
    return body;
  }
}
