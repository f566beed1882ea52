/**
 * Agrees on command levels between nodes of different versions. Each node says in its handshakes which levels its program knows. Once all
 * members know a higher one, the leader raises the cluster's level by a log entry, unless a member defers that. A node whose program does
 * not know the cluster's level is refused, and ends.
 */
import { COMMAND_LEVEL_MAX, COMMAND_LEVEL_MIN } from '../../lib/contract/command-levels.ts';
import type { Hello, PeerState, PeerTransport } from '../peers/types.ts';
import type { MemberInfo } from '../state/member-info.ts';

export type AdvertisedLevels = Pick<Hello, 'levelMin' | 'levelMax' | 'defersFinalization'>;

/** This program is too old to take part. The message says what to do. */
export class ProgramTooOldError extends Error {
  override readonly name = 'ProgramTooOldError';
}

/** Command levels to name in a handshake. A program that does not know the cluster's level is refused. */
export function advertisedLevels(clusterLevel: number | null, defersFinalization = false): AdvertisedLevels {
  const levelMin = Math.max(COMMAND_LEVEL_MIN, clusterLevel ?? COMMAND_LEVEL_MIN);
  return { levelMin, levelMax: COMMAND_LEVEL_MAX, ...(defersFinalization && { defersFinalization }) };
}

export interface CommonLevel {
  /** The highest command level that all members know. */
  readonly level: number;
  /** Whether any member leaves the finalization of an upgrade to an administrator. */
  readonly isDeferred: boolean;
}

/** @returns null while a member is away, because it may come back with another program or setting */
export function commonMemberLevel(
  self: { readonly name: string; readonly defersFinalization?: boolean | undefined },
  members: readonly MemberInfo[],
  transport: Pick<PeerTransport, 'state'>,
): CommonLevel | null {
  let level = COMMAND_LEVEL_MAX;
  let isDeferred = self.defersFinalization === true;
  for (const { name } of members) {
    if (name === self.name) continue;
    const peer = transport.state(name);
    if (peer === null || !peer.connected || peer.hello === null) return null;
    level = Math.min(level, peer.hello.levelMax);
    isDeferred ||= peer.hello.defersFinalization === true;
  }
  return { level, isDeferred };
}

/**
 * Reason why this program is too old for its cluster, as reported by a peer that has proved to belong to it; null if it is not. The level
 * of a cluster never falls, so one such peer is enough.
 */
export function tooOldReason(ownCluster: Pick<Hello, 'clusterId' | 'lineageId'>, refused: PeerState['refused']): string | null {
  const { reason, hello = null } = refused ?? {};
  if (reason !== 'level' || hello === null || hello.levelMin <= COMMAND_LEVEL_MAX) return null;
  if (hello.clusterId === null || hello.clusterId !== ownCluster.clusterId || hello.lineageId !== ownCluster.lineageId) return null;
  return (
    `the cluster has risen to level ${hello.levelMin}, as ${hello.name} says (version ${hello.buildVersion}); ` +
    `this program knows levels up to ${COMMAND_LEVEL_MAX}: start a newer version of Confman on this data`
  );
}
