/**
 * What has become of every write, whichever groups its namespace has been in: checked by what clients observe, and at the end by the
 * histories and the ledger.
 */
import { assert } from '../../../lib/kernel/assert.ts';
import { covers } from '../../../server/shards/range.ts';
import type { Registry } from '../../../server/shards/registry.ts';
import { partitionOf } from '../../../server/state/shards/partition.ts';

/** One revision of a key, as a client or a replica reports it. */
export interface ObservedRevision {
  readonly revision: number;
  /** Null: deleted. */
  readonly value: string | null;
}

/** A write as its client knows it: puts have their scope as their value, so that each effect tells whose it is. */
export interface KeyWrite {
  readonly scope: string;
  readonly namespace: string;
  readonly key: string;
  readonly value: string | null;
}

/** A group served a request for a namespace, at this index of its log. */
interface ServedRequest {
  readonly group: string;
  readonly index: number;
  readonly namespace: string;
  readonly what: string;
}

/** From when to when a group owned a namespace, in indexes of its log; `end` is the first one that no longer counts. */
interface OwnedSpan {
  readonly group: string;
  readonly start: number;
  end: number;
}

const entryIdOf = ({ namespace, key }: Pick<KeyWrite, 'namespace' | 'key'>): string => `${namespace} ${key}`;

export class Oracle {
  /** Values by entry and revision, as they were first observed. */
  readonly #observed = new Map<string, Map<number, string | null>>();
  readonly #acks = new Map<string, { readonly write: KeyWrite; readonly revision: number }>();
  readonly #never = new Set<string>();
  readonly #served: ServedRequest[] = [];
  readonly #highest = new Map<string, number>();

  /** Acknowledged writes. */
  get acknowledged(): number {
    return this.#acks.size;
  }

  /** The highest revision of a key that anybody has observed. */
  highest(namespace: string, key: string): number {
    return this.#highest.get(entryIdOf({ namespace, key })) ?? 0;
  }

  /** Records a revision, and checks that it was never observed with another value. */
  observe(at: Pick<KeyWrite, 'namespace' | 'key'>, { revision, value }: ObservedRevision, by: string): void {
    const entryId = entryIdOf(at);
    const observed = this.#observed.get(entryId) ?? new Map<number, string | null>();
    this.#observed.set(entryId, observed);
    const known = observed.get(revision);
    assert(
      known === undefined || known === value,
      () => `${by} tells ${String(value)} of ${entryId}#${revision}, which was ${String(known)}`,
    );
    observed.set(revision, value);
    this.#highest.set(entryId, Math.max(revision, this.#highest.get(entryId) ?? 0));
  }

  acknowledge(write: KeyWrite, revision: number): void {
    const { scope } = write;
    const known = this.#acks.get(scope);
    assert(known === undefined, () => `${scope} is acknowledged twice, as ${String(known?.revision)} and as ${revision}`);
    this.observe(write, { revision, value: write.value }, `the answer to ${scope}`);
    for (const [other, ack] of write.value === null ? this.#acks : [])
      assert(
        entryIdOf(ack.write) !== entryIdOf(write) || ack.revision !== revision,
        () => `${scope} and ${other} are both ${entryIdOf(write)}#${revision}`,
      );
    this.#acks.set(scope, { write, revision });
  }

  /** Records that a write was certainly not applied. */
  refuse(scope: string): void {
    this.#never.add(scope);
  }

  serve(request: ServedRequest): void {
    this.#served.push(request);
  }

  /** @param historyOf all that the owner of a namespace keeps of a key, the newest first */
  checkEnd(registry: Registry, historyOf: (namespace: string, key: string) => readonly ObservedRevision[]): void {
    const effects = new Set<string>();
    for (const [entryId, observed] of this.#observed) {
      const [namespace = '', key = ''] = entryId.split(' ');
      const history = historyOf(namespace, key);
      const revisions = history.map(({ revision }) => revision).join(' ');
      const whole = history.map((_, at) => history.length - at).join(' ');
      assert(revisions === whole, () => `${entryId} has the revisions ${revisions}, and not ${whole}`);
      for (const { value, revision } of history) {
        if (value === null) continue;
        assert(!effects.has(value), () => `${value} was done twice: again as ${entryId}#${revision}`);
        assert(!this.#never.has(value), () => `${value} was certainly not done, and is ${entryId}#${revision}`);
        effects.add(value);
      }
      for (const [revision, value] of observed) {
        const stored = history[history.length - revision];
        assert(
          stored?.value === value,
          () => `${entryId}#${revision} was ${String(value)}, and is ${String(stored?.value)}: what was told is lost`,
        );
      }
    }
    this.#checkOwnership(registry);
  }

  /** Every group that served a namespace owned it, as the ledger has it: the moves that were done, and nothing of those that were not. */
  #checkOwnership({ ledger }: Registry): void {
    const spans = new Map<string, readonly OwnedSpan[]>();
    const spansOf = (namespace: string): readonly OwnedSpan[] => {
      const found: OwnedSpan[] = [{ group: 'default', start: 0, end: Infinity }];
      for (const { from, to, range, fromFinalIndex, toStartIndex } of ledger) {
        if (!covers(range, namespace, () => partitionOf(namespace))) continue;
        const last = found.at(-1);
        assert(last?.group === from, () => `${namespace} moved from ${from}, but was in ${String(last?.group)}`);
        last.end = fromFinalIndex;
        found.push({ group: to, start: toStartIndex, end: Infinity });
      }
      return found;
    };
    for (const { group, index, namespace, what } of this.#served) {
      const owned = spans.get(namespace) ?? spansOf(namespace);
      spans.set(namespace, owned);
      assert(
        owned.some((span) => span.group === group && index >= span.start && index < span.end),
        () => `${group} answered ${what} of ${namespace} at ${index}, but kept it only so: ${JSON.stringify(owned)}`,
      );
    }
  }
}
