/** Drives `decide` for a fleet in virtual time. */
import { type Plan, completePlan } from '../../../../lib/contract/rollouts.ts';
import { must } from '../../../../lib/kernel/assert.ts';
import type { InstanceRow, RolloutHead } from '../../../state/types.ts';
import { decide } from '../decide.ts';
import type { Condition, ConnectedInstance, Control, Decision, Observation, Report, Timers } from '../observation.ts';

export const connect = (name: string, caller = 'key'): ConnectedInstance => ({
  instance: name,
  name,
  caller,
  callerId: caller,
  service: caller,
});

/** Selected instances report `accepted` every second, unless `behaviour` says otherwise. */
export class Fleet {
  readonly instances = new Map<string, InstanceRow>();
  readonly reports = new Map<string, Report>();
  /** By instance or service. */
  readonly behaviour = new Map<string, Report['status'] | 'failing' | 'unaffected' | 'dead'>();
  readonly sizes: number[] = [];
  /** The instances of each selection. */
  readonly selections: string[][] = [];
  connected: ConnectedInstance[];
  head: RolloutHead;
  timers: Timers | null = null;
  /** Of the last pause or rollback. */
  text = '';
  nowMs = 0;

  constructor(size: number, plan: Partial<Plan> = {}) {
    this.connected = Array.from({ length: size }, (_, at) => connect(`i${at}`));
    const zeros = { sequence: 0, firstSequence: 0, stageSequence: 0, startedMs: 0, total: 0, selected: 0, leftInStage: 0 };
    this.head = {
      ...zeros,
      id: 'r',
      history: 'h',
      plan: completePlan(plan),
      state: 'running',
      by: { id: '', name: '' },
      stage: 1,
      quota: null,
      advanced: false,
      cause: null,
    };
  }

  /** Connects instances with a health check, named after their service: `a0`, `a1` and so on. */
  add(service: string, size: number, more: Partial<ConnectedInstance> = {}, from = 0): this {
    for (let at = from; at < from + size; at++) this.connected.push({ ...connect(`${service}${at}`), service, checked: true, ...more });
    return this;
  }

  /** Sets what the coordinator of permits knows about an instance; null for nothing. */
  setCondition(id: string, state: Condition['state'] | null, more: Partial<Condition> = {}): this {
    const facts = { process: id, name: id, service: '', namespace: '', kind: 'candidate', forMs: 0, ...more } as const;
    const condition = state === null ? undefined : { ...facts, state };
    this.connected = this.connected.map((one) => (one.instance === id ? { ...one, condition } : one));
    return this;
  }

  leave(id: string, failure?: InstanceRow['failure']): void {
    this.connected = this.connected.filter(({ instance }) => instance !== id);
    this.#finish(id, { status: 'left', failure });
  }

  /** Returns the first decision other than a selection, or null if there is none within `seconds`. A pause or resume takes effect. */
  run(seconds: number, more: Partial<Observation> = {}): string | null {
    for (let second = 0; second < seconds; second++) {
      const nowMs = (this.nowMs += 1000);
      for (const row of this.instances.values()) if (row.status === null) this.#report(row);
      const { head, instances, connected, reports } = this;
      const rest = { missing: [], overloaded: [], healthFailures: null, metrics: [], history: 'h', nowMs, wallMs: nowMs, ...more };
      const [timers, decision] = decide(this.timers, { head, instances, connected, reports, ...rest });
      this.timers = timers;
      if (decision?.kind === 'publish') return 'publish';
      if (decision?.kind === 'rollout-stage') this.#select(decision);
      else if (decision !== null) {
        this.text = decision.text;
        this.#control(decision);
        return `${decision.action} ${decision.cause}`;
      }
    }
    return null;
  }

  #control({ action, cause: code, text, automatic }: Control): void {
    const { sequence: last, resumeCount = 0 } = this.head;
    const sequence = last + 1;
    const resumed = { state: 'running', cause: null, quota: null, stageSequence: sequence, resumeCount: resumeCount + 1 } as const;
    if (action === 'pause') this.head = { ...this.head, sequence, state: 'paused', cause: { code, text, blamed: [], automatic } };
    if (action === 'resume') this.head = { ...this.head, sequence, ...resumed };
  }

  #report({ instance, service = '' }: InstanceRow): void {
    const status = this.behaviour.get(instance) ?? this.behaviour.get(service) ?? 'accepted';
    const atMs = this.nowMs;
    if (status === 'unaffected') this.#finish(instance, { status });
    else if (status === 'failing') this.reports.set(instance, { status: 'applying', atMs, failure: { source: 'http-probe', status: 500 } });
    else if (status !== 'dead') this.reports.set(instance, { status, atMs });
  }

  #finish(id: string, report: Partial<InstanceRow>): void {
    const sequence = this.head.sequence + 1;
    this.instances.set(id, { ...must(this.instances.get(id), `${id} is selected`), ...report, sequence });
    this.head = { ...this.head, sequence };
  }

  #select({ stage, quota, instances, repeats }: Extract<Decision, { kind: 'rollout-stage' }>): void {
    const { head } = this;
    const sequence = head.sequence + 1;
    for (const one of instances)
      this.instances.set(one.instance, { ...one, stage: one.stage ?? stage, sequence, status: null, reason: null });
    const begins = head.quota === null || stage !== head.stage || repeats === true;
    this.head = {
      ...head,
      sequence,
      selected: this.instances.size,
      ...(begins ? { stage, quota, stageSequence: sequence, advanced: false } : {}),
    };
    this.sizes[stage] = this.instances.size;
    this.selections.push(instances.map(({ instance }) => instance));
  }
}
