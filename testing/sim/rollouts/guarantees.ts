/** Checks the guarantees about programs whenever one of them, or the replicated state, changes. The guide lists the same conditions. */
import { unavailableLimit } from '../../../lib/contract/instances.ts';
import { HEALTH_FAILURES_MAX, REPORT_MS, type RolloutCause, SILENT_MS, planMs } from '../../../lib/contract/rollouts.ts';
import type { Cluster } from './cluster.ts';
import type { Deployment } from './deployment.ts';
import type { History, Rollout } from './history.ts';
import type { AcceptedReport } from './instance.ts';
import type { Network } from './network.ts';
import { type Pod, type Program, type Values, reactionMs } from './program.ts';
import { type Harm, SOURCE, type Scenario, type Service, describe } from './scenario.ts';
import { kernel } from './system/kernel.ts';

export interface Fleet {
  readonly scenario: Scenario;
  readonly cluster: Cluster;
  readonly network: Network;
  readonly history: History;
  readonly deployments: readonly Deployment[];
}

/** Time that a report needs to reach the coordinator, and a permit to reach its instance. */
const TRANSIT_MS = 1000;
/** Time that the checks need to call a program failing: the last one that passes, and three that do not. */
const VERDICT_MS = (HEALTH_FAILURES_MAX + 1) * REPORT_MS + TRANSIT_MS;
/** Time until the next check, and its timeout. */
const HANG_MS = 2 * REPORT_MS;
/** Loss that can make 30 s of silence, with the pause before a report and the 10 s for which a client awaits a lost one. */
const LOSS_MS = SILENT_MS - REPORT_MS - 10_000;
/** Time for which a new leader has to wait for the holders of permits. */
const RENEWAL_MS = 10_000;
/** Longest time for which an instance waits for a cluster that it cannot reach. */
const PATIENCE_MS = 120_000;

const lagMs = (service: Service): number => reactionMs(service) + TRANSIT_MS;
const namesOf = (programs: readonly Program[]): string => programs.map(({ pod }) => pod.name).join(', ');

/** What is remembered about one program. */
interface ProgramRecord {
  /** The values that it has had, and when each was replaced. */
  readonly ran: { readonly values: Values; readonly untilMs: number }[];
  /** What it ran before its present candidates, and what it got with the first of them. */
  before: { readonly values: Values; readonly next: Values; readonly atMs: number } | null;
  /** When it last got a permit that it had waited for. */
  grantedMs: number;
  /** When it sent the latest request about a permit that got a response. */
  lastSeenMs: number;
}

export class Guarantees {
  /** When an operator last made instances switch without permits. */
  forcedMs = -Infinity;
  readonly #fleet: Fleet;
  readonly #harms = new Map<string, Harm>();
  readonly #records = new WeakMap<Program, ProgramRecord>();
  /** The serving programs that each bad candidate has reached. */
  readonly #reached = new Map<string, Set<Program>>();
  /** Candidates that failed too late for their first stage. */
  readonly #late = new Set<string>();
  /** The values with which serving programs have reported good health. */
  readonly #worked: { readonly program: Program; readonly values: Values; readonly atMs: number }[] = [];

  constructor(fleet: Fleet, { steps }: Scenario) {
    this.#fleet = fleet;
    for (const { action } of steps) if ('harm' in action && action.harm !== null) this.addHarm(action.value, action.harm);
  }

  addHarm(value: string, harm: Harm): void {
    this.#harms.set(value, harm);
  }

