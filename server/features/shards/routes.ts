/** Routes of groups, routes and moves. */
import * as z from 'zod';
import { DryRunQuery } from '../../../lib/contract/schemas/queries.ts';
import * as shards from '../../../lib/contract/schemas/shards.ts';
import type { ChangeOutcome, ChangeTerms } from './change-registry.ts';
import * as change from './change-registry.ts';
import { placementOf, readRegistry } from './registry.ts';
import { type RouteResponse, readResponse, writeResponse } from '../../http/response.ts';
import type { ApiRequest } from '../../http/exchange.ts';
import { expectedEpoch } from '../../http/preconditions.ts';
import { route } from '../../http/route.ts';

/** 202 if moves have yet to follow, otherwise 200, also for plans. */
function responseOf(outcome: ChangeOutcome, doneStatus = 200): RouteResponse {
  if (outcome.kind === 'plan') return readResponse(outcome.read);
  return writeResponse(outcome.result, outcome.result.data.moves.length > 0 ? 202 : doneStatus);
}

const RESPONSES = {
  200: { description: 'Done; with `dryRun` a ShardPlan', schema: z.union([shards.ShardChange, shards.ShardPlan]) },
  202: { description: 'Announced: the data follows', schema: shards.ShardChange },
};

const HEADERS = { 'If-Match': 'Only if the registry is at this epoch, such as that of a plan' };

const termsOf = (request: ApiRequest, { dryRun }: DryRunQuery): ChangeTerms => ({ dryRun, epoch: expectedEpoch(request) });

/** Declarations that all changes share. */
const CHANGE_ROUTE = { right: 'admin', kind: 'write', query: DryRunQuery, headers: HEADERS, responses: RESPONSES } as const;

export const shardRoutes = [
  route({
    id: 'readRegistry',
    method: 'GET',
    path: '/api/v1/cluster/registry',
    right: 'read',
    kind: 'read',
    summary: 'Get the shard map',
    description: 'Groups, routes, partitions, and running and finished moves.',
    responses: { 200: { description: 'The registry', schema: shards.Registry } },
    handle: async ({ api, call }) => readResponse(await readRegistry(api.services, call)),
  }),
  route<shards.PlacementQuery>({
    id: 'placement',
    method: 'GET',
    path: '/api/v1/cluster/placement',
    right: 'read',
    kind: 'read',
    summary: 'Locate a namespace',
    description: 'Returns its group, and the route or partition that decides it.',
    query: shards.PlacementQuery,
    responses: { 200: { description: 'Where it lives', schema: shards.ShardPlacement } },
    handle: async ({ api, call, query }) => readResponse(await placementOf(api.services, call, query.namespace)),
  }),
  route<DryRunQuery, shards.CreateGroupRequest>({
    ...CHANGE_ROUTE,
    id: 'createGroup',
    method: 'POST',
    path: '/api/v1/cluster/groups',
    summary: 'Create a Raft group',
    description: '`dryRun=true` returns the plan.',
    body: shards.CreateGroupRequest,
    responses: { ...RESPONSES, 201: { description: 'Created', schema: shards.ShardChange } },
    handle: async ({ api, writeCall, request, query, body }) =>
      responseOf(await change.createGroup(api.services, writeCall(), body, termsOf(request, query)), 201),
  }),
  route<DryRunQuery>({
    ...CHANGE_ROUTE,
    id: 'deleteGroup',
    method: 'DELETE',
    path: '/api/v1/cluster/groups/:group',
    summary: 'Remove a Raft group',
    description: 'Nothing may be routed to it. `dryRun=true` returns the plan.',
    handle: async ({ api, writeCall, request, params, query }) =>
      responseOf(await change.retireGroup(api.services, writeCall(), params.group, termsOf(request, query))),
  }),
  route<DryRunQuery, shards.PutRouteRequest>({
    ...CHANGE_ROUTE,
    id: 'putRoute',
    method: 'PUT',
    path: '/api/v1/cluster/routes',
    summary: 'Route a prefix to a group',
    description: 'The namespaces that it covers move there. `dryRun=true` returns the plan.',
    body: shards.PutRouteRequest,
    handle: async ({ api, writeCall, request, query, body }) =>
      responseOf(await change.putRoute(api.services, writeCall(), body, termsOf(request, query))),
  }),
  route<DryRunQuery>({
    ...CHANGE_ROUTE,
    id: 'deleteRoute',
    method: 'DELETE',
    path: '/api/v1/cluster/routes/:prefix',
    summary: 'Delete a route',
    description: 'Its namespaces move to where they belong without it. `dryRun=true` returns the plan.',
    handle: async ({ api, writeCall, request, params, query }) =>
      responseOf(await change.deleteRoute(api.services, writeCall(), params.prefix, termsOf(request, query))),
  }),
  route<DryRunQuery, shards.MovePartitionsRequest>({
    ...CHANGE_ROUTE,
    id: 'movePartitions',
    method: 'POST',
    path: '/api/v1/cluster/partitions/move',
    summary: 'Move partitions to a group',
    description: '`dryRun=true` returns the plan.',
    body: shards.MovePartitionsRequest,
    handle: async ({ api, writeCall, request, query, body }) =>
      responseOf(await change.movePartitions(api.services, writeCall(), body, termsOf(request, query))),
  }),
  route<DryRunQuery>({
    ...CHANGE_ROUTE,
    id: 'rebalance',
    method: 'POST',
    path: '/api/v1/cluster/rebalance',
    summary: 'Rebalance partitions',
    description: 'Spreads them evenly over the groups. `dryRun=true` returns the plan.',
    handle: async ({ api, writeCall, request, query }) =>
      responseOf(await change.rebalance(api.services, writeCall(), termsOf(request, query))),
  }),
  route<DryRunQuery>({
    ...CHANGE_ROUTE,
    id: 'abortMove',
    method: 'DELETE',
    path: '/api/v1/cluster/moves/:id',
    summary: 'Cancel a move',
    headers: undefined,
    description: 'Has no effect once the move is decided.',
    handle: async ({ api, writeCall, params, query }) =>
      responseOf(await change.abortMove(api.services, writeCall(), params.id, query.dryRun)),
  }),
];
