/** The registry as clients see it: groups, routes and moves. */
import type { Registry as RegistryAnswer, ShardMove, ShardPlacement } from '../../../lib/contract/schemas/shards.ts';
import type { Principal } from '../../auth/principal.ts';
import type { MoveRecord } from '../../shards/import.ts';
import type { Registry, RegistryMove } from '../../shards/registry.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { tokenOfRead } from '../../services/routing/placement.ts';
import { maxWaitOf } from '../../services/routing/replica-reads.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';

/** Refuses API keys that are limited to namespaces, because routes contain the names of others. */
function requireAllNamespaces(principal: Principal): void {
  requireRight(principal, 'read');
  if (principal.scope === null) return;
  throw new ServiceError('forbidden', `the key ${JSON.stringify(principal.name)} is limited to namespaces: routes name others too`);
}

/** The registry, at least as new as every version that the call demands. */
async function currentRegistry({ placements, reads, waits }: Services, call: Call): Promise<ReadResult<Registry>> {
  await placements.waitForRegistry(tokenOfRead(call), call, waits.monotonicMs() + maxWaitOf(call));
  return reads.readCluster({ type: 'registry' }, call);
}

export async function readRegistry(services: Services, call: Call): Promise<ReadResult<RegistryAnswer>> {
  requireAllNamespaces(call.principal);
  const read = await currentRegistry(services, call);
  const { epoch, groups, routes, partitions, ledger, moves } = read.data;
  const data: RegistryAnswer = {
    epoch,
    groups: groups.map(({ id, members, createdEpoch, state }) => ({
      id,
      members: members === null ? null : [...members],
      createdEpoch,
      state,
      partitions: partitions.filter((owner) => owner === id).length,
      routes: routes.filter(({ group }) => group === id).length,
    })),
    routes: routes.map(({ prefix, group }) => ({ prefix, group })),
    partitions: [...partitions],
    ledger: ledger.map(({ move, from, to, range, fromFinalIndex, toStartIndex, epoch: at }) => ({
      move,
      from,
      to,
      range: partsOf(range),
      fromFinalIndex,
      toStartIndex,
      epoch: at,
    })),
    moves: await Promise.all(moves.map(async (move) => withProgress(services, call, move))),
  };
  return { ...read, data };
}

export function partsOf(range: Registry['moves'][number]['range']): RegistryAnswer['ledger'][number]['range'] {
  return range.map(({ prefix, except, partitions }) => ({
    prefix,
    except: [...except],
    partitions: partitions === null ? null : [...partitions],
  }));
}

/** A move with what its two groups report of its progress. */
export async function withProgress(services: Services, call: Call, move: RegistryMove): Promise<ShardMove> {
  const [source, target] = await Promise.all([
    readMoveRecord(services, call, move.from, move.id),
    readMoveRecord(services, call, move.to, move.id),
  ]);
  const { id, from, to, epoch, phase, abort } = move;
  const summary = { id, from, to, range: partsOf(move.range), epoch, phase, abort };
  if (source === undefined || target === undefined) return { ...summary, step: null, rows: null, bytes: null };
  return { ...summary, step: stepOf(phase, source, target), rows: target?.rows ?? 0, bytes: target?.bytes ?? 0 };
}

function stepOf(phase: RegistryMove['phase'], source: MoveRecord | null, target: MoveRecord | null): NonNullable<ShardMove['step']> {
  if (phase === 'voided' || target?.state === 'voided' || target?.state === 'dropped') return 'voided';
  if (target?.state === 'owned') return 'taken';
  if (source?.state === 'fenced') return 'fenced';
  return target === null ? 'announced' : 'copying';
}

/** A group's record of a move; null if it has none, undefined if it cannot be reached. */
async function readMoveRecord(services: Services, call: Call, group: string, move: string): Promise<MoveRecord | null | undefined> {
  const eventualCall: Call = { ...call, consistency: { ...call.consistency, mode: 'eventual', token: [], maxWaitMs: 1_000 } };
  try {
    return (await services.reads.readGroup(group, { type: 'move', move }, eventualCall)).data;
  } catch (error) {
    if (error instanceof ServiceError) return undefined;
    throw error;
  }
}

export async function placementOf(services: Services, call: Call, namespace: string): Promise<ReadResult<ShardPlacement>> {
  requireNamespace(call.principal, 'read', namespace);
  const read = await currentRegistry(services, call);
  const { map } = services;
  map.refresh();
  const placement = map.placement(namespace);
  const data: ShardPlacement = {
    namespace,
    group: placement.group,
    by: placement.by,
    prefix: placement.by === 'prefix' ? placement.prefix : null,
    partition: placement.inPartition,
    move: placement.by === 'move' ? placement.move : null,
    epoch: map.epoch,
  };
  return { ...read, data };
}
