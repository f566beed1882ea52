/**
 * Enforces restricted values. `Reads` passes every result through this gate, above the read cache and on the node that responds, so a
 * service gets a restricted value only if its caller may reveal it and the read is audited.
 */
import { LRUCache } from 'lru-cache';
import { policyPaths } from '../../../lib/contract/coverage.ts';
import { type Restriction, isRestricted } from '../../../lib/contract/restricted.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { Query, QueryName } from '../../state/types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { Call } from '../../services/call.ts';
import type { Rules } from '../../services/rules/rules.ts';
import { canRevealLayer } from '../../services/reveal-permission.ts';
import type { ReadAudit } from './read-audit.ts';
import { type Redaction, type ValueName, redactorOf } from './redact.ts';
import type { GatedResult, GateFactory, ReadGate } from '../../services/routing/read-gate.ts';

type WaitForRules = Parameters<GateFactory>[1];

/** Maximum total length of the names whose match with the patterns is cached. */
const MATCHED_CHARS_MAX = 4 * 1024 * 1024;

export function valueGate(audit: ReadAudit): GateFactory {
  return (rules, waitForRules) => new ValueGate(rules, waitForRules, audit);
}

/**
 * Epoch of the rules that decide who sees the values of a result. A caller is bound by all restrictions that existed when it was granted
 * access.
 */
function epochOfValues({ guard = 0 }: { readonly guard?: number | undefined }, { principal }: Call): number {
  return Math.max(guard, principal.rulesEpoch ?? 0);
}

class ValueGate implements ReadGate {
  readonly #rules: Rules;
  readonly #waitForRules: WaitForRules;
  readonly #audit: ReadAudit;
  readonly #matchCache = new LRUCache<string, boolean>({ maxSize: MATCHED_CHARS_MAX, sizeCalculation: (_, name) => name.length + 32 });
  #cachedRestrictions: readonly Restriction[] = [];
  /** There may be a policy for each service, so only those above an entry are asked. */
  #restrictionsByPath: ReadonlyMap<string, readonly Restriction[]> = new Map();

  constructor(rules: Rules, waitForRules: WaitForRules, audit: ReadAudit) {
    this.#rules = rules;
    this.#waitForRules = waitForRules;
    this.#audit = audit;
  }

  now<N extends QueryName, R extends GatedResult<N>>(query: Query<N>, result: R, call: Call): R | null {
    if (!this.#rules.hasReached(epochOfValues(result, call))) return null;
    if (this.#rules.restrictions.length === 0) return result;
    const revealed: ValueName[] = [];
    const redacted = this.#redact(query, result, call, revealed);
    return this.#audit.defer(call, revealed) ? redacted : null;
  }

  /** @throws ServiceError `reveal-required`, `rules-not-reached`, `audit-unavailable` */
  async pass<N extends QueryName, R extends GatedResult<N>>(query: Query<N>, result: R, call: Call): Promise<R> {
    const hasValues = redactorOf(query) !== undefined;
    // Without values, a result of `default` needs no wait: only a write reads that group on another node, which has checked the caller.
    const epoch = hasValues ? epochOfValues(result, call) : result.group === CLUSTER_GROUP ? 0 : (result.guard ?? 0);
    if (!this.#rules.hasReached(epoch)) await this.#waitForRules(epoch, call);
    if (!hasValues) return result;
    const revealed: ValueName[] = [];
    const redacted = this.#redact(query, result, call, revealed);
    if (!this.#audit.defer(call, revealed)) await this.#audit.commit(call, revealed);
    return redacted;
  }

  /** A search gets the restrictions, because even its cursor would betray a match. */
  async read<N extends QueryName, R extends GatedResult<N>>(query: Query<N>, call: Call, run: (query: Query<N>) => Promise<R>): Promise<R> {
    if (query.type !== 'search') return this.pass(query, await run(query), call);
    for (;;) {
      const { restrictions } = this.#rules;
      const result = await this.pass(query, await run({ ...query, restrictions }), call);
      if (restrictions === this.#rules.restrictions) return result;
    }
  }

  /** @param revealed receives the restricted values that stay in the result for the caller to see */
  #redact<N extends QueryName, R extends GatedResult<N>>(query: Query<N>, result: R, call: Call, revealed: ValueName[]): R {
    const redactor = redactorOf(query);
    const { restrictions } = this.#rules;
    const findings = result.rendered?.findings;
    if (redactor === undefined || call.restricted === 'unchecked' || restrictions.length === 0) return result;
    if (findings?.unrestrictedBy === restrictions && call.via === undefined) return result;
    let restrictedCount = 0;
    const restrictingNamespaces = (namespace: string, key: string): readonly string[] =>
      [namespace, ...(call.via ?? [])].filter((one) => this.#isRestricted(one, key));
    const denyingNamespace = (namespace: string, key: string): string | undefined =>
      restrictingNamespaces(namespace, key).find((one) => !canRevealLayer(call, one));
    const redaction: Redaction = {
      mayReveal: (namespace, key) => denyingNamespace(namespace, key) === undefined,
      isRestricted: (namespace, key) => {
        const matches = call.via === undefined ? this.#isRestricted(namespace, key) : restrictingNamespaces(namespace, key).length > 0;
        if (matches) restrictedCount += 1;
        return matches;
      },
      hides: (name) => {
        if (!redaction.isRestricted(name.namespace, name.key)) return false;
        if (call.restricted === 'omit') return true;
        const deniedIn = denyingNamespace(name.namespace, name.key);
        if (call.restricted === 'compare') return deniedIn !== undefined;
        if (deniedIn !== undefined) throw this.#audit.refuse(call, 'reading', deniedIn, name.key);
        revealed.push(name);
        return false;
      },
    };
    const data = redactor(result.data, redaction, query);
    // The rendered response of a cached result has all values.
    if (restrictedCount > 0) return { ...result, data, rendered: undefined, restricted: true };
    if (findings !== undefined) findings.unrestrictedBy = restrictions;
    return result;
  }

  #isRestricted(namespace: string, key: string): boolean {
    const { restrictions } = this.#rules;
    if (restrictions !== this.#cachedRestrictions) {
      this.#matchCache.clear();
      this.#cachedRestrictions = restrictions;
      this.#restrictionsByPath = groupBy(restrictions, ({ path }) => path);
    }
    const name = `${namespace}\0${key}`;
    let matches = this.#matchCache.get(name);
    if (matches === undefined) {
      matches = policyPaths(namespace, key).some((path) => isRestricted(this.#restrictionsByPath.get(path) ?? [], namespace, key));
      this.#matchCache.set(name, matches);
    }
    return matches;
  }
}
