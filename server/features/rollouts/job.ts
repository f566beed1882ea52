/** Observes every active rollout once a second, and proposes what `decide` returns. */
import { ChangeDetector } from '../../jobs/change-detector.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import { GroupRounds } from '../../jobs/group-rounds.ts';
import type { ProblemCode } from '../../../lib/contract/problems.ts';
import { type NotTestedReason, REPORT_MS, isActive } from '../../../lib/contract/rollouts.ts';
import { truncateList } from '../../../lib/kernel/truncate.ts';
import { historyOf } from '../../consistency/token-check.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { driverCall, publishBody, stepBody, submit } from '../change-requests/submit.ts';
import { isRepair, linkedNamespaces } from '../change-requests/queue.ts';
import { ServiceError } from '../../services/errors.ts';
import { systemCall } from '../../services/routing/group-client.ts';
import type { PublishBody, RolloutHead } from '../../state/types.ts';
import { planInEffect, withoutOutages } from './undo-shortcuts.ts';
import { isNew } from './new-namespaces.ts';
import { type Outages, areAllDown, downServices } from './outages.ts';
import type { Census } from './instances.ts';
import { decide } from './decide.ts';
import { consumerMinimums, untestedConsumers } from './consumers.ts';
import type { Decision, Observation } from './observation.ts';
import { pauseDecision } from './resume.ts';
import { type HealthState, healthMonitor } from './health.ts';
import { MetricMonitor } from './metrics/monitor.ts';
import { findOverloaded } from './overload.ts';
import type { KnownRollout } from './selections.ts';
import type { RolloutServices } from './runtime.ts';

const OBSERVE_MS = 1_000;
const DOWN_NAMED_MAX = 10;

