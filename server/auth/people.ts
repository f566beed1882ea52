/** Looks people up in the replicated table. Results are cached until the table may have changed. */
import type { WallMs } from '../clock/clock.ts';
import type { Engine } from '../engine/types.ts';
import type { Claims } from './access-rules.ts';

const GROUP = 'default';
const KEPT_MAX = 1_000;
/** Time without a sign-in after which a person's keys are suspended: somebody who has left the company cannot sign in any more. */
const KEYS_REST_AFTER_MS = 30 * 24 * 3_600_000;

export interface PersonFound {
  readonly id: string;
  readonly name: string;
  readonly email: string | null;
  readonly issuer: string;
  readonly claims: Claims;
  readonly signedInMs: number;
  /** Log index. Sessions that began before it are over. */
  readonly sessionsSince: number;
}

export class People {
  readonly #engine: Pick<Engine, 'read' | 'view'>;
  readonly #wallMs: () => WallMs;
  readonly #kept = new Map<string, PersonFound | null>();
  #keptAt = -1;

  constructor(engine: Pick<Engine, 'read' | 'view'>, wallMs: () => WallMs) {
    this.#engine = engine;
    this.#wallMs = wallMs;
  }

  /** Person whose session began with the sign-in at this log index; null if the session is over. */
  inSession(id: string, signedInIndex: number): PersonFound | null {
    const found = this.byId(id);
    return found !== null && signedInIndex >= found.sessionsSince ? found : null;
  }

  /** Person whose keys are not suspended; null if there is none. */
  lately(id: string): PersonFound | null {
    const found = this.byId(id);
    return found !== null && this.#wallMs() - found.signedInMs < KEYS_REST_AFTER_MS ? found : null;
  }

  /** @throws ReplicaUnavailableError when this node has no readable state */
  byId(id: string): PersonFound | null {
    const { commonIndex, condition } = this.#engine.view(GROUP);
    if (commonIndex !== this.#keptAt || condition !== 'ok' || this.#kept.size >= KEPT_MAX) {
      this.#kept.clear();
      this.#keptAt = commonIndex;
    }
    const kept = this.#kept.get(id);
    if (kept !== undefined) return kept;
    const { data, applied } = this.#engine.read(GROUP, { type: 'person', id });
    const found = data === null ? null : { ...data, claims: JSON.parse(data.claims) as Claims };
    if (applied.index >= this.#keptAt) this.#kept.set(id, found);
    return found;
  }
}
