/** What a hold stops and what proves it wrong, and the holds that a coordinator knows. Pure. */
import { BLAME_MS, HELD_KEYS_MAX, type HoldCause, REVISIONS_MAX } from '../../../../lib/contract/restarts.ts';
import { REPORT_MS, SILENT_MS } from '../../../../lib/contract/rollouts.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import type { MonotonicMs } from '../../../clock/clock.ts';
import type { Hold, HoldRow } from '../../../state/types.ts';
import type { Claim, SwitchRequest, Verdict } from './messages.ts';
import { Provers } from './provers.ts';

/** Maximum number of holds that one API key or workload can cause. */
const PER_CALLER_MAX = 1000;
/** Time by which a proof has to outlast the health of the instance that has failed. */
const PROOF_MARGIN_MS = 2 * REPORT_MS;

export interface KnownHold {
  hold: Hold;
  /** It is enforced before it is stored. */
  isStored: boolean;
  isProven: boolean;
  readonly provers: Provers;
}

/** `omitted`: the request had no room for the key, so the instance may have the held revision. */
type Match = 'same' | 'omitted' | 'fixed' | 'other' | 'unknown';

export const holdId = ({ namespace, values, service }: Hold): string => `${namespace} ${values} ${service}`;

export function concerns(hold: Hold, { service, layers }: SwitchRequest): boolean {
  return hold.service === service && layers.includes(hold.namespace);
}

/** Every decision compares the waiting requests with the holds again, and both may have thousands of keys. */
const comparisons = new WeakMap<Hold, WeakMap<SwitchRequest, Comparison>>();

interface Comparison {
  readonly matches: readonly Match[];
  readonly keepsHeldKeys: boolean;
}

function comparisonOf(hold: Hold, request: SwitchRequest): Comparison {
  const byRequest = comparisons.get(hold) ?? new WeakMap<SwitchRequest, Comparison>();
  const found = byRequest.get(request) ?? {
    matches: [...new Set(compareKeys(hold, request))],
    keepsHeldKeys: keepsHeldKeys(hold, request),
  };
  comparisons.set(hold, byRequest.set(request, found));
  return found;
}

/** Compares each held key with the revision that an instance names for it. @returns the distinct results */
export const matchesOf = (hold: Hold, request: SwitchRequest): readonly Match[] => comparisonOf(hold, request).matches;

function compareKeys({ namespace, keys = [] }: Hold, { revisions, assumed = [] }: SwitchRequest): readonly Match[] {
  const unnamed = revisions?.length === REVISIONS_MAX ? 'omitted' : 'unknown';
  const named = new Map((revisions ?? assumed).filter((one) => one.namespace === namespace).map(({ key, revision }) => [key, revision]));
  return keys.map(({ key, revision: held }) => {
    const revision = named.get(key) ?? named.get('') ?? (revisions === undefined ? 'unused' : undefined);
    if (revision === undefined) return unnamed;
    if (revision === 'unused' || revision === 'candidate') return revision === 'unused' ? 'other' : 'fixed';
    if (revision === 'latest' || held === null || revision === held) return 'same';
    return held > 0 && revision > held ? 'fixed' : 'other';
  });
}

/** Whether the requested values contain those that have failed. The hold of a rollback concerns only the instances that return. */
export function isContained(hold: Hold, request: SwitchRequest): boolean {
  const { claims, revisions, values } = request;
  const isSameKind = claims.some(({ namespace, kind }) => namespace === hold.namespace && kind === hold.kind);
  const changesNamespace = revisions?.some(({ namespace, previous }) => namespace === hold.namespace && previous !== undefined) === true;
  if (hold.keys === undefined) return isSameKind || (hold.kind === 'write' && changesNamespace) || values === hold.values;
  const matches = matchesOf(hold, request);
  if (matches.includes('fixed') || (hold.kind === 'rollback' && !isSameKind)) return false;
  return matches.includes('same') || matches.includes('omitted') || (revisions === undefined && values === hold.values);
}

