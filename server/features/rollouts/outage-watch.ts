/** The leader's record of outages, for the namespaces with an undo that waits or rolls out. */
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { LRUCache } from 'lru-cache';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { Instances } from './instances.ts';
import { type Outages, type Sighting, areAllDown, trackOutages } from './outages.ts';
import { findOverloaded } from './overload.ts';
import { recent } from './recent.ts';
import type { Selections } from './selections.ts';

const POLL_MS = 2000;
/** An older observation proves nothing about the present. */
const FRESH_MS = 10_000;

type Dependencies = Pick<Services, 'engine' | 'sources'> & { readonly instances: Instances; readonly selections: Selections };

export class OutageWatch {
  readonly #dependencies: Dependencies;
  /** By term and namespace, because a time without a leader does not count. */
  readonly #outages: LRUCache<string, Outages>;
  readonly #polling = new Set<string>();

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
    this.#outages = recent(FRESH_MS, dependencies.sources.monotonicMs);
  }

  /** Takes an observation of the leader. During an overload, instances may be unable to connect, so the time starts over. */
  observe(sighting: Sighting, isOverloaded: boolean): Outages {
    const key = this.#keyOf(sighting.namespace);
    const outages = trackOutages(isOverloaded ? undefined : this.#outages.get(key), sighting);
    this.#outages.set(key, outages);
    return outages;
  }

  /** Observes a namespace whose undo has not started, unless that has just been done. */
  async poll(call: Call, namespace: string): Promise<void> {
    const { engine, sources, instances, selections } = this.#dependencies;
    const observedMs = this.#outages.get(this.#keyOf(namespace))?.observedMs ?? -Infinity;
    if (this.#polling.has(namespace) || sources.monotonicMs() - observedMs < POLL_MS) return;
    this.#polling.add(namespace);
    const [selection, census, overloaded] = await Promise.all([
      selections.latest(namespace),
      instances.census(call, { namespace, id: null, proofs: true }),
      findOverloaded(engine),
    ]).finally(() => this.#polling.delete(namespace));
    if (selection === null) return;
    const selected = isActive(selection.rollout?.head.state) ? selection.rollout?.instances : undefined;
    this.observe(
      { ...census, namespace, instances: selected ?? new Map(), isBaking: true, nowMs: sources.monotonicMs() },
      overloaded.length > 0,
    );
  }

  /** Only the leader knows. */
  areAllDown(namespace: string): boolean {
    const outages = this.#outages.get(this.#keyOf(namespace));
    return outages !== undefined && areAllDown(outages);
  }

  #keyOf(namespace: string): string {
    return `${this.#dependencies.engine.view(CLUSTER_GROUP).term} ${namespace}`;
  }
}
