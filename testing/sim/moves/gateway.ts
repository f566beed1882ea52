/** One process of a simulated node as clients see it, with its driver of moves. It uses the real routing, reads and shard job. */
import { COMMAND_LEVEL_FLOOR } from '../../../lib/contract/command-levels.ts';
import type { ConsensusNode } from '../../../server/replica/consensus-node.ts';
import { type Routing, createRouting } from '../../../server/services/routing/routing.ts';
import type { MoveProgress } from '../../../server/features/shards/move-attempt.ts';
import { ShardJob } from '../../../server/features/shards/job.ts';
import { EngineGroupClient } from '../../../server/services/routing/group-client.ts';
import type { RemoteGroups } from '../../../server/services/routing/remote.ts';
import type { ShardMap } from '../../../server/services/routing/shard-map.ts';
import type { SimNode } from '../sim-node.ts';
import { SimEngine } from './sim-engine.ts';
import { valueGate } from '../../../server/features/restricted/gate.ts';
import { ReadAudit } from '../../../server/features/restricted/read-audit.ts';

/** Between two steps of the driver: shorter than in a real node, whose moves have hours to come. */
const STEP_MS = 30;

export interface GatewayEvents {
  readonly progress: (progress: MoveProgress) => void;
  readonly failed: (error: unknown) => void;
}

export class Gateway {
  readonly engine: SimEngine;
  readonly map: ShardMap;
  readonly reads: Routing['reads'];

  constructor(node: SimNode, consensus: ConsensusNode, { progress, failed }: GatewayEvents) {
    const monotonicMs = (): number => node.monotonicMs();
    this.engine = new SimEngine(node, consensus);
    const routing = createRouting(
      this.engine.asEngine,
      { defaultConsistency: 'eventual', waitersMax: 100, readCacheBytes: 2 ** 20, staleMsMax: { voter: 0, readReplica: 0 } },
      monotonicMs,
      valueGate(new ReadAudit(this.engine.asEngine, monotonicMs)),
    );
    this.map = routing.map;
    this.reads = routing.reads;
    // Every node comes to have a replica of every group in these worlds; until it has, its driver does not reach it.
    const remote = { isHere: () => true } as Pick<RemoteGroups, 'isHere'> as RemoteGroups;
    const stopping = new AbortController().signal;
    const driver = new ShardJob({
      groupClient: new EngineGroupClient({ engine: this.engine.asEngine, lag: routing.lag, remote, monotonicMs, stopping }),
      onProgress: progress,
      onRetired: () => undefined,
      onFailure: (_move, error) => failed(error),
    });
    const drive = (): void => {
      driver.step().then(later, failed);
    };
    const later = (): void => {
      if (this.engine.alive) node.run(drive, STEP_MS);
    };
    later();
  }

  /** A new group takes requests once its level has been raised. */
  serves(group: string): boolean {
    return this.engine.view(group).level >= COMMAND_LEVEL_FLOOR;
  }
}
