/** A model of what is stopped, and what that promises. It follows from what users did, and never reads the server's stops. */
import type { AuditEvent } from '../../lib/contract/schemas/audit.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { COMMIT_MS, OPERATOR, OVERRULER, PIPELINE, UNDOER, nameOf, requestOf } from './life-cycle-rules.ts';

const BLAMING: ReadonlySet<string> = new Set(['rejected', 'silent', 'timeout', 'unhealthy', 'metric']);

/** A key's value; null if it has none. */
export interface Value {
  readonly namespace: string;
  readonly key: string;
  readonly value: string | null;
}

interface Written extends Value {
  readonly change?: string | undefined;
  readonly timeMs?: number;
  /** Whether a user has written it, and not the pipeline. */
  readonly isByHand?: boolean;
}

/** Its `value` is the one that was stopped or written. The stop covers every value of the key. */
export interface Stop extends Written {
  readonly cause: 'rollback' | 'pause' | 'cancellation' | 'emergency' | 'write' | 'undo' | 'blame';
  readonly request?: ChangeRequest;
}

/** A `rollout lift`, whose audit event does not tell what it has selected. */
export interface Lift {
  readonly changeOrKey: string;
  readonly startedMs: number;
}

/** The state after one command. */
export interface Moment {
  readonly timeMs: number;
  readonly published: readonly Written[];
  readonly stops: readonly Stop[];
  readonly open: ReadonlySet<ChangeRequest>;
  /** The requests that roll out, or wait for approvals or their turn. */
  readonly underWay: ReadonlyMap<ChangeRequest, 'waiting' | 'running'>;
}

export const valuesOf = ({ namespace, changes }: ChangeRequest): Value[] => changes.map(({ key, value }) => ({ namespace, key, value }));
export const isSameKey = (a: Value, b: Value): boolean => a.namespace === b.namespace && a.key === b.key;
export const isSame = (a: Value, b: Value): boolean => isSameKey(a, b) && a.value === b.value;
export const contradicts = (a: Value, b: Value): boolean => isSameKey(a, b) && a.value !== b.value;
const keysAfter = (start: string, message: string): readonly string[] => message.split(start)[1]?.split(', ') ?? [];
export const textOf = ({ namespace, key, value }: Value): string => `${namespace} ${key}=${value}`;

export function entryOf({ published }: Pick<Moment, 'published'>, wanted: Value): Written {
  return published.find((one) => isSameKey(one, wanted)) ?? { ...wanted, value: null };
}

export const isPublished = (moment: Pick<Moment, 'published'>, value: Value): boolean => isSame(entryOf(moment, value), value);

/** The stops that keep a pipeline from changing a key to a value. */
export function stopsOf(moment: Pick<Moment, 'published' | 'stops'>, value: Value, isEmergency = false): Stop[] {
  return isPublished(moment, value) ? [] : moment.stops.filter((one) => isSameKey(one, value) && (isEmergency || one.cause !== 'blame'));
}

export class StopModel {
  readonly moments: Moment[] = [];
  readonly violations: string[] = [];
  /** The entries with which runs of the pipeline have agreed, and when. */
  readonly agreements: (Value & { readonly timeMs: number })[] = [];
  published: readonly Written[];
  stops: readonly Stop[] = [];
  readonly #open = new Set<ChangeRequest>();
  readonly #underWay = new Map<ChangeRequest, 'waiting' | 'running'>();
  /** Who has last asked for the publication of each request. */
  readonly #askedBy = new Map<ChangeRequest, string>();
  /** The entries that each request was to replace when it was opened. */
  readonly #replaced = new Map<ChangeRequest, readonly Written[]>();
  readonly #requests: ReadonlyMap<string, ChangeRequest>;

  /** @param events oldest first. Every write since `initial` has a request */
  constructor(initial: readonly Value[], events: readonly AuditEvent[], requests: readonly ChangeRequest[], lifts: readonly Lift[]) {
    this.published = initial;
    this.#requests = new Map(requests.map((one) => [nameOf(one), one]));
    this.#remember(0);
    for (const command of groupBy(events, ({ version }) => version).values()) {
      const timeMs = Date.parse(command[0]?.time ?? '');
      for (const event of command) {
        const request = this.#requests.get(requestOf(event));
        const lift = event.action === 'stop.lifted' ? lifts.findLast(({ startedMs }) => startedMs <= timeMs) : undefined;
        if (event.action === 'stop.lifted' && event.actor === PIPELINE) this.#agree(event);
        else if (event.action === 'stop.lifted' && event.actor === 'confman') this.#settle(event);
        else if (lift !== undefined)
          this.#end((one) => one.namespace === event.namespace && [one.key, one.change].includes(lift.changeOrKey));
        else if (event.action === 'stop.recorded') this.#record(event, request);
        else if (request !== undefined) this.#follow(event, request, command);
      }
      this.#checkQueue(command);
      this.#remember(timeMs);
    }
  }

