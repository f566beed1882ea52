/**
 * Applies changes of the registry in the log of `default`. `server/shards` has the rules; here they are applied to rows, with audit events.
 */
import { DEFAULT_GROUP } from '../../../../lib/contract/token.ts';
import type { AuditAction } from '../../../../lib/contract/model.ts';
import { must } from '../../../../lib/kernel/assert.ts';
import type { ConfState } from '../../../raft/types.ts';
import {
  type CreationContext,
  type RegistryChange,
  type RegistryRecord,
  abortMove,
  changeRoutes,
  createGroup,
  flipMove,
  isMoving,
  removeGroup,
  retireGroup,
  voidMove,
} from '../../../shards/changes.ts';
import type { RegistryLedgerRow, RegistryMove } from '../../../shards/registry.ts';
import type { Routing } from '../../../shards/types.ts';
import { ROUTE_SUBJECT_LEVEL } from '../../levels.ts';
import type { MemberInfo } from '../../member-info.ts';
import { parseRegistry, registryContent } from '../registry-content.ts';
import type { CommandResult, RegistryCommandBody } from '../../types.ts';
import type { ApplyContext } from '../../apply/context.ts';

function resultOf({ epoch }: RegistryRecord, moves: readonly RegistryMove[] = []): CommandResult {
  return { kind: 'registry', epoch, moves };
}

/** Description of a move in audit events. */
function moveLabel({ id, from, to }: RegistryMove): string {
  return `${id} from ${from} to ${to}`;
}

/** State of `default` for a group that is created by the present entry. */
function creationContextOf({ statements, position, progress }: ApplyContext): CreationContext {
  const row = must(statements.cluster.get(), 'a state has its cluster row');
  const confState = JSON.parse(row.confState) as ConfState;
  const members = JSON.parse(row.members) as readonly MemberInfo[];
  return {
    index: position.index,
    level: progress.level,
    voters: members.filter(({ id }) => confState.voters.includes(id)),
    joint: confState.votersOutgoing.length > 0,
  };
}

function computeChange(context: ApplyContext, registry: RegistryRecord, body: RegistryCommandBody): RegistryChange {
  switch (body.type) {
    case 'create-group':
      return createGroup(registry, body.id, body.members, creationContextOf(context));
    case 'retire-group':
      return retireGroup(registry, body.id);
    case 'remove-group': {
      const isArchived = context.statements.archiveRow.get({ group: body.id })?.complete === 1;
      return removeGroup(registry, body.id, isArchived);
    }
    case 'change-routes':
      return changeRoutes(registry, { routes: body.routes, partitions: body.partitions }, body.moves);
    case 'flip-move':
      return flipMove(registry, body.move);
    case 'void-move':
      return voidMove(registry, body.move);
    case 'abort-move':
      return abortMove(registry, body.move);
  }
}

const ACTIONS: { readonly [T in RegistryCommandBody['type']]: AuditAction } = {
  'create-group': 'group.created',
  'retire-group': 'group.retired',
  'remove-group': 'group.removed',
  'change-routes': 'routes.changed',
  'flip-move': 'move.completed',
  'void-move': 'move.voided',
  'abort-move': 'move.abort-requested',
};

const NAMED_ROUTES_MAX = 5;

/** Names the prefixes whose routes differ, and counts the partitions that do; undefined if nothing differs. */
function changedRoutes(before: Routing, after: Routing): string | undefined {
  const [old, now] = [before, after].map(({ routes }) => new Map(routes.map(({ prefix, group }) => [prefix, group])));
  const prefixes = [...new Set([...before.routes, ...after.routes].map(({ prefix }) => prefix))].filter(
    (prefix) => old?.get(prefix) !== now?.get(prefix),
  );
  const partitions = after.partitions.filter((group, at) => group !== before.partitions[at]).length;
  const names = prefixes.slice(0, NAMED_ROUTES_MAX);
  if (prefixes.length > names.length) names.push(`${prefixes.length - names.length} more`);
  if (partitions > 0) names.push(partitions === 1 ? '1 partition' : `${partitions} partitions`);
  return names.length === 0 ? undefined : names.join(', ');
}

