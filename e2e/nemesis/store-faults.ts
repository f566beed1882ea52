/** Stops, pauses, or fails over the store that keeps the log. Only one of these faults is active at a time. */
import type { StandbyStore } from '../../server/external-log/testing/standby-store.ts';
import type { StoreFault } from './profile.ts';

export interface StoreFaultsOptions {
  readonly store: StandbyStore;
  readonly note: (kind: StoreFault, what: string) => void;
  /** Resolves after some time, or as soon as the cluster is healed. */
  readonly wait: (ms: number) => Promise<void>;
}

export class StoreFaults {
  readonly #options: StoreFaultsOptions;
  #isBusy = false;

  constructor(options: StoreFaultsOptions) {
    this.#options = options;
  }

  async inject(kind: StoreFault, durationMs: number): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      await this.#inject(kind, durationMs);
    } finally {
      this.#isBusy = false;
    }
  }

  async #inject(kind: StoreFault, durationMs: number): Promise<void> {
    const { store, note, wait } = this.#options;
    switch (kind) {
      case 'fail-over':
        note(kind, 'the server that takes the writes is killed');
        await store.failOver(() => wait(durationMs / 2));
        note(kind, 'another one may take them');
        await wait(durationMs / 2);
        await store.restore();
        return;
      case 'crash-store':
        note(kind, `for ${Math.round(durationMs)} ms`);
        await store.crash();
        await wait(durationMs);
        await store.boot();
        return;
      case 'pause-store':
        note(kind, `for ${Math.round(2 * durationMs)} ms`);
        await store.pause();
        await wait(2 * durationMs);
        store.resume();
    }
  }
}
