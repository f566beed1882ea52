/** The reference model of shared values. It shares no code with the product. */
import type { SeededRandom } from '../../../../../e2e/cluster/seeded-random.ts';

export const [BASE, SHARED, PROD, STAGING] = ['m/base', 'm/shared', 'm/prod', 'm/staging'];
export const NAMESPACES = [BASE, SHARED, PROD, STAGING];
export const KEYS = ['A', 'B', 'C'];
/** The only key that policies restrict. */
export const SECRET = 'A';

export type Values = Readonly<Record<string, string | undefined>>;

export class Reference {
  /** Values by `namespace key`. */
  entries = new Map<string, string>();
  /** The sources of `PROD`. `STAGING` always inherits from `SHARED`. */
  sources: readonly string[] = [BASE, SHARED];
  /** The namespace whose policy restricts `SECRET`. */
  restrictedIn: string | null = null;

  copy(): Reference {
    return Object.assign(new Reference(), this, { entries: new Map(this.entries) });
  }

  layersOf(consumer: string): readonly string[] {
    return [...(consumer === PROD ? this.sources : [SHARED]), consumer];
  }

  originOf(consumer: string, key: string): string | undefined {
    return this.layersOf(consumer).findLast((layer) => this.entries.has(`${layer} ${key}`));
  }

  resolved(consumer = PROD): Values {
    return Object.fromEntries(KEYS.map((key) => [key, this.entries.get(`${this.originOf(consumer, key)} ${key}`)]));
  }

  /** What a reader of `PROD` gets who skips restricted values. */
  visible(): Values {
    const layers = this.layersOf(PROD);
    const isHidden = layers.slice(layers.indexOf(this.originOf(PROD, SECRET) ?? PROD)).includes(this.restrictedIn ?? '');
    return { ...this.resolved(), ...(isHidden && { [SECRET]: undefined }) };
  }

  set(namespace: string, key: string, value: string | undefined): void {
    if (value === undefined) this.entries.delete(`${namespace} ${key}`);
    else this.entries.set(`${namespace} ${key}`, value);
  }

  /** Chooses another layer for a key of `PROD`; null if there is none, or no such key. */
  moveOf(random: SeededRandom, key: string): { readonly from: string; readonly to: string; readonly value: string } | null {
    const [from, value] = [this.originOf(PROD, key), this.resolved()[key]];
    const others = this.layersOf(PROD).filter((layer) => layer !== from);
    return from === undefined || value === undefined || others.length === 0 ? null : { from, to: random.pick(others), value };
  }

  /** How many consumers of a source have no override for one of the keys. */
  reachOf(source: string, keys: readonly string[]): number {
    return [PROD, STAGING].filter((consumer) => {
      const layers = this.layersOf(consumer);
      return layers.includes(source) && keys.some((key) => layers.indexOf(this.originOf(consumer, key) ?? '') <= layers.indexOf(source));
    }).length;
  }

  /** Promotes a key from `STAGING` to `PROD`. */
  promote(key: string): void {
    const value = this.resolved(STAGING)[key];
    if (value !== this.resolved()[key]) this.set(PROD, key, value);
  }
}