  /** The states that a command may have seen. */
  between(fromMs: number, untilMs: number): readonly Moment[] {
    const first = this.moments.findLastIndex(({ timeMs }) => timeMs < fromMs);
    return this.moments.slice(first).filter(({ timeMs }) => timeMs <= untilMs);
  }

  #remember(timeMs: number): void {
    const { published, stops } = this;
    this.moments.push({ timeMs, published, stops, open: new Set(this.#open), underWay: new Map(this.#underWay) });
  }

  #end(matches: (stop: Stop) => boolean): void {
    this.stops = this.stops.filter((one) => !matches(one));
  }

  #agree({ namespace, message, time }: AuditEvent): void {
    const values = keysAfter('agree with ', message).map((key) => entryOf(this, { namespace: namespace ?? '', key, value: null }));
    this.agreements.push(...values.map((one) => ({ ...one, timeMs: Date.parse(time) })));
    this.#end((stop) => values.some((one) => isSameKey(one, stop)));
  }

  /** The leader ends a stop only if an open request of the pipeline proposes the published value. */
  #settle({ namespace, message }: AuditEvent): void {
    const proposed = [...this.#open].filter(({ author }) => author.name === PIPELINE).flatMap(valuesOf);
    for (const key of keysAfter('agree with ', message)) {
      const entry = entryOf(this, { namespace: namespace ?? '', key, value: null });
      if (!proposed.some((one) => isSame(one, entry))) this.violations.push(`no request had ${textOf(entry)}, whose stop has ended`);
      this.#end((stop) => isSameKey(stop, entry));
    }
  }

