/** Changes of where namespaces live. Each changes the registry, or returns the plan for that; the data then follows by moves. */
import { unreachable } from '../../../lib/kernel/assert.ts';
import type {
  CreateGroupRequest,
  MovePartitionsRequest,
  PutRouteRequest,
  ShardChange,
  ShardPlan,
} from '../../../lib/contract/schemas/shards.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import {
  type RefusedChange,
  type RegistryChange,
  type RegistryRecord,
  abortMove as abort,
  changeRoutes,
  validateCreation,
  planChange,
  retireGroup as retire,
  validateRouting,
} from '../../shards/changes.ts';
import { balance } from '../../shards/plan.ts';
import type { Registry } from '../../shards/registry.ts';
import type { Routing } from '../../shards/types.ts';
import type { CommandBody } from '../../state/types.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { ServiceError } from '../../services/errors.ts';
import { mergeReadFacts } from '../../services/lists/fan-out.ts';
import { requireCluster } from '../../services/guards.ts';
import { partsOf } from './registry.ts';
import { type AppliedWrite, writeCommand, writeDeadline } from '../../services/write/write-command.ts';
import { callForAttempt } from '../../services/write/attempts.ts';

/** Maximum number of attempts at a change of the registry that other changes keep overtaking. */
const ATTEMPTS_MAX = 4;

/** Outcome of a change, or its plan. */
export type ChangeOutcome =
  | { readonly kind: 'done'; readonly result: WriteResult<ShardChange> }
  | { readonly kind: 'plan'; readonly read: ReadResult<ShardPlan> };

export interface ChangeTerms {
  readonly dryRun: boolean;
  /** Epoch that the registry must have; null for no condition. */
  readonly epoch: number | null;
}

/** Returns the command that makes a change, or the routing that it results in. */
type Change = (registry: Registry) => CommandBody | Routing;

export async function createGroup(
  services: Services,
  call: WriteCall,
  body: CreateGroupRequest,
  terms: ChangeTerms,
): Promise<ChangeOutcome> {
  if (services.engine.hasOneGroup)
    throw new ServiceError('engine-unsupported', 'a store keeps the log of this cluster: all namespaces live in its one group, default');
  const { id, members } = body;
  const memberIds = services.engine.members().map(({ node }) => node);
  const unknownMember = members?.find((node) => !memberIds.includes(node));
  if (unknownMember !== undefined)
    throw new ServiceError('member-not-found', `there is no member ${unknownMember}; the members are ${memberIds.toSorted().join(', ')}`);
  const uniqueMembers = members === undefined ? null : [...new Set(members)];
  return changeRegistry(services, call, terms, ({ epoch }) => ({
    type: 'create-group',
    expectedEpoch: epoch,
    id,
    members: uniqueMembers,
  }));
}

export async function retireGroup(services: Services, call: WriteCall, id: string, terms: ChangeTerms): Promise<ChangeOutcome> {
  return changeRegistry(services, call, terms, ({ epoch }) => ({ type: 'retire-group', expectedEpoch: epoch, id }));
}

export async function putRoute(
  services: Services,
  call: WriteCall,
  { prefix, group }: PutRouteRequest,
  terms: ChangeTerms,
): Promise<ChangeOutcome> {
  return changeRegistry(services, call, terms, ({ routes, partitions }) => ({
    routes: [...routes.filter((route) => route.prefix !== prefix), { prefix, group }],
    partitions,
  }));
}

export async function deleteRoute(services: Services, call: WriteCall, prefix: string, terms: ChangeTerms): Promise<ChangeOutcome> {
  return changeRegistry(services, call, terms, ({ routes, partitions }) => {
    if (!routes.some((route) => route.prefix === prefix)) throw new ServiceError('route-not-found', `there is no route for ${prefix}`);
    return { routes: routes.filter((route) => route.prefix !== prefix), partitions };
  });
}

export async function movePartitions(
  services: Services,
  call: WriteCall,
  { partitions, to }: MovePartitionsRequest,
  terms: ChangeTerms,
): Promise<ChangeOutcome> {
  const moved = new Set(partitions);
  return changeRegistry(services, call, terms, (registry) => ({
    routes: registry.routes,
    partitions: registry.partitions.map((group, partition) => (moved.has(partition) ? to : group)),
  }));
}

/** Spreads the partitions evenly over all active groups, and moves as few as possible. */
export async function rebalance(services: Services, call: WriteCall, terms: ChangeTerms): Promise<ChangeOutcome> {
  return changeRegistry(services, call, terms, ({ groups, routes, partitions }) => {
    const active = groups.filter(({ state }) => state === 'active').map(({ id }) => id);
    return { routes, partitions: balance(partitions, active) };
  });
}

export async function abortMove(services: Services, call: WriteCall, move: string, dryRun: boolean): Promise<ChangeOutcome> {
  return changeRegistry(services, call, { dryRun, epoch: null }, () => ({ type: 'abort-move', move }));
}