/** Whether a client may have left out changes. It gives each namespace an equal share of its limit. */
function mayBeTruncated(changed: NonNullable<SwitchRequest['revisions']>): boolean {
  const layers = [...groupBy(changed, ({ namespace }) => namespace).values()];
  const share = Math.max(1, Math.floor(HELD_KEYS_MAX / layers.length));
  return layers.some(({ length }) => length === share);
}

/** Whether a switch leaves all held keys as they are. A change in any namespace counts, because it may remove an override. */
function keepsHeldKeys({ kind, keys }: Hold, { revisions = [] }: SwitchRequest): boolean {
  const changed = revisions.filter(({ previous }) => previous !== undefined);
  if (kind !== 'write' || keys === undefined || changed.length === 0 || mayBeTruncated(changed)) return false;
  const heldKeys = new Set(keys.map(({ key }) => key));
  return !changed.some(({ key }) => heldKeys.has(key));
}

/** Whether a switch gives an instance held revisions that it does not run yet. */
export function bringsHeld(hold: Hold, request: SwitchRequest): boolean {
  return isContained(hold, request) && !comparisonOf(hold, request).keepsHeldKeys;
}

/** An instance on its fallback, or failing with the held values, may try published ones in which another key may be the fix. */
export function stops(hold: Hold, request: SwitchRequest): boolean {
  const { condition, revisions = [], claims, values } = request;
  if (!bringsHeld(hold, request)) return false;
  if (condition === undefined || values === hold.values || claims.some(({ kind }) => kind === 'candidate')) return true;
  const changed = revisions.filter(({ previous }) => previous !== undefined);
  if (condition === 'failing') return isContained(hold, { ...request, revisions: changed });
  const heldKeys = new Set(hold.keys?.map(({ key }) => key));
  return changed.every(({ namespace, key }) => namespace === hold.namespace && heldKeys.has(key));
}

/** Whether a report of good health ends a hold. @param isAwaited whether an instance is held back from the reported digest */
export function proves({ hold, provers }: KnownHold, request: SwitchRequest, isAwaited: () => boolean): boolean {
  const { instance, values, claims, revisions, healthyMs = -1 } = request;
  if (claims.some(({ kind }) => kind === 'candidate')) return false;
  if (hold.keys !== undefined && revisions !== undefined) {
    if (hold.kind === 'write' && !provers.includes(request)) return false;
    const neededMs = hold.kind === 'rollback' ? 0 : (hold.healthyMs ?? 0) + PROOF_MARGIN_MS;
    return healthyMs >= neededMs && matchesOf(hold, request).every((match) => match === 'same');
  }
  const isRecovery = instance === hold.instance && claims.some(({ kind }) => kind === 'write');
  return values === hold.values ? hold.kind === 'rollback' || hold.healthyMs === 0 || isRecovery : isAwaited();
}

/** What a switch that works proves. A rollback is the same for instances with other namespaces, whose digests differ. */
export function proofOf({ values, revisions = [] }: SwitchRequest, { namespace, kind }: Pick<Claim, 'namespace' | 'kind'>): string {
  const returned = revisions.filter((one) => kind === 'rollback' && one.namespace === namespace && one.previous !== undefined);
  const names = returned.map(({ key, revision }) => `${revision} ${key}`);
  return names.toSorted().join('\n') || values;
}

