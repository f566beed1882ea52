/** Prepares each new state of the namespaces for the program. Validation takes time, so superseded states are skipped. */
import { backoffMs } from '../../../../../lib/kernel/backoff.ts';
import { explain } from '../../../exit.ts';
import { hasCandidate, withoutCandidates, unusedCandidate } from '../subscription/candidates.ts';
import { type DesiredState, type Plan, failureOf } from './desired.ts';
import type { OpenSettings } from '../subscription/open-settings.ts';

export interface FollowerOptions {
  readonly source: OpenSettings;
  readonly plan: Plan;
  /** Whether to report that older values stand in for unusable ones. */
  readonly fallback: boolean;
  /** Gets the reason why published values are not used. */
  readonly onUnusable: (text: string) => void;
  readonly onNotice: (text: string) => void;
  readonly onDesired: (next: DesiredState, urgent: boolean) => void;
}

/** Pauses before a failed validation is retried. */
const retryMsMin = 5000;
const retryMsMax = 60_000;

export class Follower {
  readonly #options: FollowerOptions;
  #latestSettings: DesiredState['settings'];
  /** The latest published settings that a program can be given. */
  #published: DesiredState;
  #isUrgent = false;
  #preparing = Promise.resolve();
  #failures = 0;
  #retryTimer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(first: DesiredState, options: FollowerOptions) {
    this.#options = options;
    this.#latestSettings = options.source.first;
    this.#published = first;
    options.source.follow(first.keys, (settings, urgent) => this.#receive(settings, urgent));
  }

  /** The latest state, without the candidates of rollouts. */
  get published(): DesiredState['settings'] {
    return withoutCandidates(this.#latestSettings);
  }

  /** Prepares the latest state again, with the templates as they are now. */
  refresh(urgent: boolean): void {
    this.#receive([...this.#latestSettings], urgent);
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#retryTimer);
  }

  #receive(settings: DesiredState['settings'], urgent: boolean): void {
    clearTimeout(this.#retryTimer);
    [this.#latestSettings, this.#isUrgent] = [settings, this.#isUrgent || urgent];
    this.#preparing = this.#preparing.then(async () => (this.#isCurrent(settings) ? this.#prepare(settings) : undefined));
  }

  #isCurrent(settings: DesiredState['settings']): boolean {
    return settings === this.#latestSettings && !this.#isStopped;
  }

  async #prepare(settings: DesiredState['settings']): Promise<void> {
    const { source, plan, onNotice, onDesired } = this.#options;
    const unused = unusedCandidate(settings, plan.output);
    if (unused !== undefined) return source.decline([unused], 'unaffected');
    await this.#preparePublished(settings);
    let next = this.#published;
    if (hasCandidate(settings)) {
      try {
        const desired = await plan.prepare(settings);
        const ids = settings.flatMap(({ rollout }) => rollout?.id ?? []);
        next = { ...desired, candidate: { ids, published: next, needsStart: plan.needsStart(desired, next) } };
      } catch (error) {
        // A validation that the shutdown has interrupted says nothing about the candidate.
        if (this.#isStopped) return;
        onNotice(explain(error));
        return source.decline(settings, 'invalid', failureOf(error));
      }
      // The candidate may have been withdrawn meanwhile.
      if (settings !== this.#latestSettings) return;
    }
    if (this.#isStopped) return;
    onDesired(next, this.#isUrgent);
    this.#isUrgent &&= settings !== this.#latestSettings;
  }

  async #preparePublished(settings: DesiredState['settings']): Promise<void> {
    const { source, plan, fallback, onUnusable } = this.#options;
    try {
      this.#published = await plan.prepare(withoutCandidates(settings));
      this.#failures = 0;
    } catch (error) {
      if (this.#isStopped) return;
      const failure = failureOf(error);
      onUnusable(explain(error));
      // A candidate may be the fix.
      if (!hasCandidate(settings)) source.reportRejection(settings, failure);
      if (fallback) this.#published = { ...this.#published, replaces: failure };
      if (failure.source === 'validate' && settings === this.#latestSettings)
        this.#retryTimer = setTimeout(() => this.refresh(false), backoffMs(this.#failures++, retryMsMin, retryMsMax));
    }
  }
}
