/** Sends proposals from a follower to the leader's node, and returns their outcomes. */
import type { ProposeOutcome } from '../engine/types.ts';
import { PeerError, type PeerTransport } from '../peers/types.ts';
import { nameOfPeer } from './peer-name.ts';
import { packEnvelope, unpackEnvelope } from './envelope.ts';
import type { Proposal } from './proposal-queue.ts';
import type { Runtime } from './runtime.ts';

export const METHOD_PROPOSE = 'propose';

/** Response of the leader's node: the outcome, or that it does not lead and has certainly not proposed. */
export type ForwardResponse = ProposeOutcome;

interface ProposeHeader {
  readonly group: string;
  readonly frees: boolean;
}

/** Pause before a proposal is queued again, because another node may lead by now. */
const RETRY_MS = 25;

export class Forwarder {
  readonly #transport: PeerTransport;
  readonly #runtime: Runtime;
  readonly #requeue: (group: string, proposal: Proposal) => void;
  readonly #addressOf: (peer: string) => { readonly node: string; readonly url: string };

  constructor(
    transport: PeerTransport,
    runtime: Runtime,
    requeue: (group: string, proposal: Proposal) => void,
    addressOf: (peer: string) => { readonly node: string; readonly url: string },
  ) {
    this.#transport = transport;
    this.#runtime = runtime;
    this.#requeue = requeue;
    this.#addressOf = addressOf;
  }

  /** Sends proposals to the leader's node. Each has its own request, because they end independently. */
  forward(group: string, leader: string, proposals: readonly Proposal[]): void {
    for (const proposal of proposals) {
      if (proposal.forward === 'never') proposal.settle({ kind: 'not-leader', leader: this.#addressOf(leader) });
      else void this.#send(group, leader, proposal);
    }
  }

  async #send(group: string, leader: string, proposal: Proposal): Promise<void> {
    const timeoutMs = proposal.deadlineMs - this.#runtime.monotonicMs();
    if (timeoutMs <= 0) {
      proposal.settle({ kind: 'no-leader', waitedMs: 0 });
      return;
    }
    const header: ProposeHeader = { group, frees: proposal.frees };
    try {
      const response = await this.#transport.request(nameOfPeer(leader), METHOD_PROPOSE, packEnvelope(header, proposal.bytes), {
        timeoutMs,
      });
      const outcome = unpackEnvelope(response).header as ForwardResponse;
      if (outcome.kind === 'not-leader' || outcome.kind === 'no-leader') this.#retryLater(group, proposal);
      else proposal.settle(outcome);
    } catch (error) {
      if (error instanceof PeerError && error.kind === 'unreachable') this.#retryLater(group, proposal);
      else if (error instanceof PeerError && error.code === 'timeout') proposal.settle({ kind: 'unknown', reason: 'deadline' });
      else proposal.settle({ kind: 'unknown', reason: 'connection-lost' });
    }
  }

  /** Queues a proposal again that was certainly not proposed, until its deadline. */
  #retryLater(group: string, proposal: Proposal): void {
    this.#runtime.after(RETRY_MS, () => this.#requeue(group, proposal));
  }
}

/**
 * Proposes what another node has forwarded.
 *
 * @returns the encoded outcome, for that node
 */
export function proposeForwarded(
  node: { propose(group: string, proposal: Proposal): void },
  runtime: Pick<Runtime, 'monotonicMs'>,
  body: Uint8Array,
  timeoutMs: number,
): Promise<Uint8Array> {
  const { group, frees, command } = decodeForwarded(body);
  const deadlineMs = runtime.monotonicMs() + timeoutMs;
  return new Promise((resolve) => {
    node.propose(group, {
      bytes: command,
      deadlineMs,
      forward: 'never',
      frees,
      forwarded: true,
      settle: (outcome) => resolve(packEnvelope(outcome)),
    });
  });
}

/** Decodes a forwarded proposal on the leader's node. */
function decodeForwarded(body: Uint8Array): ProposeHeader & { readonly command: Uint8Array } {
  const { header, tail } = unpackEnvelope(body);
  const { group, frees } = header as Partial<ProposeHeader>;
  if (typeof group !== 'string' || typeof frees !== 'boolean') throw new SyntaxError('a forwarded proposal names its group');
  return { group, frees, command: tail };
}
