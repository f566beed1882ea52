/** Runs the work of a job for each group, so that a group that does not respond delays no other. */
import type { Timers } from '../engine/timers.ts';

/** Longest time that a round waits for a group. Its work then goes on in the background. */
const WAIT_MS = 250;

export class GroupRounds {
  readonly #timers: Timers;
  readonly #busyGroups = new Set<string>();
  #failure: { readonly error: unknown } | null = null;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /**
   * Starts `work` in all groups at once, except those where that of an earlier round still runs.
   *
   * @param work returns whether nothing is left to do in the group
   * @returns whether that holds for all groups
   * @throws the error of a group's work, also if that was begun in an earlier round
   */
  async run(groups: readonly string[], work: (group: string) => Promise<boolean>): Promise<boolean> {
    let doneCount = 0;
    const runIn = async (group: string): Promise<void> => {
      this.#busyGroups.add(group);
      try {
        if (await work(group)) doneCount += 1;
      } catch (error) {
        this.#failure ??= { error };
      }
      this.#busyGroups.delete(group);
    };
    const runs = groups.filter((group) => !this.#busyGroups.has(group)).map(runIn);
    await new Promise<void>((resolve) => {
      const cancel = this.#timers.after(WAIT_MS, resolve);
      void Promise.all(runs).then(cancel).then(resolve);
    });
    const failure = this.#failure;
    this.#failure = null;
    if (failure !== null) throw failure.error;
    return doneCount === groups.length;
  }
}