async function changeRegistry(services: Services, call: WriteCall, { dryRun, epoch }: ChangeTerms, change: Change): Promise<ChangeOutcome> {
  requireCluster(call.principal);
  const deadlineMs = writeDeadline(services, call);
  for (let attempt = 1; ; attempt += 1) {
    // The registry is read linearizably, because the change starts from its newest state.
    const linearizableCall: Call = { ...call, consistency: { ...call.consistency, mode: 'linearizable' } };
    const read = await services.reads.readCluster({ type: 'registry' }, linearizableCall);
    const registry = read.data;
    const isOutdated = epoch !== null && epoch !== registry.epoch;
    if (isOutdated && (dryRun || epoch > registry.epoch)) throw epochConflict(registry.epoch);
    // The log refuses the command of an earlier epoch, unless it has the result of an attempt with the same idempotency key.
    const desired = isOutdated ? registry : change(registry);
    const body = 'type' in desired ? desired : routesCommand({ ...registry, epoch: epoch ?? registry.epoch }, desired);
    if (dryRun) {
      const refused = await predictRefusal(services, registry, body);
      if (refused !== null) throw refusalError(registry, { ...refused, epoch: registry.epoch });
      return { kind: 'plan', read: await planOf(services, call, { ...read, data: registry }, body) };
    }
    const written = await writeCommand(services, callForAttempt(call, attempt), { namespace: null, body, frees: false }, deadlineMs);
    const { data } = written;
    services.map.refresh();
    if (data.kind === 'registry') return { kind: 'done', result: toResult(written, data) };
    if (data.kind === 'refused' && data.code === 'idempotency-key-reused')
      throw new ServiceError(
        'idempotency-key-reused',
        'this Idempotency-Key was used with another body: use a new key for another request',
      );
    if (data.kind !== 'registry-refused') throw new TypeError(`a change of the registry was answered with ${data.kind}`);
    if (data.code === 'epoch-changed' && epoch !== null) throw epochConflict(data.epoch);
    if (data.code !== 'epoch-changed' || attempt === ATTEMPTS_MAX) throw refusalError(registry, data);
  }
}

function epochConflict(epoch: number): ServiceError {
  return new ServiceError('version-conflict', `the registry is at epoch ${epoch}`, { epoch });
}

function routesCommand(registry: Registry, desired: Routing): CommandBody {
  const validationError = validateRouting(registry, desired);
  if (validationError !== null) throw new ServiceError('invalid-routing', validationError);
  const moves = planChange(registry, desired);
  return { type: 'change-routes', expectedEpoch: registry.epoch, routes: desired.routes, partitions: desired.partitions, moves };
}

function toResult(written: AppliedWrite, { epoch, moves }: Extract<AppliedWrite['data'], { kind: 'registry' }>): WriteResult<ShardChange> {
  const version = formatVersion(written.group, written.position);
  const announced = moves.map(({ id, from, to, range }) => ({ id, from, to, range: partsOf(range) }));
  return { ...written, data: { version, epoch, moves: announced } };
}

/** The reason for which the state machine would refuse the change; null if it would accept it. */
async function predictRefusal({ engine }: Services, registry: Registry, body: CommandBody): Promise<RefusedChange | null> {
  // The undo of the previous change plays no part in validating the next one.
  const record: RegistryRecord = { ...registry, undo: null };
  const refusalOf = (outcome: RegistryChange): RefusedChange | null => (outcome.kind === 'refused' ? outcome : null);
  switch (body.type) {
    case 'create-group': {
      const { groups } = await engine.status();
      const members = groups.find(({ id }) => id === CLUSTER_GROUP)?.members ?? [];
      const voters = members.filter(({ voter }) => voter).map(({ node }) => node);
      return validateCreation(record, { id: body.id, members: body.members, voters, joint: false });
    }
    case 'retire-group':
      return refusalOf(retire(record, body.id));
    case 'change-routes':
      return refusalOf(changeRoutes(record, body, body.moves));
    case 'abort-move':
      return refusalOf(abort(record, body.move));
    default:
      return null;
  }
}

/** The plan of a change, with the sizes of its moves as the groups that now keep the data count them. */
async function planOf(services: Services, call: Call, read: ReadResult<Registry>, body: CommandBody): Promise<ReadResult<ShardPlan>> {
  const moves = body.type === 'change-routes' ? body.moves : [];
  const eventualCall: Call = { ...call, consistency: { ...call.consistency, mode: 'eventual', token: [] } };
  const sizes = await Promise.all(
    moves.map(async ({ from, range }) => services.reads.readGroup(from, { type: 'rangeSize', range }, eventualCall)),
  );
  const planned = moves.map(({ from, to, range }, at) => {
    const { namespaces = 0, entries = 0, revisions = 0, bytes = 0 } = sizes[at]?.data ?? {};
    return { from, to, range: partsOf(range), namespaces, entries, rows: revisions, bytes };
  });
  const total = (count: 'rows' | 'bytes'): number => planned.reduce((sum, move) => sum + move[count], 0);
  const data: ShardPlan = { dryRun: true, epoch: read.data.epoch, moves: planned, rows: total('rows'), bytes: total('bytes') };
  return { ...mergeReadFacts([read]), data };
}

function refusalError(registry: Registry, { code, detail, epoch }: RefusedChange & { readonly epoch: number }): ServiceError {
  switch (code) {
    case 'epoch-changed':
      return new ServiceError('registry-changed', detail, { epoch, retryAfterMs: 100 });
    case 'move-in-progress': {
      const move = registry.moves.find(({ phase }) => phase === 'announced')?.id;
      return new ServiceError('move-in-progress', detail, { epoch, ...(move === undefined ? {} : { move }) });
    }
    case 'invalid-registry':
      return new ServiceError('invalid-routing', detail, { epoch });
    case 'member-change-pending':
      return new ServiceError(code, detail, { epoch, retryAfterMs: 500 });
    case 'rewrite-in-progress':
    case 'group-exists':
    case 'group-not-found':
    case 'group-in-use':
    case 'too-many-groups':
    case 'move-not-found':
    case 'nothing-to-change':
      return new ServiceError(code, detail, { epoch });
    default:
      return unreachable(code);
  }
}