/** The holds that a failed switch can cause: one in each namespace whose own keys it has changed. A candidate is left to its rollout. */
export function holdsFor(request: SwitchRequest, cause: HoldCause): readonly Hold[] {
  const { instance, name, callerId, service, values, claims, revisions, assumed = [], failure = null, healthyMs = 0 } = request;
  if (claims.some(({ kind }) => kind === 'candidate')) return [];
  const changed = (revisions?.filter(({ previous }) => previous !== undefined) ?? assumed).slice(0, HELD_KEYS_MAX);
  const facts = { instance, name, callerId, service, values, cause, failure, changedMs: null, healthyMs: Math.min(healthyMs, BLAME_MS) };
  return claims.flatMap(({ namespace, kind }) => {
    const own = changed.filter((one) => one.namespace === namespace && one.revision !== 'unused' && one.revision !== 'candidate');
    // Without `revisions`, the keys of a rollback may be unknown.
    const namesKeys = kind !== 'rollback' || revisions !== undefined;
    if ((kind !== 'rollback' && kind !== 'write') || (own.length === 0 && namesKeys)) return [];
    const keys = own.map(({ key, revision, previous = null }) => ({
      key,
      revision: typeof revision === 'number' ? revision : null,
      previous,
    }));
    return { ...facts, namespace, kind, keys: keys.length === 0 || keys.some(({ key }) => key === '') ? undefined : keys };
  });
}

export class Holds {
  readonly #holdsById = new Map<string, KnownHold>();
  /** Holds that a write has just ended, with only the written keys. */
  #overwritten: readonly { readonly hold: Hold; readonly untilMs: number }[] = [];

  get all(): readonly KnownHold[] {
    return [...this.#holdsById.values()];
  }

  of(request: SwitchRequest): readonly KnownHold[] {
    return this.all.filter(({ hold }) => concerns(hold, request));
  }

  stopping(request: SwitchRequest): readonly KnownHold[] {
    return this.of(request).filter(({ hold }) => stops(hold, request) && !matchesOf(hold, request).includes('unknown'));
  }

  /** The held keys, if a decision needs their revisions, or the instance is on its way to proving them. */
  keysToName(request: SwitchRequest): NonNullable<Verdict[3]> {
    const holds = request.revisions === undefined ? [] : this.of(request).map(({ hold }) => hold);
    const isProof = request.status === 'healthy' || request.status === 'proven';
    const matches = holds.flatMap((hold) => matchesOf(hold, request));
    if (!matches.includes('unknown') && !(isProof && matches.includes('same'))) return [];
    const named = holds.flatMap(({ namespace, keys = [] }) => keys.map(({ key }) => [`${namespace} ${key}`, { namespace, key }] as const));
    return [...new Map(named).values()].slice(0, REVISIONS_MAX);
  }

  /** Takes every request, to learn who has started, recovered or failed since a hold began. */
  note(request: SwitchRequest): void {
    for (const { provers } of this.of(request)) provers.note(request);
  }

  add(hold: Hold): void {
    if (this.#holdsById.has(holdId(hold)) || this.all.filter((one) => one.hold.callerId === hold.callerId).length >= PER_CALLER_MAX) return;
    this.#holdsById.set(holdId(hold), { hold, isStored: false, isProven: false, provers: new Provers(hold) });
  }

  /** Takes over the replicated holds. @returns whether any has begun or ended */
  sync(rows: readonly HoldRow[]): boolean {
    const stored = new Map(rows.map((row) => [holdId(row), row]));
    const ended = [...this.#holdsById].filter(([id, { isStored }]) => isStored && !stored.has(id));
    const begun = [...stored].filter(([id]) => this.#holdsById.get(id)?.isStored !== true);
    for (const [id] of ended) this.#holdsById.delete(id);
    for (const [id, hold] of begun)
      this.#holdsById.set(id, { hold, isProven: false, provers: new Provers(hold), ...this.#holdsById.get(id), isStored: true });
    return ended.length + begun.length > 0;
  }

  noteOverwritten(hold: Hold, nowMs: MonotonicMs): void {
    this.#overwritten = [...this.#overwritten.filter(({ untilMs }) => untilMs > nowMs), { hold, untilMs: nowMs + SILENT_MS }];
  }

  /** Whether the requested values certainly contain none that have failed, also if their fix has yet to reach the instance. */
  isClear(request: SwitchRequest, nowMs: MonotonicMs): boolean {
    if (this.stopping(request).length + this.keysToName(request).length > 0) return false;
    return !this.#overwritten.some(
      ({ hold, untilMs }) => untilMs > nowMs && concerns(hold, request) && isContained(hold, { ...request, assumed: [] }),
    );
  }
}