/** Errors of a stage or a publication that pause the rollout. */
const BLOCKING_CODES: ReadonlySet<ProblemCode> = new Set([
  'not-approved',
  'not-restricted',
  'required-key',
  'schema-mismatch',
  'schema-too-slow',
  'rollout-required',
  'namespace-not-found',
  'value-stopped',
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
  readonly #groupRounds: GroupRounds;
  readonly #rollouts = new Map<string, DrivenRollout>();
  /** By namespace, the proposals of first stages that are under way. */
  readonly #firstStages = new Map<string, Promise<void>>();

  constructor(services: RolloutServices, stopSignal: AbortSignal, onFailure: (error: unknown) => void) {
    this.#services = services;
    this.#stopSignal = stopSignal;
    this.#onFailure = onFailure;
    this.#groupClient = services.groupClient(stopSignal);
    this.#changeDetector = new ChangeDetector(services, 'commonIndex');
    this.#groupRounds = new GroupRounds(services.sources);
  }

  leads(): boolean {
    return this.#groupClient.leads();
  }

  /** @returns whether any rollout is active */
  async step(): Promise<boolean> {
    const { map, instances, sources } = this.#services;
    if (!this.leads()) {
      for (const memory of [this.#changeDetector, this.#rollouts, instances.timers]) memory.clear();
      return false;
    }
    map.refresh();
    await this.#groupRounds.run(map.groups, async (group) => this.#findRollouts(group));
    // A rollout whose group has no quorum must not delay the others.
    for (const [namespace, driven] of this.#rollouts) if (driven.dueMs <= sources.monotonicMs()) void this.#drive(namespace, driven);
    return this.#rollouts.size > 0;
  }

  /** @returns whether all active rollouts of the group are known */
  async #findRollouts(group: string): Promise<boolean> {
    const version = this.#changeDetector.versionOf(group);
    if (!this.#changeDetector.hasChanged(group, version)) return true;
    const read = await this.#groupClient.read(group, { type: 'activeRollouts' }, 0);
    if (read === null) return false;
    this.#changeDetector.markHandled(group, version);
    for (const { namespace } of read.data)
      if (!this.#rollouts.has(namespace)) this.#rollouts.set(namespace, { dueMs: -Infinity, health: null });
    return true;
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
    const { engine, selections, instances, settings, sources, rules } = this.#services;
    const selection = await selections.latest(namespace);
    const rollout = selection?.rollout ?? null;
    if (rollout === null || !isActive(rollout.head.state)) {
      instances.timers.delete(namespace);
      driven.health = null;
      // The next rollout may have started since the read, so the groups are searched again.
      if (selection !== null && this.#rollouts.delete(namespace)) this.#changeDetector.clear();
      return false;
    }
    const head = { ...rollout.head, plan: planInEffect(rollout.head) };
    if (driven.health?.id !== head.id)
      driven.health = {
        id: head.id,
        poll: healthMonitor(this.#services, head.plan.healthUrl, this.#stopSignal),
        metrics: new MetricMonitor(settings.prometheus, head.plan.metrics),
      };
    const requestedMs = sources.monotonicMs();
    const before = instances.timers.get(namespace);
    const excused = before?.id === head.id ? [...before.excused] : undefined;
    const repairs = isRepair(this.#services, { ...rollout, namespace });
    const [census, overloaded] = await Promise.all([
      instances.census(systemCall(this.#stopSignal), { namespace, id: head.id, excused, proofs: repairs }),
      findOverloaded(engine),
    ]);
    const keys = rollout.changes.map(({ key }) => key);
    const minimums = await consumerMinimums(this.#services, systemCall(this.#stopSignal), { namespace, keys }, census.connected);
    // If this process was suspended during the census, its reports are too old to base a decision on.
    if (sources.monotonicMs() - requestedMs > REPORT_MS) return false;
    const needsCoverage = rollout.isUndo !== true && rules.rollout(namespace, keys).requiredBy !== null;
    const whole: Observation = {
      ...census,
      ...rollout,
      head,
      overloaded,
      minimums,
      ...driven.health.poll(),
      metrics: driven.health.metrics.states,
      uncovered: needsCoverage ? driven.health.metrics.uncovered : [],
      elsewhere: () => new Set([...instances.timers].flatMap(([other, { active }]) => (other === namespace ? [] : [...active.keys()]))),
      history: historyOf(engine, CLUSTER_GROUP),
      nowMs: sources.monotonicMs(),
      wallMs: sources.wallMs(),
    };
    const outages = repairs ? this.#noteUndo(namespace, whole, census) : null;
    const observation = outages === null ? whole : withoutOutages(whole, outages);
    const [timers, decided] = decide(instances.timers.get(namespace) ?? null, observation);
    void driven.health.metrics.poll(timers, observation);
    instances.timers.set(namespace, timers);
    const isRollback = decided?.kind === 'rollout-control' && decided.action === 'rollback';
    const notTested = isRollback ? undefined : await this.#reasonToSkip(namespace, head, census, outages);
    const decision: Decision | null = notTested === undefined ? decided : { kind: 'publish', silent: [], notTested };
    if (decision === null) return false;
    const down = outages === null || notTested !== undefined ? [] : downServices(outages);
    const gaps = decision.kind === 'publish' && this.#gapsOf(namespace, census, down, driven.health.metrics.warning);
    await this.#commit(namespace, rollout, { ...decision, ...gaps }, observation);
    return true;
  }

  #noteUndo(namespace: string, observation: Observation, { worked }: Census): Outages {
    const { restarts, outages, instances } = this.#services;
    const isBaking = observation.nowMs < (instances.timers.get(namespace)?.bakeEndMs ?? -Infinity);
    restarts.job.coordinator?.noteUndo(namespace);
    return outages.observe({ ...observation, namespace, worked, isBaking }, observation.overloaded.length > 0);
  }

  /** What a publication has not been tested on. */
  #gapsOf(
    namespace: string,
    { connected }: Census,
    down: readonly string[],
    metricWarning: string | undefined,
  ): Pick<PublishBody, 'metricWarning' | 'untested' | 'downServices'> {
    return {
      metricWarning,
      untested: untestedConsumers(this.#services, namespace, connected),
      downServices: down.length === 0 ? undefined : truncateList(down, DOWN_NAMED_MAX),
    };
  }

  /** Pauses the rollout instead if approvals, schemas or policies refuse the decision. */
  async #commit(namespace: string, rollout: KnownRollout, decision: Decision, observation: Observation): Promise<void> {
    try {
      if (decision.kind === 'rollout-control' && decision.action === 'resume') await this.#checkStage(namespace, rollout);
      await this.#proposeInTurn(namespace, rollout, decision);
    } catch (error) {
      if (!(error instanceof ServiceError) || !BLOCKING_CODES.has(error.code) || rollout.head.state === 'paused') throw error;
      // A missing approval must not be cured by a weaker policy.
      await this.#propose(namespace, rollout, pauseDecision(observation, 'not-allowed', error.message, error.code === 'not-approved'));
    }
  }

  /** Why the rest of a rollout has nothing to protect. A user's pause still holds. */
  async #reasonToSkip(
    namespace: string,
    { state, cause }: RolloutHead,
    census: Census,
    outages: Outages | null,
  ): Promise<NotTestedReason | undefined> {
    if (cause?.code === 'manual') return undefined;
    if (outages !== null && areAllDown(outages)) return 'down';
    return state === 'paused' && (await isNew(this.#services, linearizable(systemCall(this.#stopSignal)), namespace, census))
      ? 'new-namespace'
      : undefined;
  }

  /** @throws ServiceError if approvals, schemas or policies would refuse the next stage */
  async #checkStage(namespace: string, { number, iteration, head }: KnownRollout): Promise<void> {
    const { id, sequence, stage, total } = head;
    const body = stepBody({ namespace, number }, iteration, { kind: 'rollout-stage', id, sequence, stage, quota: 0, total, instances: [] });
    const call = driverCall(this.#stopSignal, null, namespace);
    await this.#services.checkWrite(this.#services, call, { namespace, body, attempt: 1, right: 'open' });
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
    if (decision.kind !== 'publish') {
      await submit(this.#services, driverCall(this.#stopSignal, null, namespace), stepBody(name, iteration, decision), 'open');
      return;
    }
    const { kind: _, ...outcome } = decision;
    const body = { ...publishBody(this.#services, name, iteration, null), rollout: { id: head.id, sequence: head.sequence }, ...outcome };
    await submit(this.#services, driverCall(this.#stopSignal, head.by, namespace), body, 'open');
  }
}
