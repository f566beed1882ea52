/** Observes every active rollout once a second, and proposes what `decide` returns. */
import { hasLevel } from '../../services/routing/has-level.ts';
import { CHANGES_LEVEL, REVIEW_LEVEL } from '../../../lib/contract/command-levels.ts';
import { ChangeDetector } from '../../jobs/change-detector.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import type { ProblemCode } from '../../../lib/contract/problems.ts';
import { REPORT_MS, isActive } from '../../../lib/contract/rollouts.ts';
import { historyOf } from '../../consistency/token-check.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { driverCall, publishBody, stepBody, submit } from '../change-requests/submit.ts';
import { linkedNamespaces } from '../change-requests/linked-rollouts.ts';
import { ServiceError } from '../../services/errors.ts';
import { systemCall } from '../../services/routing/group-client.ts';
import { decide } from './decide.ts';
import { type Decision, type Observation, stopDecision } from './observation.ts';
import { type HealthState, healthMonitor } from './health.ts';
import { MetricMonitor } from './metrics/monitor.ts';
import { findOverloaded } from './overload.ts';
import type { KnownRollout } from './selections.ts';
import type { RolloutServices } from './runtime.ts';

const OBSERVE_MS = 1_000;

/** Errors of a stage or a publication that pause the rollout, because a user has to act. */
const BLOCKING_CODES: ReadonlySet<ProblemCode> = new Set([
  'not-approved',
  'not-restricted',
  'required-key',
  'schema-mismatch',
  'schema-too-slow',
  'rollout-required',
  'namespace-not-found',
]);

interface DrivenRollout {
  dueMs: number;
  health: { readonly id: string; readonly poll: () => HealthState; readonly metrics: MetricMonitor } | null;
}

export class RolloutJob {
  readonly #services: RolloutServices;
  readonly #stopSignal: AbortSignal;
  readonly #onFailure: (error: unknown) => void;
  readonly #groupClient: GroupClient;
  readonly #changeDetector: ChangeDetector;
  readonly #rollouts = new Map<string, DrivenRollout>();
  /** By namespace, the proposals of first stages that are under way. */
  readonly #firstStages = new Map<string, Promise<void>>();

  constructor(services: RolloutServices, stopSignal: AbortSignal, onFailure: (error: unknown) => void) {
    this.#services = services;
    this.#stopSignal = stopSignal;
    this.#onFailure = onFailure;
    this.#groupClient = services.groupClient(stopSignal);
    this.#changeDetector = new ChangeDetector(services, 'commonIndex');
  }

  leads(): boolean {
    return this.#groupClient.leads();
  }

