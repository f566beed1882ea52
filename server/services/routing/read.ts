/**
 * Reads of namespaces and groups: finds their placement, reads the replica here or on another node, and starts again if the namespace has
 * moved meanwhile. Every result passes the gate for restricted values.
 */
import type { Engine } from '../../engine/types.ts';
import type { AnswerOf, Query, QueryName, ReadAnswer } from '../../state/types.ts';
import type { Call, ReadResult } from '../call.ts';
import { GroupMoved } from '../errors.ts';
import { ReplicaBehind } from './lag.ts';
import { linearizable } from './linearizable.ts';
import { CLUSTER_GROUP, type RequestPlacement, type PlacementResolver, tokenOfRead } from './placement.ts';
import type { RemoteGroups } from './remote.ts';
import { type ReplicaReads, maxWaitOf } from './replica-reads.ts';
import type { ShardMap } from './shard-map.ts';
import type { Waits } from './waits.ts';
import type { ReadGate, ValueQueryName } from './read-gate.ts';

export interface ReadParts {
  readonly engine: Engine;
  readonly map: ShardMap;
  readonly places: PlacementResolver;
  readonly replicas: ReplicaReads;
  readonly remote: RemoteGroups;
  readonly waits: Waits;
  readonly gate: ReadGate;
}

/** Thread of a read: `read` is this one; `scan` is the reader thread, for long reads. */
type How = 'read' | 'scan';

export class Reads {
  readonly #parts: ReadParts;

  constructor(parts: ReadParts) {
    this.#parts = parts;
  }

  /** Reads a namespace if that is possible without waiting, and returns null otherwise. This is the hot path. */
  now<N extends QueryName>(namespace: string, query: Query<N>, call: Call): ReadResult<AnswerOf<N>> | null {
    const { gate, places, remote, replicas } = this.#parts;
    const place = places.now(namespace, tokenOfRead(call));
    const read = place !== null && remote.isHere(place.group) ? replicas.now(place, query, call) : null;
    return read === null ? null : gate.now(query, read, call);
  }

  /** Reads a namespace, and waits as long as the call demands and allows. */
  async read<N extends QueryName>(namespace: string, query: Query<N>, call: Call): Promise<ReadResult<AnswerOf<N>>> {
    return this.#reading(namespace, 'read', query, call);
  }

  /** Reads a namespace on the reader thread: for lists. */
  async scan<N extends QueryName>(namespace: string, query: Query<N>, call: Call): Promise<ReadResult<AnswerOf<N>>> {
    return this.#reading(namespace, 'scan', query, call);
  }

  async #reading<N extends QueryName>(namespace: string, how: How, query: Query<N>, call: Call): Promise<ReadResult<AnswerOf<N>>> {
    const { places, waits } = this.#parts;
    const startedMs = waits.monotonicMs();
    const deadlineMs = startedMs + maxWaitOf(call);
    const token = tokenOfRead(call);
    for (;;) {
      const place = await places.find(namespace, token, call, deadlineMs);
      try {
        const read = await this.#at(place, how, query, this.#within(call, deadlineMs));
        return { ...read, waitedMs: waits.monotonicMs() - startedMs };
      } catch (error) {
        if (!(error instanceof GroupMoved)) throw error;
        if (place.unexplained.length > 0) await places.findAgain(namespace, place, token, call, deadlineMs);
        await places.hold(namespace, error, call, deadlineMs);
      }
    }
  }

  async #at<N extends QueryName>(place: RequestPlacement, how: How, query: Query<N>, call: Call): Promise<ReadResult<AnswerOf<N>>> {
    const { gate, remote, replicas } = this.#parts;
    return gate.read(query, call, async (asked) => {
      if (!remote.isHere(place.group)) return remote.read(place, asked, call);
      try {
        return await replicas[how](place, asked, call);
      } catch (error) {
        if (!(error instanceof ReplicaBehind)) throw error;
        return remote.read(place, asked, linearizable(call));
      }
    });
  }

  /** The call with the time that is left until `deadlineMs`. */
  #within(call: Call, deadlineMs: number): Call {
    const { maxWaitMs } = call.consistency;
    return maxWaitMs === 0
      ? call
      : { ...call, consistency: { ...call.consistency, maxWaitMs: Math.max(1, this.#parts.waits.restMs(deadlineMs)) } };
  }

  /** Reads a whole group. The caller has waited for the registry with `PlacementResolver.ready`. */
  async ofGroup<N extends QueryName>(group: string, query: Query<N>, call: Call): Promise<ReadResult<AnswerOf<N>>> {
    return this.#at(this.#parts.places.ofGroup(group, tokenOfRead(call)), 'scan', query, call);
  }

  /** Reads what belongs to the whole cluster, which every node has a replica of. */
  async ofCluster<N extends QueryName>(query: Query<N>, call: Call, how: How = 'read'): Promise<ReadResult<AnswerOf<N>>> {
    const { places, waits } = this.#parts;
    const token = tokenOfRead(call);
    await places.ready(token, call, waits.monotonicMs() + maxWaitOf(call));
    return this.#at(places.ofGroup(CLUSTER_GROUP, token), how, query, call);
  }

  /** Reads what this node's replica has now, however old it is; null if there is no replica here. */
  peek<N extends Exclude<QueryName, ValueQueryName>>(namespace: string, query: Query<N>): ReadAnswer<N> | null {
    const { engine, map } = this.#parts;
    const group = map.place(namespace);
    return engine.view(group).condition === 'ok' ? engine.read(group, query) : null;
  }
}
