/**
 * What has become of every write, whichever groups its namespace has been in: checked by what clients observe, and at the end by the
 * histories and the ledger.
 */
import { assert } from '../../../lib/kernel/assert.ts';
import { covers } from '../../../server/shards/range.ts';
import type { Registry } from '../../../server/shards/registry.ts';
import { partitionOf } from '../../../server/state/shards/partition.ts';

/** One revision of a key, as a client or a replica reports it. */
export interface Told {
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
interface Service {
  readonly group: string;
  readonly index: number;
  readonly namespace: string;
  readonly what: string;
}

/** From when to when a group owned a namespace, in indexes of its log; `end` is the first one that no longer counts. */
interface Stretch {
  readonly group: string;
  readonly start: number;
  end: number;
}

const placeOf = ({ namespace, key }: Pick<KeyWrite, 'namespace' | 'key'>): string => `${namespace} ${key}`;

export class Oracle {
  /** Values by entry and revision, as they were first observed. */
  readonly #told = new Map<string, Map<number, string | null>>();
  readonly #acks = new Map<string, { readonly write: KeyWrite; readonly revision: number }>();
  readonly #never = new Set<string>();
  readonly #services: Service[] = [];
  readonly #highest = new Map<string, number>();

  /** Acknowledged writes. */
  get acknowledged(): number {
    return this.#acks.size;
  }

  /** The highest revision of a key that anybody has observed. */
  highest(namespace: string, key: string): number {
    return this.#highest.get(placeOf({ namespace, key })) ?? 0;
  }

  /** Records a revision, and checks that it was never observed with another value. */
  tell(at: Pick<KeyWrite, 'namespace' | 'key'>, { revision, value }: Told, by: string): void {
    const place = placeOf(at);
    const told = this.#told.get(place) ?? new Map<number, string | null>();
    this.#told.set(place, told);
    const known = told.get(revision);
    assert(
      known === undefined || known === value,
      () => `${by} tells ${String(value)} of ${place}#${revision}, which was ${String(known)}`,
    );
    told.set(revision, value);
    this.#highest.set(place, Math.max(revision, this.#highest.get(place) ?? 0));
  }

  acknowledge(write: KeyWrite, revision: number): void {
    const { scope } = write;
    const known = this.#acks.get(scope);
    assert(known === undefined, () => `${scope} is acknowledged twice, as ${String(known?.revision)} and as ${revision}`);
    this.tell(write, { revision, value: write.value }, `the answer to ${scope}`);
    for (const [other, ack] of write.value === null ? this.#acks : [])
      assert(
        placeOf(ack.write) !== placeOf(write) || ack.revision !== revision,
        () => `${scope} and ${other} are both ${placeOf(write)}#${revision}`,
      );
    this.#acks.set(scope, { write, revision });
  }

  /** Records that a write was certainly not applied. */
  refuse(scope: string): void {
    this.#never.add(scope);
  }

  serve(service: Service): void {
    this.#services.push(service);
  }

  /** @param historyOf all that the owner of a namespace keeps of a key, the newest first */
  checkEnd(registry: Registry, historyOf: (namespace: string, key: string) => readonly Told[]): void {
    const effects = new Set<string>();
    for (const [place, told] of this.#told) {
      const [namespace = '', key = ''] = place.split(' ');
      const history = historyOf(namespace, key);
      const revisions = history.map(({ revision }) => revision).join(' ');
      const whole = history.map((_, at) => history.length - at).join(' ');
      assert(revisions === whole, () => `${place} has the revisions ${revisions}, and not ${whole}`);
      for (const { value, revision } of history) {
        if (value === null) continue;
        assert(!effects.has(value), () => `${value} was done twice: again as ${place}#${revision}`);
        assert(!this.#never.has(value), () => `${value} was certainly not done, and is ${place}#${revision}`);
        effects.add(value);
      }
      for (const [revision, value] of told) {
        const kept = history[history.length - revision];
        assert(
          kept?.value === value,
          () => `${place}#${revision} was ${String(value)}, and is ${String(kept?.value)}: what was told is lost`,
        );
      }
    }
    this.#checkServices(registry);
  }

  /** Every group that served a namespace owned it, as the ledger has it: the moves that were done, and nothing of those that were not. */
  #checkServices({ ledger }: Registry): void {
    const stretches = new Map<string, readonly Stretch[]>();
    const stretchesOf = (namespace: string): readonly Stretch[] => {
      const found: Stretch[] = [{ group: 'default', start: 0, end: Infinity }];
      for (const { from, to, range, fromFinalIndex, toStartIndex } of ledger) {
        if (!covers(range, namespace, () => partitionOf(namespace))) continue;
        const last = found.at(-1);
        assert(last?.group === from, () => `${namespace} moved from ${from}, but was in ${String(last?.group)}`);
        last.end = fromFinalIndex;
        found.push({ group: to, start: toStartIndex, end: Infinity });
      }
      return found;
    };
    for (const { group, index, namespace, what } of this.#services) {
      const kept = stretches.get(namespace) ?? stretchesOf(namespace);
      stretches.set(namespace, kept);
      assert(
        kept.some((stretch) => stretch.group === group && index >= stretch.start && index < stretch.end),
        () => `${group} answered ${what} of ${namespace} at ${index}, but kept it only so: ${JSON.stringify(kept)}`,
      );
    }
  }
}