  /** @returns whether any rollout is active */
  async step(): Promise<boolean> {
    const { engine, map, instances, sources } = this.#services;
    if (!this.leads() || engine.view(CLUSTER_GROUP).level < REVIEW_LEVEL) {
      for (const memory of [this.#changeDetector, this.#rollouts, instances.timers]) memory.clear();
      return false;
    }
    map.refresh();
    await Promise.all(map.groups.map(async (group) => this.#findRollouts(group)));
    // A rollout whose group has no quorum must not delay the others.
    for (const [namespace, driven] of this.#rollouts) if (driven.dueMs <= sources.monotonicMs()) void this.#drive(namespace, driven);
    return this.#rollouts.size > 0;
  }

  async #findRollouts(group: string): Promise<void> {
    const version = this.#changeDetector.versionOf(group);
    if (!this.#changeDetector.hasChanged(group, version)) return;
    const read = await this.#groupClient.read(group, { type: 'activeRollouts' }, 0);
    if (read === null) return;
    this.#changeDetector.markHandled(group, version);
    for (const { namespace } of read.data)
      if (!this.#rollouts.has(namespace)) this.#rollouts.set(namespace, { dueMs: -Infinity, health: null });
  }

  async #drive(namespace: string, driven: DrivenRollout): Promise<void> {
    let dueMs = this.#services.sources.monotonicMs() + OBSERVE_MS;
    driven.dueMs = Infinity;
    try {
      if (await this.#observe(namespace, driven)) dueMs = -Infinity;
    } catch (error) {
      // A decision that was outdated or got lost is made again from the next observation.
      if (!(error instanceof ServiceError) && !this.#stopSignal.aborted) this.#onFailure(error);
    }
    driven.dueMs = dueMs;
  }

  /** @returns whether a decision was committed */
  async #observe(namespace: string, driven: DrivenRollout): Promise<boolean> {
    const { engine, selections, instances, settings, sources } = this.#services;
    const selection = await selections.latest(namespace);
    const rollout = selection?.rollout ?? null;
    if (rollout === null || !isActive(rollout.head.state)) {
      instances.timers.delete(namespace);
      driven.health = null;
      // The next rollout may have started since the read, so the groups are searched again.
      if (selection !== null && this.#rollouts.delete(namespace)) this.#changeDetector.clear();
      return false;
    }
    const { head } = rollout;
    if (driven.health?.id !== head.id)
      driven.health = {
        id: head.id,
        poll: healthMonitor(this.#services, head.plan.healthUrl, this.#stopSignal),
        metrics: new MetricMonitor(settings.prometheus, head.plan.metrics),
      };
    const requestedMs = sources.monotonicMs();
    const before = instances.timers.get(namespace);
    const excused = before?.id === head.id ? [...before.excused] : undefined;
    const [census, overloaded] = await Promise.all([
      instances.census(systemCall(this.#stopSignal), { namespace, id: head.id, excused }),
      findOverloaded(engine),
    ]);
    // If this process was suspended during the census, its reports are too old to base a decision on.
    if (sources.monotonicMs() - requestedMs > REPORT_MS) return false;
    const observation: Observation = {
      ...census,
      ...rollout,
      overloaded,
      ...driven.health.poll(),
      metrics: driven.health.metrics.states,
      elsewhere: () => new Set([...instances.timers].flatMap(([other, { active }]) => (other === namespace ? [] : [...active.keys()]))),
      history: historyOf(engine, CLUSTER_GROUP),
      nowMs: sources.monotonicMs(),
      wallMs: sources.wallMs(),
    };
    const [timers, decision] = decide(instances.timers.get(namespace) ?? null, observation);
    void driven.health.metrics.poll(timers, observation);
    instances.timers.set(namespace, timers);
    if (decision === null) return false;
    const metricWarning = hasLevel(this.#services, namespace, CHANGES_LEVEL) ? driven.health.metrics.warning : undefined;
    try {
      await this.#proposeInTurn(namespace, rollout, decision.kind === 'publish' ? { ...decision, metricWarning } : decision);
    } catch (error) {
      if (!(error instanceof ServiceError) || !BLOCKING_CODES.has(error.code)) throw error;
      await this.#propose(namespace, rollout, stopDecision(head, 'pause', 'not-allowed', error.message));
    }
    return true;
  }

  /** Rollouts are driven in parallel, but the check of a first stage has to see whether a linked rollout has just selected instances. */
  async #proposeInTurn(namespace: string, rollout: KnownRollout, decision: Decision): Promise<void> {
    if (decision.kind !== 'rollout-stage' || rollout.head.selected > 0) return this.#propose(namespace, rollout, decision);
    const linked = linkedNamespaces(this.#services, namespace).map(async (one) => this.#firstStages.get(one));
    const proposal = Promise.allSettled(linked).then(async () => this.#propose(namespace, rollout, decision));
    this.#firstStages.set(namespace, proposal);
    return proposal.finally(() => this.#firstStages.delete(namespace));
  }

  async #propose(namespace: string, { number, iteration, head }: KnownRollout, decision: Decision): Promise<void> {
    const name = { namespace, number };
    const rollout = { id: head.id, sequence: head.sequence };
    const body =
      decision.kind === 'publish'
        ? { ...publishBody(this.#services, name, iteration, null), rollout, silent: decision.silent, metricWarning: decision.metricWarning }
        : stepBody(name, iteration, decision);
    await submit(this.#services, driverCall(this.#stopSignal, decision.kind === 'publish' ? head.by : null, namespace), body, 'open');
  }
}
