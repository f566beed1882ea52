/** Collects refused reads of restricted values for the audit log, within limits that no client can exceed. */
import { LRUCache } from 'lru-cache';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { AuditedRead } from '../../state/types.ts';
import type { Call } from '../../services/call.ts';

const WINDOW_MS = 3_600_000;
/** Most keys that are recorded per caller and window. */
const KEYS_MAX = 20;
const CALLERS_MAX = 10_000;
const BUFFER_MAX = 10_000;

export class RefusalAudit {
  /** Events that wait for a flush. */
  readonly buffer: AuditedRead[] = [];
  readonly #windows = new LRUCache<string, { readonly sinceMs: number; readonly keys: Set<string> }>({ max: CALLERS_MAX });

  /** @returns whether the refusal has an event */
  note(
    { principal: { keyId, name } }: Pick<Call, 'principal'>,
    action: string,
    namespace: string,
    key: string,
    nowMs: MonotonicMs,
  ): boolean {
    if (keyId === '' || this.buffer.length >= BUFFER_MAX) return false;
    const known = this.#windows.get(keyId);
    const window = known !== undefined && nowMs - known.sinceMs < WINDOW_MS ? known : { sinceMs: nowMs, keys: new Set<string>() };
    const id = `${namespace}\0${key}`;
    if (window.keys.has(id) || window.keys.size === KEYS_MAX) return false;
    window.keys.add(id);
    this.#windows.set(keyId, window);
    const last = window.keys.size === KEYS_MAX ? '; further refusals of this caller are not recorded for up to an hour' : '';
    const message = `No reveal permission for ${action}${last}`;
    this.buffer.push({ action: 'secret.refused', actor: { keyId, name }, namespace, key, revision: null, message });
    return true;
  }
}
