/** Looks people up in the replicated table. Results are cached until the table may have changed. */
import type { WallMs } from '../clock/clock.ts';
import type { Engine } from '../engine/types.ts';
import type { PersonRow } from '../state/identity/types.ts';
import type { Claims } from './access-rules.ts';

const GROUP = 'default';
const CACHED_MAX = 1_000;
/** Time without a sign-in after which a person's keys are suspended: somebody who has left the company cannot sign in any more. */
const SUSPEND_KEYS_AFTER_MS = 30 * 24 * 3_600_000;

export interface PersonRecord extends Omit<PersonRow, 'subject' | 'signedInIndex' | 'claims'> {
  readonly claims: Claims;
}

export class People {
  readonly #engine: Pick<Engine, 'read' | 'view'>;
  readonly #wallMs: () => WallMs;
  readonly #cache = new Map<string, PersonRecord | null>();
  #cacheIndex = -1;

  constructor(engine: Pick<Engine, 'read' | 'view'>, wallMs: () => WallMs) {
    this.#engine = engine;
    this.#wallMs = wallMs;
  }

  /** Person whose session began with the sign-in at this log index; null if the session is over. */
  inSession(id: string, signedInIndex: number): PersonRecord | null {
    const person = this.byId(id);
    return person !== null && signedInIndex >= person.sessionsSince ? person : null;
  }

  /** Person whose keys are not suspended; null if there is none. */
  recentlySignedIn(id: string): PersonRecord | null {
    const person = this.byId(id);
    return person !== null && this.#wallMs() - person.signedInMs < SUSPEND_KEYS_AFTER_MS ? person : null;
  }

  /** @throws ReplicaUnavailableError when this node has no readable state */
  byId(id: string): PersonRecord | null {
    const { commonIndex, condition } = this.#engine.view(GROUP);
    if (commonIndex !== this.#cacheIndex || condition !== 'ok' || this.#cache.size >= CACHED_MAX) {
      this.#cache.clear();
      this.#cacheIndex = commonIndex;
    }
    const cached = this.#cache.get(id);
    if (cached !== undefined) return cached;
    const { data, applied } = this.#engine.read(GROUP, { type: 'person', id });
    const person = data === null ? null : { ...data, claims: JSON.parse(data.claims) as Claims };
    if (applied.index >= this.#cacheIndex) this.#cache.set(id, person);
    return person;
  }
}
