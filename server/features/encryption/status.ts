/** The status of encryption, rewrites, purges and scrubs, from the states of the groups and the reports of the nodes. */
import type { ClusterStatus, NodeRow } from '../../../lib/contract/cluster.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import { keysOnlyInMemory } from '../../../lib/contract/encryption-warnings.ts';
import type { EncryptionStatus } from '../../../lib/contract/schemas/encryption.ts';
import { type Sentence, cliCommand, commandsField, sentence, textOf } from '../../../lib/contract/sentence.ts';
import { mayAdminister } from '../../auth/principal.ts';
import { EncryptionError } from '../../libraries/encryption/envelope.ts';
import type { QueryResult, EncryptionState } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireRight } from '../../services/guards.ts';
import { hasWebhooksToEncrypt } from '../webhooks/reencrypt.ts';

/** The encryption state of each group; null if it could not be read. */
export type GroupStates = ReadonlyMap<string, QueryResult<'encryption'> | null>;

/** Reasons of the cluster status that stop a rewrite or a purge. */
const OBSTACLES = /^(?:encryption-key-missing|no-leader|storage-full|writes-stalled|store-unreachable|store-refuses-writes)$/;

export function isReachable({ ageMs, version }: NodeRow): boolean {
  return ageMs === 0 && version !== null;
}

/** Whether a node has reported that all its replicas are scrubbed. An old report counts, because a scrub is never undone. */
export function hasScrubbed({ encryption }: NodeRow, states: GroupStates): boolean {
  return [...states].every(([group, state]) => {
    const scrubbed = encryption === undefined ? 0 : (encryption.scrubbed[group] ?? Infinity);
    return state !== null && scrubbed >= state.scrubIndex;
  });
}

function keysOf({ keyId, previousKeyIds }: EncryptionState, nodes: readonly NodeRow[]): EncryptionStatus['keys'] {
  const reachable = nodes
    .filter(isReachable)
    .map((node) => ({ id: node.id, keyIds: node.encryption?.keyIds ?? [], inMemory: keysOnlyInMemory(node) }));
  const ids = new Set([...(keyId === null ? [] : [keyId]), ...previousKeyIds, ...reachable.flatMap(({ keyIds }) => keyIds)]);
  return [...ids].map((id) => {
    const onlyInMemoryOn = reachable.filter(({ inMemory }) => inMemory.includes(id)).map((node) => node.id);
    return {
      id,
      state: id === keyId ? 'active' : previousKeyIds.includes(id) ? 'in-use' : 'unused',
      missingOn: reachable.filter(({ keyIds }) => !keyIds.includes(id)).map((node) => node.id),
      ...(onlyInMemoryOn.length === 0 ? {} : { onlyInMemoryOn }),
    };
  });
}

function scrubWaitReason(node: NodeRow, { cluster }: ClusterStatus): Sentence | string | null {
  const { id, encryption } = node;
  // Without a quorum, the disk of this node may hold the only copy of acknowledged writes.
  const advice = cluster.reasons.some(({ code }) => code === 'no-leader')
    ? sentence`Keep its disk, and restore the quorum first: see ${cliCommand('status')}.`
    : 'If it is lost, remove the member, and erase its disk once that has succeeded.';
  if (!isReachable(node)) return sentence`Node ${id} does not respond. It scrubs when it returns. ${advice}`;
  if (cluster.reasons.some((reason) => reason.node === id && reason.code === 'replica-quarantined'))
    return sentence`Node ${id} cannot scrub a quarantined replica. ${advice}`;
  if (typeof encryption?.detail !== 'string' || encryption.scrub === 'queued') return null;
  return `The scrub of ${id} has not finished: ${encryption.detail}.`;
}

/** Reads the page at which a rewrite stands, as the driver does, to find a value that stops it. */
async function rewriteWaitReasons(groupClient: GroupClient, call: Call, states: GroupStates): Promise<readonly string[]> {
  for (const [group, state] of states) {
    try {
      if (state !== null && state.cursor !== null) await groupClient.read(group, { type: 'rewritePage' }, 0);
    } catch (error) {
      if (!(error instanceof EncryptionError)) throw error;
      const cause = mayAdminister(call.principal.grants) ? error.message : 'a value cannot be decrypted';
      if (error.code === 'decryption-failed')
        return [`The rewrite has stopped, because ${cause}. Replace the value and purge that revision.`];
    }
  }
  return [];
}

export async function encryptionStatus(services: Services, call: Call): Promise<ReadResult<EncryptionStatus>> {
  requireRight(call.principal, 'read');
  const { engine, reads, map } = services;
  const read = await reads.readCluster({ type: 'encryption' }, call);
  const { keyId, epoch, cursor, isScrubDue } = read.data;
  const isPurging = engine.read(read.group, { type: 'purges' }).data.length > 0;
  const groupClient = services.groupClient(call.disconnectSignal());
  const query = { type: 'encryption', epoch: cursor === null ? 0 : epoch } as const;
  const states: GroupStates = new Map(
    await Promise.all(
      (isScrubDue ? map.groups : []).map(async (group) => [group, (await groupClient.read(group, query, 0))?.data ?? null] as const),
    ),
  );
  const status = await engine.status();
  const isRewriting = cursor !== null || isPurging || hasWebhooksToEncrypt(engine, keyId);
  const scrubOf = (node: NodeRow): EncryptionStatus['nodes'][number]['scrub'] => {
    const reportedScrub = isReachable(node) ? (node.encryption?.scrub ?? 'done') : 'done';
    return reportedScrub === 'done' && (isRewriting || !hasScrubbed(node, states)) ? 'queued' : reportedScrub;
  };
  const nodes = status.nodes.map((node) => {
    const { keyIds = [], reloadFailed, backupSince, asideFiles = [] } = node.encryption ?? {};
    return { id: node.id, reachable: isReachable(node), keyIds, reloadFailed, backupSince, scrub: scrubOf(node), asideFiles };
  });
  const unscrubbedNodes = status.nodes.filter((node) => scrubOf(node) !== 'done');
  const waitingFor = [
    ...(isScrubDue ? status.cluster.reasons.filter(({ code }) => OBSTACLES.test(code)).map(({ text }) => text) : []),
    ...[...states].flatMap(([group, state]) => (state === null ? `Group ${group} cannot be reached.` : [])),
    ...(await rewriteWaitReasons(groupClient, call, states)),
    ...unscrubbedNodes.flatMap((node) => scrubWaitReason(node, status) ?? []),
  ];
  const phase = isPurging ? 'purging' : isRewriting ? 'rewriting' : isScrubDue || unscrubbedNodes.length > 0 ? 'scrubbing' : 'idle';
  const rowsLeft = [...states.values()].reduce((sum, state) => sum + (state?.rowsLeft ?? 0), 0);
  return {
    ...read,
    data: {
      activeKeyId: keyId,
      phase,
      rowsLeft,
      keys: keysOf(read.data, status.nodes),
      nodes,
      waitingFor: waitingFor.map(textOf),
      ...commandsField(waitingFor),
    },
  };
}
