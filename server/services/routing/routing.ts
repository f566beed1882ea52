/** Builds the objects through which every request reads and writes the state. */
import type { MonotonicMs } from '../../clock/clock.ts';
import type { Timers } from '../../engine/timers.ts';
import type { Engine } from '../../engine/types.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import { EngineGroupClient } from './group-client.ts';
import type { ServiceSettings } from '../settings.ts';
import { Lag } from './lag.ts';
import { PlacementResolver } from './placement.ts';
import { Reads, type ReadDependencies } from './read.ts';
import { RemoteGroups } from './remote.ts';
import { ReplicaReads } from './replica-reads.ts';
import { ShardMap } from './shard-map.ts';
import { Waits } from './waits.ts';
import { Rules } from '../rules/rules.ts';
import { type GateFactory, waitForRules } from './read-gate.ts';

export interface Routing extends ReadDependencies {
  readonly lag: Lag;
  /** Reads of namespaces and groups, on whichever node their replicas are. */
  readonly reads: Reads;
  /** Returns a client that reads and proposes as the node itself, without access checks, until `stopping` aborts. */
  readonly groupClient: (stopping: AbortSignal) => GroupClient;
  readonly rules: Rules;
  readonly staleMsMax: ServiceSettings['staleMsMax'];
}

/**
 * Builds the routing objects of one node.
 *
 * @param monotonicMs monotonic clock, milliseconds
 */
export function createRouting(
  engine: Engine,
  settings: Pick<ServiceSettings, 'waitersMax' | 'defaultConsistency' | 'readCacheBytes' | 'staleMsMax'>,
  monotonicMs: () => MonotonicMs,
  createGate: GateFactory,
  timers?: Timers,
): Routing {
  const waits = new Waits(settings.waitersMax, monotonicMs, timers);
  const map = new ShardMap(engine, monotonicMs);
  const remote = new RemoteGroups(engine, map, monotonicMs);
  const lag = new Lag(engine);
  const placements = new PlacementResolver({ engine, map, waits, lag }, remote);
  const replicas = new ReplicaReads(engine, waits, lag, settings);
  const rules = new Rules(engine, monotonicMs);
  const gate = createGate(rules, async (epoch, call) => waitForRules({ engine, lag, rules, waits }, epoch, call));
  const reads = new Reads({ engine, map, placements, replicas, remote, waits, gate });
  const groupClient = (stopping: AbortSignal): GroupClient => new EngineGroupClient({ engine, lag, remote, monotonicMs, stopping });
  return { engine, groupClient, waits, lag, map, placements, reads, replicas, remote, rules, gate, staleMsMax: settings.staleMsMax };
}
