/** Schemas of the cluster's status, health and leadership. */
import * as z from 'zod';
import type * as cluster from '../cluster.ts';
import { BaseUrl, HostPort, NodeId } from './common.ts';
import { NodeEncryption } from './encryption.ts';
import { commandsIn } from './commands.ts';

const count = z.int().min(0);
const ms = z.number().min(0);

export const Reason = z
  .object({
    code: z.string(),
    text: z.string(),
    help: z.string(),
    commands: commandsIn('help'),
    node: z.string().optional(),
    group: z.string().optional(),
  })
  .meta({ id: 'Reason' }) satisfies z.ZodType<cluster.Reason>;
export type Reason = cluster.Reason;

export const NodeRow = z
  .object({
    id: z.string(),
    url: z.string(),
    state: z.enum(['live', 'suspect', 'unreachable', 'joining']),
    version: z.string().nullable(),
    uptimeMs: ms.nullable(),
    dataBytes: count.nullable(),
    diskFreeBytes: count.nullable(),
    lastContactMs: ms.nullable(),
    ageMs: ms,
    peer: z.string().optional(),
    incarnation: z.string().optional(),
    build: z.string().optional(),
    replaces: z.string().optional(),
    readReplica: z.boolean().optional(),
    levelMax: count.optional().meta({ description: 'Highest command level that its program knows' }),
    autoFinalize: z.boolean().optional().meta({ description: 'Its setting `auto-finalize`' }),
    encryption: NodeEncryption.optional(),
  })
  .meta({ id: 'Node' }) satisfies z.ZodType<cluster.NodeRow>;
export type NodeRow = cluster.NodeRow;

export const ReplicaRow = z
  .object({
    node: z.string(),
    role: z.enum(['leader', 'follower', 'candidate', 'learner', 'read-replica', 'quarantined']),
    voter: z.boolean(),
    term: count,
    lastIndex: count,
    commitIndex: count,
    appliedIndex: count,
    lagEntries: count.nullable(),
    lagMs: ms.nullable(),
    lastContactMs: ms.nullable(),
    snapshotIndex: count,
    ageMs: ms,
  })
  .meta({ id: 'Replica' }) satisfies z.ZodType<cluster.ReplicaRow>;
export type ReplicaRow = cluster.ReplicaRow;

export const GroupStatus = z
  .object({
    id: z.string(),
    leader: z.string().nullable(),
    term: count,
    commitIndex: count,
    members: z.array(ReplicaRow),
    change: z.object({ from: z.array(z.string()), to: z.array(z.string()) }).optional(),
  })
  .meta({ id: 'Group' }) satisfies z.ZodType<cluster.GroupStatus>;
export type GroupStatus = cluster.GroupStatus;

export const LogStore = z
  .object({
    name: z.string(),
    replicated: z.boolean(),
    membersHidden: z.boolean().optional(),
    hidden: z.array(z.enum(['system', 'timeline'])).optional(),
    format: count.optional(),
    from: count,
    snapshotIndex: count.nullable(),
  })
  .meta({ id: 'LogStore' }) satisfies z.ZodType<cluster.LogStore>;

const PendingUpgrade = z
  .object({
    level: count.meta({ description: 'Command level after the finalization' }),
    features: z.array(z.string()).meta({ description: 'The main features that wait for it' }),
    rollbackTo: z
      .string()
      .nullable()
      .meta({ description: 'Release to which all nodes can return with every write; null if that is not certain' }),
    canFinalize: z.boolean().meta({ description: 'All members respond, and know `level`' }),
  })
  .meta({ id: 'PendingUpgrade', description: 'An upgrade that waits for an administrator to finalize it' });

export const ClusterStatus = z
  .object({
    cluster: z.object({
      id: z.string(),
      lineage: z.string(),
      name: z.string(),
      level: count,
      upgrade: PendingUpgrade.optional(),
      verdict: z.enum(['healthy', 'degraded', 'unavailable']),
      reasons: z.array(Reason),
      canLose: count,
      peerTls: z.boolean().optional(),
      store: LogStore.nullable()
        .optional()
        .meta({ description: 'The store that keeps the log instead of the nodes; absent when they keep it themselves' }),
    }),
    node: z.string(),
    nodes: z.array(NodeRow),
    groups: z.array(GroupStatus),
  })
  .meta({ id: 'ClusterStatus' }) satisfies z.ZodType<cluster.ClusterStatus>;
export type ClusterStatus = cluster.ClusterStatus;

export const FinalizedUpgrade = z
  .object({
    level: count.meta({ description: 'Command level of the cluster' }),
    changed: z.boolean().meta({ description: 'False if the cluster had this level already' }),
  })
  .meta({ id: 'FinalizedUpgrade' });
export type FinalizedUpgrade = z.infer<typeof FinalizedUpgrade>;

