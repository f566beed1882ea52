/** The `rollout` events of one instance's stream. The selection is read before each round of changes, and sent after it. */
import type { RolloutEvent } from '../../../lib/contract/schemas/rollouts.ts';
import { historyOf } from '../../consistency/token-check.ts';
import type { WatchCommand } from '../../state/watch-types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { ChangeFeed } from '../../services/streams/change-feed.ts';
import type { StreamEvent } from '../../services/streams/stream-event.ts';
import type { Connected } from './decide.ts';
import { type Selection, isSelected, type KnownRollout } from './selections.ts';
import type { Call } from '../../services/call.ts';
import { ServiceError } from '../../services/errors.ts';
import type { Query } from '../../state/types.ts';
import type { RolloutServices } from './runtime.ts';

export class Offers {
  readonly close: () => void;
  readonly #services: RolloutServices;
  readonly #feed: ChangeFeed;
  readonly #namespace: string;
  readonly #instance: string;
  #selection: Selection | null = null;
  #sent: RolloutEvent['id'] | undefined;

  constructor(services: RolloutServices, feed: ChangeFeed, namespace: string, instance: Connected) {
    this.#services = services;
    this.#feed = feed;
    this.#namespace = namespace;
    this.#instance = instance.instance;
    this.close = services.instances.connect(namespace, instance);
  }

  async read(): Promise<void> {
    this.#selection = await this.#services.selections.current(this.#namespace, this.#feed.positions);
  }

  /** A later change of a candidate's key has ended the rollout that was read. */
  passed({ position, changes }: WatchCommand): void {
    const { index = Infinity, rollout } = this.#selection ?? {};
    if (position.index > index && rollout?.changes.some((one) => changes.some(({ key }) => key === null || key === one.key)) === true)
      this.#selection = null;
  }

  /** The event that is due, if any. */
  async events(call: Call): Promise<readonly StreamEvent[]> {
    if (this.#selection === null) return [];
    const { group, index, guard, rollout } = this.#selection;
    if ((this.#feed.positions.get(group)?.index ?? 0) < index) return [];
    const isOffered = isSelected(rollout, this.#instance) && rollout.head.history === historyOf(this.#services.engine, CLUSTER_GROUP);
    if (isOffered && rollout.head.id === this.#sent) return [];
    const data = isOffered ? await this.#offer(call, rollout, guard) : { id: null };
    if (data.id === this.#sent) return [];
    this.#sent = data.id;
    return [{ event: 'rollout', id: this.#feed.token, data }];
  }

  /** An instance that may not reveal a value gets no candidate. It stays silent, so the rollout stops before the value locks it out. */
  async #offer(call: Call, rollout: KnownRollout, guard: number | undefined): Promise<RolloutEvent> {
    const query: Query<'rollout'> = { type: 'rollout', namespace: this.#namespace, number: null, known: null };
    try {
      const { data } = await this.#services.gate.pass(query, { data: { rollout: { ...rollout, instances: [] } }, guard }, call);
      return { id: rollout.head.id, changes: data.rollout.changes };
    } catch (error) {
      if (error instanceof ServiceError && error.code === 'reveal-required') return { id: null };
      throw error;
    }
  }
}
