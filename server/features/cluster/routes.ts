/** Routes about the cluster and this node. */
import * as cluster from '../../../lib/contract/schemas/cluster.ts';
import { ReplicaJournal } from '../../../lib/contract/schemas/journal.ts';
import { JournalQuery } from '../../../lib/contract/schemas/queries.ts';
import { clusterStatus, replicaJournal, transferLeader } from './cluster.ts';
import { finalizeUpgrade } from './finalize-upgrade.ts';
import { readability, readiness } from './readiness.ts';
import { plainResponse, bodyResponse, writeResponse } from '../../http/response.ts';
import { route } from '../../http/route.ts';

export const clusterRoutes = [
  route({
    id: 'clusterStatus',
    method: 'GET',
    path: '/api/v1/cluster',
    right: 'read',
    kind: 'node',
    summary: 'Get the cluster status',
    description: 'Health, nodes, groups and replicas as this node sees them.',
    responses: { 200: { description: 'The cluster', schema: cluster.ClusterStatus } },
    handle: async ({ api, call }) => plainResponse(await clusterStatus(api.statuses, call)),
  }),
  route<Record<string, never>, cluster.TransferLeaderRequest>({
    id: 'transferLeader',
    method: 'POST',
    path: '/api/v1/cluster/groups/:group/leader',
    right: 'admin',
    kind: 'node',
    whenBehind: 'forward',
    summary: 'Transfer leadership',
    description: 'Makes another voter the leader of a group.',
    body: cluster.TransferLeaderRequest,
    responses: { 200: { description: 'The node leads', schema: cluster.TransferLeaderAnswer } },
    handle: async ({ api, call, params, body }) =>
      plainResponse(await transferLeader(api.services, call, { group: params.group, node: body.node })),
  }),
  route({
    id: 'finalizeUpgrade',
    method: 'POST',
    path: '/api/v1/cluster/finalize-upgrade',
    right: 'admin',
    kind: 'write',
    summary: 'Finalize an upgrade',
    description:
      'Raises the command level of all groups. This cannot be undone: no node can be rolled back. Every member must be upgraded and respond. A repetition changes nothing.',
    responses: { 200: { description: 'The cluster has the newest level', schema: cluster.FinalizedUpgrade } },
    handle: async ({ api, writeCall }) => writeResponse(await finalizeUpgrade(api.services, writeCall())),
  }),
  route<JournalQuery>({
    id: 'replicaJournal',
    method: 'GET',
    path: '/api/v1/cluster/groups/:group/journal',
    right: 'read',
    kind: 'node',
    summary: 'Get the journal of a replica',
    description:
      'Elections, leaders, configurations and snapshots since the node started. With `index`: how long ago that entry was received, durable, committed and applied.',
    query: JournalQuery,
    responses: { 200: { description: 'Events since the node started, the newest 200', schema: ReplicaJournal } },
    handle: async ({ api, call, params, query }) =>
      plainResponse(await replicaJournal(api.services, call, { group: params.group, index: query.index })),
  }),
];

export const probeRoutes = [
  route({
    id: 'health',
    method: 'GET',
    path: '/health',
    right: 'open',
    kind: 'node',
    summary: 'Check liveness',
    description: 'Succeeds whenever the process responds.',
    responses: { 200: { description: 'It does', schema: cluster.Health } },
    handle: ({ api }) =>
      plainResponse({ status: 'ok', node: api.services.engine.nodeId, version: api.services.version }, 200, {
        'cache-control': 'no-store',
      }),
  }),
  route({
    id: 'readiness',
    method: 'GET',
    path: '/health/ready',
    right: 'open',
    kind: 'node',
    summary: 'Check readiness',
    description: 'Fails with the reasons if this node is not fully in service.',
    responses: { 200: { description: 'Ready', schema: cluster.Readiness }, 503: { description: 'Not ready', schema: cluster.Readiness } },
    handle: async ({ api }) => {
      const ready = await readiness(api.services);
      return plainResponse(ready, ready.status === 'ready' ? 200 : 503, { 'cache-control': 'no-store' });
    },
  }),
  route({
    id: 'readability',
    method: 'GET',
    path: '/health/readable',
    right: 'open',
    kind: 'node',
    summary: 'Check whether this node can serve reads',
    description: 'For load balancers: succeeds during a loss of quorum or an outage of the external log too.',
    responses: {
      200: { description: 'It can, also without a quorum or free disk space', schema: cluster.Readiness },
      503: { description: 'It has no usable replica', schema: cluster.Readiness },
    },
    handle: async ({ api }) => {
      const readable = await readability(api.services);
      return plainResponse(readable, readable.status === 'ready' ? 200 : 503, { 'cache-control': 'no-store' });
    },
  }),
  route({
    id: 'metrics',
    method: 'GET',
    path: '/metrics',
    right: 'read',
    kind: 'node',
    summary: 'Get metrics',
    description: 'In the text format of Prometheus.',
    responses: { 200: { description: 'Metrics', media: ['text/plain'] } },
    handle: async ({ api }) => {
      const text = await api.metrics.text(await api.services.engine.metrics());
      return bodyResponse({ kind: 'text', text, contentType: 'text/plain; version=0.0.4; charset=utf-8' }, null);
    },
  }),
];
