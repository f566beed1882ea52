/**
 * Audits reads of restricted values. A user's read is committed before the value is sent. Services have to work without a quorum, so their
 * reads are buffered, once per caller, value and day.
 */
import { isSystem } from '../../auth/principal.ts';
import { LRUCache } from 'lru-cache';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { Engine } from '../../engine/types.ts';
import type { AuditedRead } from '../../state/types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { failFast } from '../../services/routing/fail-fast.ts';
import { maxWaitOf } from '../../services/routing/replica-reads.ts';
import type { Call } from '../../services/call.ts';
import { ServiceError } from '../../services/errors.ts';
import { revealRequired, type RevealAudit } from '../../services/reveal-permission.ts';
import type { ValueName } from './redact.ts';

const WINDOW_MS = 3_600_000;
/** Maximum number of keys that are recorded per caller and window. */
const KEYS_MAX = 20;
const CALLERS_MAX = 10_000;
const BUFFER_MAX = 10_000;

/** Collects refused reads of restricted values for the audit log, within limits that no client can exceed. */
class RefusalAudit {
  /** Events that wait for a flush. */
  readonly buffer: AuditedRead[] = [];
  readonly #windows = new LRUCache<string, { readonly sinceMs: number; readonly keys: Set<string> }>({ max: CALLERS_MAX });

  /** @returns whether the refusal was buffered as an event */
  note(
    { principal: { keyId, name } }: Pick<Call, 'principal'>,
    action: string,
    namespace: string,
    key: string,
    nowMs: MonotonicMs,
  ): boolean {
    if (isSystem({ keyId }) || this.buffer.length >= BUFFER_MAX) return false;
    const lastWindow = this.#windows.get(keyId);
    const window =
      lastWindow !== undefined && nowMs - lastWindow.sinceMs < WINDOW_MS ? lastWindow : { sinceMs: nowMs, keys: new Set<string>() };
    const id = `${namespace}\0${key}`;
    if (window.keys.has(id) || window.keys.size === KEYS_MAX) return false;
    window.keys.add(id);
    this.#windows.set(keyId, window);
    const limitNotice = window.keys.size === KEYS_MAX ? '; further refusals of this caller are not recorded for up to an hour' : '';
    const message = `No reveal permission for ${action}${limitNotice}`;
    this.buffer.push({ action: 'secret.refused', actor: { keyId, name }, namespace, key, revision: null, message });
    return true;
  }
}

/** Maximum number of events that the command `audit-reads` accepts. */
const AUDITED_READS_MAX = 200;
const DAY_MS = 86_400_000;
/** Maximum number of buffered events, and of reads that are remembered as audited. */
const EVENTS_MAX = 100_000;
/** Timeout of one command of a flush, and the minimum timeout for auditing a user's read. */
const COMMIT_MS = 1_000;

function eventOf({ principal: { keyId, name } }: Call, value: ValueName): AuditedRead {
  const origin =
    'request' in value
      ? { revision: null, message: `Change request #${value.request}, iteration ${value.iteration}` }
      : { revision: value.revision, message: '' };
  return { action: 'secret.revealed', actor: { keyId, name }, namespace: value.namespace, key: value.key, ...origin };
}

export class ReadAudit implements RevealAudit {
  readonly #engine: Pick<Engine, 'propose' | 'nodeId' | 'view'>;
  readonly #monotonicMs: () => MonotonicMs;
  readonly #auditedAtMs = new LRUCache<string, number>({ maxSize: EVENTS_MAX, sizeCalculation: () => 1 });
  readonly #buffer: AuditedRead[] = [];
  readonly #refusals = new RefusalAudit();

  constructor(engine: Pick<Engine, 'propose' | 'nodeId' | 'view'>, monotonicMs: () => MonotonicMs) {
    this.#engine = engine;
    this.#monotonicMs = monotonicMs;
  }

  /** Buffers the reads of a service. @returns false if they have to be committed first: the caller is a user, or the buffer is full */
  defer(call: Call, values: readonly ValueName[]): boolean {
    if (values.length === 0) return true;
    if (call.principal.via === 'cookie' || call.principal.by !== undefined) return false;
    const nowMs = this.#monotonicMs();
    for (const value of values) {
      const event = eventOf(call, value);
      const id = [event.actor.keyId, event.namespace, event.key, event.revision, event.message].join('\0');
      if (nowMs - (this.#auditedAtMs.get(id) ?? -Infinity) < DAY_MS) continue;
      if (this.#buffer.length >= EVENTS_MAX) return false;
      this.#auditedAtMs.set(id, nowMs);
      this.#buffer.push(event);
    }
    return true;
  }

  /** @throws ServiceError `audit-unavailable` */
  async commit(call: Call, values: readonly ValueName[]): Promise<void> {
    const events = values.map((value) => eventOf(call, value));
    const detail = 'a restricted value is sent only after its audit event is committed, which needs a quorum';
    const problem = (): ServiceError => new ServiceError('audit-unavailable', detail, { retryAfterMs: 1_000 });
    if (events.length > 0) failFast(this.#engine.view(CLUSTER_GROUP), 'leader', call, problem);
    if (!(await this.#drain(events, call.requestId, Math.max(COMMIT_MS, maxWaitOf(call))))) throw problem();
  }

  refuse(call: Call, action: string, namespace: string, key: string): ServiceError {
    if (this.#refusals.note(call, action, namespace, key, this.#monotonicMs())) void this.#drain(this.#refusals.buffer, '', COMMIT_MS);
    return revealRequired(call, action, namespace, key);
  }

  /** Audits a backup without waiting, because backups have to work without a quorum. */
  backup({ principal: { keyId, name } }: Call): void {
    const message = `From node ${this.#engine.nodeId}`;
    this.#buffer.push({ action: 'backup.created', actor: { keyId, name }, namespace: null, key: null, revision: null, message });
    void this.flush();
  }

  /** Commits the buffer. What is not confirmed stays for the next flush, and may then be recorded twice. */
  async flush(): Promise<void> {
    await Promise.all([this.#buffer, this.#refusals.buffer].map(async (events) => this.#drain(events, '', COMMIT_MS)));
  }

  /** Commits events and removes them from the list. @returns whether none are left */
  async #drain(events: AuditedRead[], requestId: string, timeoutMs: number): Promise<boolean> {
    while (events.length > 0) {
      const body = { type: 'audit-reads', reads: events.splice(0, AUDITED_READS_MAX) } as const;
      const command = { actor: { keyId: '', name: 'confman' }, requestId, idempotency: null, body };
      const options = { timeoutMs, forward: 'always', frees: false, after: null } as const;
      const outcome = await this.#engine.propose(CLUSTER_GROUP, command, options).catch(() => null);
      if (outcome?.kind !== 'applied') {
        events.unshift(...body.reads);
        return false;
      }
    }
    return true;
  }
}
