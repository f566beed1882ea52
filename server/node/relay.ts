/** Relays API requests to the node that has to answer them. */
import type { RelayResponse, RelayOutcome, RelayRequest } from '../engine/types.ts';
import { PeerError, PeerReplyError, type PeerTransport } from '../peers/types.ts';
import { packEnvelope, unpackEnvelope } from './envelope.ts';

export const METHOD_RELAY = 'relay';

/** Passes a request to the thread of this node that serves the API; null if none does. */
export type RelayServer = (request: RelayRequest) => Promise<RelayResponse | null>;

export interface RelayContext {
  readonly self: string;
  readonly members: readonly { readonly name: string }[];
  readonly transport: PeerTransport;
  readonly server: RelayServer;
}

const EMPTY = new Uint8Array(0);

export async function relayTo(context: RelayContext, node: string, request: RelayRequest, timeoutMs: number): Promise<RelayOutcome> {
  if (node === context.self) {
    return context.server(request).then(
      (response) => (response === null ? { kind: 'unreachable' } : { kind: 'answered', answer: response }),
      () => ({ kind: 'timeout' }),
    );
  }
  if (!context.members.some(({ name }) => name === node)) return { kind: 'unknown-node' };
  const { body, ...header } = request;
  try {
    const reply = await context.transport.request(node, METHOD_RELAY, packEnvelope({ ...header, hasBody: body !== null }, body ?? EMPTY), {
      timeoutMs,
    });
    const { header: response, tail } = unpackEnvelope(reply);
    // The tail is a view of the frame, and the response outlives that.
    return { kind: 'answered', answer: { ...(response as Omit<RelayResponse, 'body'>), body: tail.slice() } };
  } catch (error) {
    // After `internal`, the other node may have served the request.
    const isUnserved = error instanceof PeerError && error.kind !== 'outcome-unknown' && error.code !== 'internal';
    return { kind: isUnserved ? 'unreachable' : 'timeout' };
  }
}

/**
 * Answers a relayed request of another node.
 *
 * @throws PeerReplyError if this node serves no API now
 */
export async function serveRelay(server: RelayServer, bytes: Uint8Array): Promise<Uint8Array> {
  const { header, tail } = unpackEnvelope(bytes);
  const { hasBody, ...request } = header as Omit<RelayRequest, 'body'> & { readonly hasBody: boolean };
  const response = await server({ ...request, body: hasBody ? tail.slice() : null });
  if (response === null) throw new PeerReplyError('not-ready', 'this node serves no API now');
  const { body, ...rest } = response;
  return packEnvelope(rest, body);
}