  harmOf({ service, number }: Pick<Pod, 'service' | 'number'>, values: Values): Harm | null {
    const harms = Object.entries(values).flatMap(([key, value]) => (key === service.ignores ? [] : (this.#harms.get(value) ?? [])));
    const own = harms.filter((harm) => harm.service === service.name && (harm.pod ?? number) === number);
    return own.toSorted((a, b) => a.afterMs - b.afterMs)[0] ?? null;
  }

  /** No serving instance is stopped while `maxUnavailable` others are down. */
  onInterrupt(program: Program): void {
    const { cluster, network, scenario } = this.#fleet;
    const { service, name } = program.pod;
    const { nowMs } = kernel();
    const decidedMs = nowMs - lagMs(service);
    if (network.hadOutage(decidedMs - PATIENCE_MS) || this.forcedMs > decidedMs - SILENT_MS) return;
    const deployment = this.#deploymentOf(service);
    const isKnown = ({ seenDownMs }: Program): boolean => seenDownMs + TRANSIT_MS <= decidedMs && !network.wasDisturbed(decidedMs);
    // A new leader learns of a permit only from its holder.
    const isUnseen = (other: Program): boolean =>
      nowMs >= cluster.electedMs + RENEWAL_MS &&
      this.#recordOf(other).lastSeenMs < cluster.electedMs &&
      (deployment.instanceOf(other.pod)?.cutUntilMs ?? 0) > cluster.electedMs;
    const others = deployment.programs.filter((other) => other !== program && !other.hasReportedExit && !isUnseen(other));
    const down = others.filter((other) => !other.isServing && (other.isInterrupted || isKnown(other)));
    if (down.length >= unavailableLimit(scenario.plan.maxUnavailable, deployment.podsSince(decidedMs - SILENT_MS).length))
      kernel().fail(`availability: ${name} is stopped while these are down: ${namesOf(down)}`);
  }

  onPermit(program: Program, status: string, state: string, sentMs: number): void {
    const record = this.#recordOf(program);
    record.lastSeenMs = sentMs;
    if (state === 'granted' && status !== 'switching') record.grantedMs = kernel().nowMs;
  }

  onWorked(program: Program, values: Values): void {
    this.#worked.push({ program, values, atMs: kernel().nowMs });
  }

  /** A bake counts only the time in which the program has the candidate. */
  onAccepted({ pod, values, takenMs }: Program, report: AcceptedReport): void {
    const rollout = this.#fleet.history.active.find(({ namespace, head }) => namespace === report.namespace && head.id === report.rollout);
    if (rollout === undefined || values?.[rollout.key] === rollout.value || takenMs === kernel().nowMs) return;
    kernel().fail(`bake: ${pod.name} reports that ${rollout.value} works, and has ${describe(values ?? {})}`);
  }

  onValues(program: Program, values: Values): void {
    this.#recordOf(program).ran.push({ values: program.values ?? {}, untilMs: kernel().nowMs });
    this.#checkReturn(program, values);
    for (const [key, value] of this.#candidatesIn(program, values)) this.#checkShare(program, key, value);
  }

  /** A good value is never blamed, a bad one never published, and a pause has a true cause. */
  onRollout(rollout: Rollout): void {
    const { value, head, selectedMs } = rollout;
    const { code, text = '' } = head.cause ?? {};
    const tested = this.#tested(value);
    if (head.state === 'published' && tested.length > 0) kernel().fail(`containment: ${value} is published, and broke ${namesOf(tested)}`);
    if (head.state === 'published') this.#checkTested(rollout);
    const pods = this.#podsIn(text);
    if (head.state === 'paused' && !this.#isTrueCause(code, pods)) kernel().fail(`cause: ${value} is paused, and this is not so: ${text}`);
    if (head.state !== 'rolled-back' || (code !== 'rejected' && code !== 'silent' && code !== 'timeout')) return;
    if (code === 'silent' && this.#fleet.network.hadOutage(kernel().nowMs - SILENT_MS, LOSS_MS)) return;
    if (code === 'timeout' && pods.some((pod) => this.#wasDelayed(pod, selectedMs.get(pod.name) ?? 0))) return;
    // The successor of a silent process has the same name, and may have been selected meanwhile.
    const sinceMs = /sent no report|stopped reporting/.test(text) ? rollout.firstSelectedMs : selectedMs;
    if (!pods.some((pod) => this.#isSuspect(pod, sinceMs.get(pod.name) ?? 0) || this.harmOf(pod, { [rollout.key]: value }) !== null))
      kernel().fail(`blame: ${value} does no harm there, and is rolled back: ${text}`);
  }

  /** The scenarios' timeout has no room for two further restarts, or for lost requests. A permit has to follow a loss within 30 s. */
  #wasDelayed(pod: Pod, selectedMs: number): boolean {
    const program = this.#deploymentOf(pod.service).instanceOf(pod)?.program;
    if (program === undefined) return false;
    const { grantedMs, ran } = this.#recordOf(program);
    if (ran.filter((one) => one.untilMs > selectedMs).length > 2) return true;
    const untilMs = grantedMs > selectedMs ? grantedMs : kernel().nowMs;
    return untilMs - selectedMs > REPORT_MS && this.#fleet.network.hadLoss(Math.max(selectedMs, untilMs - SILENT_MS));
  }

  #hasRunBadWrite(program: Program): boolean {
    const isBadWrite = ([key, value]: [string, string]): boolean =>
      this.#harms.has(value) && this.#candidatesIn(program, { [key]: value }).length === 0;
    return this.#recordOf(program).ran.some(({ values }) => Object.entries(values).some(isBadWrite));
  }

  /** An instance that has failed with a write tries each later write as its fix, until it is known to serve again. */
  #triesFix(program: Program): boolean {
    const isWritten = this.#fleet.history.changedMs(program.pod.service.namespace) > program.takenMs;
    return isWritten && (program.isHarmed || !program.wasServing) && this.#hasRunBadWrite(program);
  }

  /** Every service with a serving instance has tested a published value. */
  #checkTested({ namespace, key, value, selectedMs }: Rollout): void {
    const { deployments, network } = this.#fleet;
    const sinceMs = kernel().nowMs - REPORT_MS;
    for (const { service, programs, allPods } of deployments) {
      const isReached = (namespace === SOURCE || namespace === service.namespace) && key !== service.ignores;
      if (!isReached || network.wasDisturbed(sinceMs) || allPods.some(({ name }) => selectedMs.has(name))) continue;
      if (programs.some(({ isServing, passingMs }) => isServing && passingMs < sinceMs))
        kernel().fail(`containment: ${value} is published, and ${service.name} has not tested it`);
    }
  }

  /** Whether the cause of a pause holds for the pods that it names. */
  #isTrueCause(cause: RolloutCause | undefined, pods: readonly Pod[]): boolean {
    const { network } = this.#fleet;
    const sinceMs = kernel().nowMs - SILENT_MS - REPORT_MS;
    if (cause === 'left') return pods.length > 0 && pods.every(({ leftMs, troubleMs }) => Math.max(leftMs, troubleMs) > -Infinity);
    if (cause === 'not-allowed' || cause === 'unaffected') return false;
    if (cause === 'unhealthy')
      return network.hadOutage(sinceMs) || pods.some((pod) => this.#deploymentOf(pod.service).wasDown(pod, sinceMs));
    return true;
  }

  /** Whether Confman cannot tell what has happened to a pod from the effect of the values that it got at `sinceMs`. */
  #isSuspect({ troubleMs, leftMs }: Pod, sinceMs: number): boolean {
    const { network } = this.#fleet;
    const hasLeftUnseen = leftMs >= sinceMs - VERDICT_MS && network.wasDisturbed(leftMs, leftMs + REPORT_MS);
    return troubleMs >= sinceMs - VERDICT_MS || hasLeftUnseen || network.hadOutage(sinceMs);
  }

  /** A rejection returns an instance to what it ran before, apart from the writes that have reached it since. */
  #checkReturn(program: Program, values: Values): void {
    const { history } = this.#fleet;
    const { name, service } = program.pod;
    const record = this.#recordOf(program);
    const { before } = record;
    const running = program.values ?? {};
    if (this.#candidatesIn(program, values).length > 0) {
      // An instance that falls ill takes the published values without waiting.
      if (program.pod.isIll) return;
      const hasWorked =
        program.isServing && this.#worked.some((one) => one.program.pod.service === service && describe(one.values) === describe(running));
      // A write that has passed its check beneath one candidate is what the program ran before the next.
      if (before === null || this.#candidatesIn(program, running).length === 0 || (hasWorked && this.#harmsAll(service, running)))
        record.before = { values: running, next: values, atMs: kernel().nowMs - lagMs(service) };
      return;
    }
    record.before = null;
    if (this.#triesFix(program)) return;
    if (before === null || !program.isHarmed || this.#candidatesIn(program, running).length === 0) return;
    // An instance that has waited for its permit follows a rollback, and has not rejected anything.
    if (record.grantedMs > program.takenMs || this.harmOf(program.pod, before.values) !== null) return;
    const isSkipped = ([key, value]: [string, string]): boolean =>
      value !== before.values[key] &&
      before.next[key] !== before.values[key] &&
      history.publishedMs(service.namespace, key, value) < before.atMs;
    if (this.harmOf(program.pod, Object.fromEntries(Object.entries(values).filter(isSkipped))) !== null)
      kernel().fail(`return: ${name} ran ${describe(before.values)} before its candidate, and returns to ${describe(values)}`);
  }

  /** A value that fails in the first stage reaches at most that stage's share. */
  #checkShare(program: Program, key: string, value: string): void {
    const { scenario, history } = this.#fleet;
    const { service } = program.pod;
    if (!program.wasServing || program.isHarmed || program.values?.[key] === value || !this.#harmsAll(service, { [key]: value })) return;
    this.#reached.set(value, (this.#reached.get(value) ?? new Set()).add(program));
    const rollout = [...history.rollouts.values()].find((one) => one.value === value);
    const size = this.#deploymentOf(service).podsSince(Math.min(...(rollout?.selectedMs.values() ?? [])) - SILENT_MS).length;
    const tested = this.#tested(value);
    const endMs = rollout?.firstStageEndMs ?? Infinity;
    const hasBaked = ({ name }: Pod): boolean => endMs - (rollout?.selectedMs.get(name) ?? Infinity) >= planMs(scenario.plan.bake);
    if (tested.some(({ hungMs, pod }) => hungMs <= endMs && hungMs > endMs - HANG_MS && hasBaked(pod))) this.#late.add(value);
    if (this.#late.has(value)) return;
    // Each consumer has its own canaries, which follow the one instance that bakes a shared value first.
    const [first = ''] = rollout?.firstSelectedMs.keys() ?? [];
    if (service.hosts === 'inheriting' && !first.startsWith(service.name)) return;
    if (tested.length > Math.ceil(((scenario.plan.stages[0] ?? 0) * size) / 100))
      kernel().fail(`containment: ${value} has reached ${namesOf(tested)} of ${size} instances`);
  }

  /** The programs that a bad candidate has reached, without those that were shut down before a check could fail. */
  #tested(value: string): readonly Program[] {
    return [...(this.#reached.get(value) ?? [])].filter((program) => !program.isLeaving || program.failedChecksWith.has(value));
  }

  #candidatesIn({ pod }: Program, values: Values): readonly [string, string][] {
    return Object.entries(values).filter(([key, value]) => this.#fleet.history.publishedMs(pod.service.namespace, key, value) === Infinity);
  }

  #harmsAll(service: Service, values: Values): boolean {
    return this.harmOf({ service, number: 0 }, values) !== null;
  }

  #podsIn(text: string): readonly Pod[] {
    const words = text.split(/[^\w-]/);
    return this.#fleet.deployments.flatMap(({ allPods }) => allPods).filter(({ name }) => words.includes(name));
  }

  #deploymentOf(service: Service): Deployment {
    return this.#fleet.deployments.find((one) => one.service === service) as Deployment;
  }

  #recordOf(program: Program): ProgramRecord {
    const record = this.#records.get(program) ?? { ran: [], before: null, grantedMs: -Infinity, lastSeenMs: 0 };
    this.#records.set(program, record);
    return record;
  }
}