  /** An undo with nothing to publish. */
  #record({ namespace, message }: AuditEvent, request: ChangeRequest | undefined): void {
    const values = keysAfter('may not change ', message).map((key) => ({ namespace: namespace ?? '', key, value: null }));
    if (request === undefined)
      this.#replace(
        values.map((one) => ({ ...one, cause: 'undo' })),
        ['undo'],
      );
    else
      this.#stop(
        request,
        'undo',
        valuesOf(request).filter((value) => values.some((one) => isSameKey(one, value))),
      );
  }

  /** Only a canary stops an undo, and a key that is to be deleted needs an entry. */
  #stop(request: ChangeRequest, cause: Stop['cause'], values = valuesOf(request)): void {
    if (request.author.name === UNDOER && cause !== 'blame') return;
    const changed = values.filter((value) => value.value !== null || !isPublished(this, value));
    this.stops = [...this.stops, ...changed.map((value) => ({ ...value, cause, request, change: request.change }))];
  }

  /** Adds the stops of an undo or a write in place of earlier ones with some causes. */
  #replace(stops: readonly Stop[], causes: readonly Stop['cause'][] = ['undo', 'emergency', 'write']): void {
    const isReplaced = ({ cause, request }: Stop): boolean => causes.includes(cause) && (request === undefined || cause === 'emergency');
    this.#end((stop) => isReplaced(stop) && stops.some((one) => isSameKey(one, stop)));
    this.stops = [...this.stops, ...stops];
  }

  #overrule(request: ChangeRequest): void {
    this.#end((one) => one.request === request);
    this.#askedBy.set(request, OVERRULER);
  }

  #follow(event: AuditEvent, request: ChangeRequest, command: readonly AuditEvent[]): void {
    const { action, actor } = event;
    const isAsked = action === 'request.auto-publish-on' || (action === 'rollout.started' && !this.#underWay.has(request));
    if (isAsked || action === 'request.emergency') this.#askedBy.set(request, actor);
    if (actor === OVERRULER && (isAsked || action === 'rollout.resumed' || action === 'rollout.advanced')) this.#overrule(request);
    if (action === 'request.opened') {
      this.#open.add(request);
      this.#replaced.set(
        request,
        valuesOf(request).map((one) => entryOf(this, one)),
      );
    }
    if (action === 'request.auto-publish-on') this.#underWay.set(request, 'waiting');
    if (action === 'rollout.started') this.#underWay.set(request, 'running');
    if (action === 'rollout.paused' && actor === OPERATOR) this.#stop(request, 'pause');
    if (['rollout.started', 'rollout.stage', 'request.published', 'request.emergency'].includes(action)) this.#checkValues(event, request);
    if (action === 'request.published' || action === 'request.emergency') this.#publish(request, event, command);
    if (['rollout.rolled-back', 'request.auto-publish-off', 'request.closed'].includes(action)) this.#interrupt(event, request, command);
    if (action === 'request.closed') this.#open.delete(request);
  }

  #publish(request: ChangeRequest, { action, time }: AuditEvent, command: readonly AuditEvent[]): void {
    const timeMs = Date.parse(time);
    const values = valuesOf(request);
    const isByHand = request.author.name !== PIPELINE;
    const stored = values.filter(({ key }) => command.some((one) => one.action.startsWith('config.') && one.key === key));
    const written = stored.map((one) => ({ ...one, change: request.change, timeMs, isByHand }));
    this.published = [...this.published.filter((entry) => !written.some((one) => isSameKey(one, entry))), ...written];
    const isTested = command.some((one) => one.action === 'rollout.published');
    this.#end((stop) => stop.request === request || (isTested && stop.cause === 'blame' && values.some((one) => isSameKey(one, stop))));
    if (!isByHand) this.#end((stop) => values.some((one) => isSameKey(one, stop)));
    else if (request.author.name === UNDOER) {
      this.#replace((this.#replaced.get(request) ?? []).map((one) => ({ ...one, cause: 'undo' })));
      // The pipeline has overtaken the undo for these keys.
      const applied = values.filter((one) => entryOf(this, one).isByHand !== true);
      this.#end((stop) => stop.cause === 'undo' && stop.request === undefined && applied.some((one) => isSameKey(one, stop)));
    } else if (action === 'request.emergency')
      this.#replace(values.map((one) => ({ ...one, cause: 'emergency', request, change: request.change })));
    else
      this.#replace(
        written.map((one) => ({ ...one, cause: 'write' })),
        ['write'],
      );
    this.#open.delete(request);
    this.#underWay.delete(request);
  }

  /** The request for which a command has done one of some actions. */
  #subjectOf(command: readonly AuditEvent[], ...actions: readonly string[]): ChangeRequest | undefined {
    const event = command.find(({ action }) => actions.includes(action));
    return event && this.#requests.get(requestOf(event));
  }

  #interrupt({ action, actor, time }: AuditEvent, request: ChangeRequest, command: readonly AuditEvent[]): void {
    const phase = this.#underWay.get(request);
    this.#underWay.delete(request);
    const emergency = this.#subjectOf(command, 'request.emergency');
    const isMadeWay = command.some((one) => ['request.auto-publish-on', 'rollout.started', 'stop.recorded'].includes(one.action));
    const { cause = '' } = request.steps.find((one) => one.kind === 'rollout-rollback' && one.time === time) ?? {};
    if (action === 'request.auto-publish-off' && actor === 'confman') this.#checkCancellation(request);
    else if (phase === undefined || isMadeWay || emergency !== undefined) return;
    else if (BLAMING.has(cause)) this.#stop(request, 'blame');
    else if (cause !== 'overwritten' && [OPERATOR, UNDOER].includes(actor))
      this.#stop(request, phase === 'running' ? 'rollback' : 'cancellation');
  }

  /** No pipeline starts a rollout that changes a stopped key, selects instances for it, or publishes it. */
  #checkValues({ action }: AuditEvent, request: ChangeRequest): void {
    if (this.#askedBy.get(request) !== PIPELINE) return;
    const [stop] = valuesOf(request).flatMap((one) => stopsOf(this, one, action === 'request.emergency'));
    if (stop !== undefined) this.violations.push(`${action} of ${nameOf(request)} changes ${stop.key} after its ${stop.cause}`);
    const failed = this.stops.find((one) => one.cause === 'blame' && one.request === request);
    if (action === 'rollout.started' && failed !== undefined)
      this.violations.push(`the pipeline has started the failed ${nameOf(request)}`);
  }

  /** The leader cancels only what is out of date, or what a pipeline proposes for a stopped key. */
  #checkCancellation(request: ChangeRequest): void {
    const isOutdated = (value: Value): boolean => (entryOf(this, value).timeMs ?? 0) > Date.parse(request.createdAt) - COMMIT_MS;
    const isStopped = (value: Value): boolean => this.#askedBy.get(request) === PIPELINE && stopsOf(this, value).length > 0;
    if (!valuesOf(request).some((one) => isOutdated(one) || isStopped(one)))
      this.violations.push(`the leader has cancelled ${nameOf(request)} without a cause`);
  }

  /**
   * An emergency leaves no request under way for its keys, apart from a waiting one of the pipeline with its values.
   * A request that joins the queue leaves none there with another value.
   */
  #checkQueue(command: readonly AuditEvent[]): void {
    const emergency = this.#subjectOf(command, 'request.emergency');
    const subject = emergency ?? this.#subjectOf(command, 'request.auto-publish-on');
    if (subject === undefined) return;
    for (const [rival, phase] of this.#underWay) {
      const isRival = emergency === undefined || (phase === 'waiting' && rival.author.name === PIPELINE) ? contradicts : isSameKey;
      if (rival !== subject && valuesOf(rival).some((a) => valuesOf(subject).some((b) => isRival(a, b))))
        this.violations.push(`${nameOf(subject)} has left ${nameOf(rival)} under way for the same key`);
    }
  }
}
