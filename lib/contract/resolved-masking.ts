/** Decides which resolved values a preview masks. */
import { groupBy } from '../kernel/group-by.ts';
import { type PolicyOf, isRestrictedKey, policyInForce } from './policy.ts';
import type { LayerEntry, ResolvedChange } from './resolution.ts';
import { type Masks, type Secrecy, isMarked, masksAmong, secrecyOf } from './secrets.ts';

const SECRECIES: readonly Secrecy[] = ['whole', 'fields', 'none'];

/** A stored entry, or without a version a planned one. */
export interface LinkedEntry extends LayerEntry {
  readonly version?: string | undefined;
  /** Whether it is masked, where the caller could not tell: by the hidden policy of a source, or by what a file expands. */
  readonly secret?: boolean | undefined;
}

/** An entry is masked as its own namespace masks it. An inherited one is also masked where its consumer would mask it. */
export class ResolvedMasking {
  readonly #policyOf: PolicyOf;
  readonly #entries: ReadonlyMap<string, readonly LinkedEntry[]>;
  readonly #masks = new Map<string, Masks>();
  readonly #secrecyCache = new Map<string, Secrecy>();

  /** @param entries stored and planned ones of all layers. A value that contains a secret among them is masked too */
  constructor(policyOf: PolicyOf, entries: readonly LinkedEntry[]) {
    this.#policyOf = policyOf;
    this.#entries = groupBy(entries, ({ namespace }) => namespace);
  }

  /** Returns the masks that the patterns of `namespace` yield for the entries of `layer`. */
  #masksFor(namespace: string, layer: string): Masks {
    const entries = this.#entries.get(layer) ?? [];
    const cacheKey = `${namespace} ${layer}`;
    const policy = policyInForce(namespace, this.#policyOf);
    const masks =
      this.#masks.get(cacheKey) ??
      masksAmong(policy, namespace === layer ? entries : entries.filter(({ key }) => isMarked(policy, key) === true));
    this.#masks.set(cacheKey, masks);
    return masks;
  }

  secrecyAtOrigin({ namespace, key, value, version, secret }: LinkedEntry): Secrecy {
    if (secret !== undefined) return secret ? 'whole' : 'none';
    const cacheKey = `${namespace} ${version} ${key}`;
    const secrecy = this.#secrecyCache.get(cacheKey) ?? secrecyOf(this.#masksFor(namespace, namespace), key, value);
    this.#secrecyCache.set(cacheKey, secrecy);
    return secrecy;
  }

  secrecyIn(consumer: string, { key, before, after }: Pick<ResolvedChange<LinkedEntry>, 'key' | 'before' | 'after'>): Secrecy {
    const secrecies = [before, after].flatMap((entry) => {
      if (entry === null) return [];
      const masks = this.#masksFor(consumer, entry.namespace);
      const isMaskedHere = isMarked(masks, key) ?? masks.containsSecret?.(entry.value ?? '') === true;
      return isMaskedHere || entry.value === undefined ? 'whole' : this.secrecyAtOrigin(entry);
    });
    return SECRECIES.find((secrecy) => secrecies.includes(secrecy)) ?? 'none';
  }

  /** Warns of an override, or of a move into a source, that shows a value to more readers than before; null for any other change. */
  warning(consumer: string, { key, before, after }: ResolvedChange<LinkedEntry>): string | null {
    if (before === null || after === null || (before.namespace === consumer) === (after.namespace === consumer)) return null;
    const isExposed = this.secrecyAtOrigin(before) !== 'none' && this.secrecyAtOrigin({ ...after, secret: undefined }) === 'none';
    if (after.namespace === consumer)
      return isExposed ? `${key} overrides a secret of ${before.namespace}, but is not marked as secret here` : null;
    const isMoved = after.version === undefined && (before.value ?? after.value) === after.value;
    const restricts = (namespace: string): boolean => isRestrictedKey(policyInForce(namespace, this.#policyOf), key);
    const lostProtection = restricts(consumer) && !restricts(after.namespace) ? 'restricted' : isExposed ? 'secret' : null;
    return isMoved && lostProtection !== null
      ? `${key} is ${lostProtection} in ${consumer}, but not in ${after.namespace}, whose readers and other consumers would see it: mark it there first`
      : null;
  }
}