/** Description of a change, in words. */
function auditMessageOf(before: RegistryRecord, after: RegistryRecord, body: RegistryCommandBody): string {
  if ('id' in body) return body.id;
  if ('move' in body) {
    const move = before.moves.find(({ id }) => id === body.move);
    return move === undefined ? body.move : moveLabel(move);
  }
  const moves = after.moves.map(moveLabel).join(', ');
  return `epoch ${after.epoch}: ${moves === '' ? 'nothing has to move' : `moves ${moves}`}`;
}

/** Whether a rewrite or purge goes through the groups. A move could carry rows past it, so the two exclude each other. */
export function isRewriting({ encryption, statements }: ApplyContext): boolean {
  return encryption.cursor !== null || statements.purges.unfinished.get() !== undefined;
}

export function refuseWhileMoving({ statements }: ApplyContext): CommandResult | null {
  const registry = parseRegistry(statements.registry.get());
  if (!isMoving(registry)) return null;
  const detail = 'a move or the removal of a group is in progress: retry when it has finished, or abort the move';
  return { kind: 'registry-refused', code: 'move-in-progress', epoch: registry.epoch, detail };
}

export function applyRegistry(context: ApplyContext, body: RegistryCommandBody): CommandResult {
  const { statements } = context;
  const registry = parseRegistry(statements.registry.get());
  const refuse = (code: 'epoch-changed' | 'invalid-registry' | 'rewrite-in-progress', detail: string): CommandResult => ({
    kind: 'registry-refused',
    code,
    epoch: registry.epoch,
    detail,
  });
  if (context.group !== DEFAULT_GROUP)
    return refuse('invalid-registry', `the registry is kept by ${DEFAULT_GROUP}, not by ${context.group}`);
  if ('expectedEpoch' in body && body.expectedEpoch !== registry.epoch)
    return refuse('epoch-changed', `the registry has epoch ${registry.epoch}, the change was made from epoch ${body.expectedEpoch}`);
  // A repeated flip finds the row of the first one.
  if (body.type === 'flip-move' && statements.ledgerRow.get({ move: body.move }) !== undefined) return resultOf(registry);

  const outcome = computeChange(context, registry, body);
  if (outcome.kind === 'same') return resultOf(registry);
  if (outcome.kind === 'refused') {
    const { code, detail } = outcome;
    return { kind: 'registry-refused', code, epoch: registry.epoch, detail };
  }
  const after = outcome.registry;
  if ((body.type === 'change-routes' || body.type === 'retire-group') && isMoving(after) && isRewriting(context))
    return refuse(
      'rewrite-in-progress',
      'values are being re-encrypted or purged: retry when the encryption status shows that this has finished',
    );
  statements.putRegistry.run({ epoch: after.epoch, content: registryContent(after) });
  if (body.type === 'flip-move') writeLedger(context, registry, after.epoch, body);
  const routes =
    body.type === 'change-routes' && context.progress.level >= ROUTE_SUBJECT_LEVEL ? changedRoutes(registry, after) : undefined;
  const message = auditMessageOf(registry, after, body);
  context.audit({
    action: ACTIONS[body.type],
    subject: 'id' in body ? body.id : 'move' in body ? body.move : routes,
    message: routes === undefined ? message : `${routes}: ${message}`,
  });
  return resultOf(after, body.type === 'change-routes' ? after.moves : []);
}

function writeLedger(
  context: ApplyContext,
  before: RegistryRecord,
  epoch: number,
  { move: id, fromFinalIndex, toStartIndex }: Extract<RegistryCommandBody, { type: 'flip-move' }>,
): void {
  const move = before.moves.find((one) => one.id === id);
  if (move === undefined) return;
  const { from, to, range } = move;
  const row: RegistryLedgerRow = { move: id, from, to, range, fromFinalIndex, toStartIndex, epoch };
  context.statements.insertLedger.run({ epoch, move: id, content: JSON.stringify(row) });
}
