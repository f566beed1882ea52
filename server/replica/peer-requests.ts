/** Answers the requests of other nodes. */
import { PeerReplyError, type RemotePeer } from '../peers/types.ts';
import { type Comparisons, METHOD_COMPARE } from '../node/snapshots/comparisons.ts';
import { packEnvelope, unpackEnvelope } from '../node/envelope.ts';
import { type FormState, METHOD_FORM_STATE } from './cluster/formation.ts';
import { METHOD_PROPOSE, proposeForwarded } from '../node/forwarding.ts';
import { METHOD_JOIN } from './cluster/joining.ts';
import { type Members, METHOD_CHANGE_MEMBERS } from './cluster/members.ts';
import type { NodeServices } from '../node/node-services.ts';
import { METHOD_RELAY, type RelayServer, serveRelay } from '../node/relay.ts';
import type { Runtime } from '../node/runtime.ts';
import type { NodeReport } from '../node/status.ts';
import { METHOD_STATUS } from '../node/status-collector.ts';
import { METHOD_TRANSFER } from './cluster/transfer.ts';

export interface PeerRequestContext {
  readonly node: Pick<NodeServices, 'propose' | 'transfer'>;
  readonly formState: () => FormState;
  readonly report: () => NodeReport | null;
  /** Comparisons of states; null if this node makes none. */
  readonly comparisons: Pick<Comparisons, 'handle'> | null;
  readonly runtime: Runtime;
  readonly relayServer: RelayServer;
  /** Changes of the members; null while this node does not serve. */
  readonly members: Members | null;
}

function membersOf({ members }: PeerRequestContext): Members {
  if (members === null) throw new PeerReplyError('not-ready', 'this node does not serve yet');
  return members;
}

/** @throws PeerReplyError for an unknown method, or one that is closed to nodes which have yet to join */
export async function handlePeerRequest(
  context: PeerRequestContext,
  { name: from, hello: { formed, claim } }: RemotePeer,
  method: string,
  body: Uint8Array,
  timeoutMs: number,
): Promise<Uint8Array> {
  if (!formed && claim !== undefined && method !== METHOD_JOIN && method !== METHOD_FORM_STATE)
    throw new PeerReplyError('not-a-member', `${from} asks for ${method}, but has not joined yet`);
  switch (method) {
    case METHOD_FORM_STATE:
      return packEnvelope(context.formState());
    case METHOD_PROPOSE:
      return proposeForwarded(context.node, context.runtime, body, timeoutMs);
    case METHOD_STATUS:
      return packEnvelope(context.report());
    case METHOD_RELAY:
      return serveRelay(context.relayServer, body);
    case METHOD_COMPARE:
      if (context.comparisons === null) throw new PeerReplyError('not-ready', 'this node compares no states now');
      return packEnvelope(await context.comparisons.handle(unpackEnvelope(body).header as Parameters<Comparisons['handle']>[0]));
    case METHOD_TRANSFER: {
      const { group, node } = unpackEnvelope(body).header as { readonly group: string; readonly node: string };
      return packEnvelope(await context.node.transfer(group, node, timeoutMs));
    }
    case METHOD_CHANGE_MEMBERS:
      return packEnvelope(await membersOf(context).handleForwarded(from, body, timeoutMs));
    case METHOD_JOIN:
      return packEnvelope(await membersOf(context).join(body, formed));
    default:
      throw new PeerReplyError('unknown-method', `${from} asks for ${method}, which this node does not know`);
  }
}
