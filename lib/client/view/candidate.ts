/** The part of a view in rollouts: it lays a candidate over the published entries, which stay untouched beneath it. */
import { REPORT_TIMEOUT_MS, type TrialDependencies, type TrialReport, Trial } from './trial.ts';
import type { Failure } from '../../contract/instances.ts';
import type { FinalStatus, RejectionReason } from '../../contract/rollouts.ts';
import type { CandidateChange, RolloutEvent } from '../../contract/schemas/rollouts.ts';
import type { FullEntry } from '../resources/config.ts';
import type { EntryChange, Snapshot } from './state.ts';

interface CandidateDependencies extends TrialDependencies {
  readonly onReject: (reason: RejectionReason) => void;
  /** Called when a candidate has come or gone without a change of the published entries. */
  readonly onChange: (changes: readonly EntryChange[]) => void;
}

interface ActiveCandidate {
  readonly trial: Trial;
  readonly changes: readonly CandidateChange[];
  readonly entries: ReadonlyMap<string, FullEntry | undefined>;
  snapshot: Snapshot | null;
}

/** Time that final reports get at shutdown. A lost one rolls a good candidate back, so this outlasts two attempts at a frozen node. */
const leaveMs = 2 * REPORT_TIMEOUT_MS + 1000;
/** Number of past rollouts that are remembered, in case a lagging node offers one again. */
const pastIdsMax = 16;

export class Candidate {
  readonly #dependencies: CandidateDependencies;
  readonly #pendingReports = new Map<AbortController, Promise<unknown>>();
  #current: ActiveCandidate | null = null;
  #pastIds: readonly string[] = [];
  #isLeaving = false;

  constructor(dependencies: CandidateDependencies) {
    this.#dependencies = dependencies;
  }

  /** The rollout whose candidate the view has; null if it has none. */
  get id(): string | null {
    return this.#current?.trial.id ?? null;
  }

  /** The keys that the candidate changes. */
  get keys(): readonly string[] {
    return [...(this.#current?.entries.keys() ?? [])];
  }

  entry(key: string): FullEntry | undefined {
    return (this.#current?.entries.has(key) === true ? this.#current : this.#dependencies.state).entries.get(key);
  }

  /** Returns the same object until the entries change. */
  snapshot(): Snapshot {
    const published = this.#dependencies.state.snapshot();
    const current = this.#current;
    if (current === null) return published;
    if (current.snapshot?.rollout?.published === published) return current.snapshot;
    const entries = new Map(published.entries);
    for (const [key, entry] of current.entries) {
      if (entry === undefined) entries.delete(key);
      else entries.set(key, entry);
    }
    return (current.snapshot = { ...published, entries, deleted: false, rollout: { id: current.trial.id, published } });
  }

  receive(event: RolloutEvent): void {
    if (event.id === this.#current?.trial.id || (event.id !== null && this.#pastIds.includes(event.id))) return;
    const { state, onChange } = this.#dependencies;
    if (this.#current !== null) onChange(this.#drop());
    if (event.id === null || !this.#matchesBase(event.changes)) return;
    const { id, changes } = event;
    this.#pastIds = [id, ...this.#pastIds].slice(0, pastIdsMax);
    const trial = new Trial(id, this.#dependencies);
    const differences = changes.map((change) => ({
      key: change.key,
      entry: this.#entryOf(change),
      previous: state.entries.get(change.key) ?? null,
    }));
    if (this.#isLeaving || differences.every(({ entry, previous }) => entry?.value === previous?.value && entry?.type === previous?.type)) {
      this.#finish(trial, { status: this.#isLeaving ? 'left' : 'unaffected' });
      return;
    }
    this.#current = { trial, changes, entries: new Map(differences.map(({ key, entry }) => [key, entry ?? undefined])), snapshot: null };
    void trial.start();
    onChange(differences);
  }

  /** Drops the candidate if published changes have altered its base. @returns the changes as a reader of the view sees them */
  rebase(changes: readonly EntryChange[]): readonly EntryChange[] {
    if (this.#current === null) return changes;
    const { entries } = this.#current;
    const others = changes.filter(({ key }) => !entries.has(key));
    return others.length === changes.length && !this.#dependencies.state.head.deleted ? changes : [...others, ...this.#drop()];
  }

  /** The trial of a rollout's candidate, unless it has ended. */
  trial(id: string): Trial | undefined {
    return id === this.id ? this.#current?.trial : undefined;
  }

  decline(id: string, why: RejectionReason | 'unaffected' | 'left', failure?: Failure): void {
    const trial = this.#current?.trial;
    if (trial?.id !== id) return;
    // The cluster would blame the candidate for the failure in the last live report.
    if (why === 'left' && failure === undefined) trial.setFailing(null);
    const changes = this.#drop();
    if (why === 'unaffected' || why === 'left') this.#finish(trial, { status: why, failure: why === 'left' ? failure : undefined });
    else {
      this.#finish(trial, { status: 'rejected', reason: why, failure });
      this.#dependencies.onReject(why);
    }
    this.#dependencies.onChange(changes);
  }

  /**
   * Declines this candidate and all later ones. It is rejected if the program is failing with it. Resolves when the final reports are
   * delivered, or their time is up.
   */
  async leave(): Promise<void> {
    this.#isLeaving = true;
    const trial = this.#current?.trial;
    if (trial !== undefined) this.decline(trial.id, trial.failure === null ? 'left' : 'unhealthy', trial.failure ?? undefined);
    if (this.#pendingReports.size === 0) return;
    const cancel = this.#dependencies.exchange.environment.after(leaveMs, () => {
      for (const controller of this.#pendingReports.keys()) controller.abort();
    });
    await Promise.all(this.#pendingReports.values());
    cancel();
  }

  #finish(trial: Trial, report: TrialReport<FinalStatus>): void {
    const controller = new AbortController();
    this.#pendingReports.set(
      controller,
      trial.finish(report, controller.signal).finally(() => this.#pendingReports.delete(controller)),
    );
  }

  #matchesBase(changes: readonly CandidateChange[]): boolean {
    return changes.every(({ key, revision }) => (this.#dependencies.state.entries.get(key)?.revision ?? 0) === revision);
  }

  /** A candidate has no version, so its entry keeps the metadata of its base. */
  #entryOf({ key, type, value }: CandidateChange): FullEntry | null {
    if (type === null || value === null) return null;
    const { state, exchange } = this.#dependencies;
    const now = new Date(exchange.environment.now()).toISOString();
    const newEntry = {
      namespace: state.head.namespace,
      key,
      revision: 0,
      version: '0:0',
      createdAt: now,
      updatedAt: now,
      updatedBy: '',
      message: '',
    };
    return { ...(state.entries.get(key) ?? newEntry), type, value };
  }

  #drop(): readonly EntryChange[] {
    const dropped = [...(this.#current?.entries ?? [])];
    this.#current?.trial.stop();
    this.#current = null;
    return dropped.map(([key, previous = null]) => ({ key, entry: this.entry(key) ?? null, previous }));
  }
}
