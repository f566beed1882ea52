/** Handles the messages of other nodes: who may connect, and the responses to their requests. */
import { METHOD_COMPARE, type Comparisons } from '../node/snapshots/comparisons.ts';
import { packEnvelope, unpackEnvelope } from '../node/envelope.ts';
import { METHOD_PROPOSE, proposeForwarded } from '../node/forwarding.ts';
import { advertisedLevels } from '../node/levels.ts';
import type { NodeClock } from '../node/node-clock.ts';
import type { NodeServices } from '../node/node-services.ts';
import { METHOD_RELAY, serveRelay } from '../node/relay.ts';
import type { NodeReport } from '../node/status.ts';
import { METHOD_STATUS } from '../node/status-collector.ts';
import { isBelowFloor } from '../node/upgrade-status.ts';
import { type Hello, type PeerHandlers, PeerReplyError, type RemotePeer } from '../peers/types.ts';
import type { LogReplica } from './log-replica.ts';
import { METHOD_LOG_GROWN, METHOD_LOG_READ, METHOD_TAKE_OVER, type Neighbours } from './neighbours.ts';
import type { LogNodeOptions } from './node-options.ts';
import type { PeerReport } from './peer-check.ts';

export interface PeerContext {
  readonly options: LogNodeOptions;
  readonly incarnation: string;
  readonly node: Pick<NodeServices, 'propose'>;
  readonly clock: NodeClock;
  /** Returns the replica; null while the node does not serve. */
  readonly replica: () => LogReplica | null;
  readonly report: () => NodeReport | null;
  readonly comparisons: () => Comparisons | null;
  readonly neighbours: () => Neighbours;
}

export function peerHandlers(context: PeerContext): PeerHandlers {
  const { clock, options, neighbours } = context;
  return {
    hello: () => helloOf(context),
    onHello: (remote) => {
      const { clusterId, lineageId } = helloOf(context);
      if (clusterId === null || remote.clusterId !== clusterId) return 'wrong-cluster';
      return remote.lineageId === lineageId ? 'accept' : 'wrong-lineage';
    },
    clock: () => clock.observe(),
    onClock: (_from, value) => void clock.merge(value),
    // Nodes with a shared log do not vote.
    onRaft: () => undefined,
    onRaftDropped: () => undefined,
    onRequest: (from, method, body, { timeoutMs }) => handleRequest(context, from, method, body, timeoutMs ?? 0),
    onStream: (from) => Promise.reject(new PeerReplyError('unknown-method', `${from.name} sends a stream that nobody has asked for`)),
    onPeerChange: (name, { connected, refused }) => {
      options.logger('debug', 'peer-changed', { name, connected, refused: refused?.reason });
      if (connected || refused === null) neighbours().refresh();
    },
  };
}

function helloOf({ options: { name, peerAddress, url, version, defersFinalization }, incarnation, replica }: PeerContext): Hello {
  const machine = replica()?.machine ?? null;
  const { clusterId = null, lineages = [] } = machine?.identity ?? {};
  return {
    name,
    formed: clusterId !== null,
    clusterId,
    lineageId: lineages.at(-1)?.id ?? null,
    incarnation,
    listHash: null,
    peerAddress,
    url,
    ...advertisedLevels(machine?.level() ?? null, defersFinalization),
    buildVersion: version,
  };
}

/** Takes the sender's report first, so that a node at a disputed server confirms nothing beyond the position in its response. */
function exchangeReports(replica: LogReplica | null, from: RemotePeer, body: Uint8Array): PeerReport | null {
  if (replica?.serving !== true) return null;
  const { report } = unpackEnvelope(body).header as { readonly report: PeerReport };
  replica.peers.receive(from.name, report);
  return replica.peers.ownReport();
}

/** Handles a request. @throws PeerReplyError for a method that this node does not know */
async function handleRequest(
  context: PeerContext,
  from: RemotePeer,
  method: string,
  body: Uint8Array,
  timeoutMs: number,
): Promise<Uint8Array> {
  const { options, node, replica, report, comparisons } = context;
  switch (method) {
    case METHOD_LOG_GROWN:
      replica()?.onLogGrown((unpackEnvelope(body).header as { readonly index: number }).index);
      return packEnvelope(null);
    case METHOD_LOG_READ:
      return packEnvelope(exchangeReports(replica(), from, body));
    case METHOD_TAKE_OVER: {
      const isFit = !options.disk().full && !isBelowFloor(replica()?.machine ?? null);
      if (isFit || (unpackEnvelope(body).header as { readonly ifSpace?: true }).ifSpace !== true) replica()?.takeOver();
      return packEnvelope(null);
    }
    case METHOD_PROPOSE:
      return proposeForwarded(node, options.runtime, body, timeoutMs);
    case METHOD_STATUS:
      return packEnvelope(report());
    case METHOD_RELAY:
      return serveRelay(options.relayServer, body);
    case METHOD_COMPARE: {
      const comparer = comparisons();
      if (comparer === null) throw new PeerReplyError('not-ready', 'this node compares no states now');
      return packEnvelope(await comparer.handle(unpackEnvelope(body).header as Parameters<Comparisons['handle']>[0]));
    }
    default:
      throw new PeerReplyError('unknown-method', `${from.name} asks for ${method}, which this node does not know`);
  }
}
