/** Warns of API keys that are in use and expire soon. It names none, because everybody with read access sees the status. */
import type { Warning } from '../../lib/contract/cluster.ts';
import { cliCommand, helpFields, sentence } from '../../lib/contract/sentence.ts';
import type { WallMs } from '../clock/clock.ts';
import type { StateMachine } from '../state/types.ts';
import type { Runtime } from './runtime.ts';

/** Time for which a result is reused, because it takes a scan of all keys. A warning is checked sooner, so that it clears after its fix. */
const CACHE_MS = { calm: 60_000, warning: 5_000 };

export class KeyExpiryWatch {
  readonly #runtime: Pick<Runtime, 'monotonicMs' | 'wallMs'>;
  #reasons: readonly Warning[] = [];
  #nextCheckMs = -Infinity;

  constructor(runtime: Pick<Runtime, 'monotonicMs' | 'wallMs'>) {
    this.#runtime = runtime;
  }

  /** @param machine the state of `default`; null if it is out of service */
  reasons(machine: Pick<StateMachine, 'expiringKeys'> | null): readonly Warning[] {
    if (machine === null) return [];
    const nowMs = this.#runtime.monotonicMs();
    if (nowMs < this.#nextCheckMs) return this.#reasons;
    this.#reasons = reasonsOf(machine, this.#runtime.wallMs());
    this.#nextCheckMs = nowMs + (this.#reasons.length === 0 ? CACHE_MS.calm : CACHE_MS.warning);
    return this.#reasons;
  }
}

function reasonsOf(machine: Pick<StateMachine, 'expiringKeys'>, wallMs: WallMs): readonly Warning[] {
  try {
    const found = machine.expiringKeys(wallMs);
    if (found === null) return [];
    const subject =
      found.count === 1 ? 'An API key that is in use expires' : `${found.count} API keys that are in use expire soon, the first`;
    const help = sentence`Find it with "${cliCommand('keys list')}". Give its clients a new key, and revoke the old one.`;
    return [{ code: 'api-key-expiring', text: `${subject} on ${new Date(found.firstMs).toISOString()}.`, ...helpFields(help) }];
  } catch {
    // The status has to work on a damaged state, which other reads report.
    return [];
  }
}