export const TransferLeaderRequest = z.strictObject({ node: NodeId }).meta({ id: 'TransferLeaderRequest' });
export type TransferLeaderRequest = z.infer<typeof TransferLeaderRequest>;

export const TransferLeaderAnswer = z.object({ group: z.string(), leader: z.string() }).meta({ id: 'TransferLeaderAnswer' });
export type TransferLeaderAnswer = z.infer<typeof TransferLeaderAnswer>;

export const AddMemberRequest = z
  .strictObject({
    id: NodeId.meta({ description: 'Name of the node that is to join' }),
    peer: HostPort.meta({ description: 'Address of its peer port, as the other nodes reach it: host:port' }),
    url: BaseUrl.meta({ description: 'Base URL of its public port, as clients reach it' }),
    replaces: NodeId.optional().meta({
      description: 'The member whose place it takes. Its own name: the disk of that node was lost, and the new one begins empty',
    }),
    readReplica: z.boolean().optional().meta({ description: 'It serves reads and forwards writes, but never votes' }),
  })
  .refine(({ replaces, readReplica }) => replaces === undefined || readReplica !== true, {
    path: ['readReplica'],
    error: 'a replacement gets the role of the member that it replaces: leave readReplica out',
  })
  .meta({ id: 'AddMemberRequest' });
export type AddMemberRequest = z.infer<typeof AddMemberRequest>;

export const AddMemberAnswer = z
  .object({
    id: z.string(),
    peer: z.string(),
    url: z.string(),
    incarnation: z.string().meta({ description: 'Distinguishes this member from every earlier and later one with the same name' }),
    replaces: z.string().nullable(),
    role: z.enum(['learner', 'read-replica']).meta({ description: 'A learner becomes a voter by itself when it has caught up' }),
    version: z.string(),
  })
  .meta({ id: 'AddMemberAnswer' });
export type AddMemberAnswer = z.infer<typeof AddMemberAnswer>;

export const MemberRoleRequest = z.strictObject({ role: z.enum(['voter', 'read-replica']) }).meta({ id: 'MemberRoleRequest' });
export type MemberRoleRequest = z.infer<typeof MemberRoleRequest>;

export const MemberRole = z
  .object({ id: z.string(), role: MemberRoleRequest.shape.role, changed: z.boolean(), version: z.string() })
  .meta({ id: 'MemberRole' });
export type MemberRole = z.infer<typeof MemberRole>;

export const RemoveMemberAnswer = z
  .object({ id: z.string(), incarnation: z.string(), version: z.string() })
  .meta({ id: 'RemoveMemberAnswer' });
export type RemoveMemberAnswer = z.infer<typeof RemoveMemberAnswer>;

const hex = (chars: number): z.ZodString => z.string().regex(new RegExp(`^[0-9a-f]{${chars}}$`), `expected ${chars} hexadecimal digits`);

/**
 * Request of a node that wants to join. It proves that the node knows the cluster secret, and the response contains the same proof for the
 * other side.
 */
export const JoinRequest = z
  .strictObject({
    id: NodeId,
    nonce: hex(64).meta({ description: 'A new random value for every request' }),
    proof: hex(64).meta({ description: 'HMAC over the request, under a key derived from the cluster secret' }),
  })
  .meta({ id: 'JoinRequest' });
export type JoinRequest = z.infer<typeof JoinRequest>;

export const JoinAnswer = z
  .object({
    cluster: z.string(),
    peers: z.array(z.object({ id: z.string(), peer: z.string() })),
    proof: z.string().meta({ description: 'The same over the nonce and this answer' }),
  })
  .meta({ id: 'JoinAnswer' });
export type JoinAnswer = z.infer<typeof JoinAnswer>;

export const Health = z.object({ status: z.literal('ok'), node: z.string(), version: z.string() }).meta({ id: 'Health' });
export type Health = z.infer<typeof Health>;

export const Readiness = z
  .object({
    status: z.enum(['ready', 'not-ready']),
    node: z.string(),
    checks: z.array(z.object({ name: z.string(), ok: z.boolean(), detail: z.string() })),
    failing: z.array(z.string()).meta({ description: 'Names of the checks that fail' }),
  })
  .meta({ id: 'Readiness' });
export type Readiness = z.infer<typeof Readiness>;

export const LabRequest = z
  .strictObject({
    holdApply: z.boolean().optional(),
    dropPeers: z.array(NodeId).max(64).optional(),
    clockOffsetMs: z.int().min(-86_400_000).max(86_400_000).optional(),
  })
  .meta({ id: 'LabRequest' });
export type LabRequest = z.infer<typeof LabRequest>;

export const LabState = z
  .object({ holdApply: z.boolean(), dropPeers: z.array(z.string()), clockOffsetMs: z.number() })
  .meta({ id: 'LabState' });
export type LabState = z.infer<typeof LabState>;
