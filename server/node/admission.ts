import { readLevel, readNamespaceEpoch } from '../state/codec.ts';
import type { Proposal } from './proposal-queue.ts';
import type { StateMachine } from '../state/types.ts';

/**
 * Proposals that may be made now. Refuses those that need space while storage is full, and those above the cluster's command level, which
 * some member may not understand. Such a high level can only come from a follower that has applied more than a new leader. Lower levels are
 * always accepted, because every program that may be a member knows them.
 *
 * A write from a node that has not seen the activation of a key is refused too. `apply` would do that, but only with plaintext in the log.
 */
export function admitProposals(
  proposals: readonly Proposal[],
  machine: Pick<StateMachine, 'level' | 'encryption'>,
  storageFull: boolean,
): readonly Proposal[] {
  const [level, { epoch }] = [machine.level(), machine.encryption()];
  return proposals.filter((proposal) => {
    const code =
      readLevel(proposal.bytes) > level && proposal.raisesLevel !== true
        ? 'not-ready'
        : storageFull && !proposal.frees
          ? 'storage-full'
          : null;
    if (code !== null) proposal.settle({ kind: 'refused', code });
    else if (epoch > 0 && (readNamespaceEpoch(proposal.bytes) ?? epoch) < epoch) proposal.settle({ kind: 'key-changed', epoch });
    else return true;
    return false;
  });
}
