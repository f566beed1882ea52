/** Generates ids and terms for a cluster that continues from an old state. None of them has been used before. */
import { randomBytes, randomInt } from 'node:crypto';
import { join } from 'node:path';
import { writeIdentity } from '../../libraries/disk/identity-file.ts';
import { FileLogStore } from '../../log/file-log-store.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { TERM_RAISE } from '../../replica/loop/genesis.ts';
import type { NodeIdentity } from '../../replica/loop/identity.ts';
import { appendDurably } from '../../replica/loop/open-group.ts';
import type { GroupStart } from '../../state/fork.ts';
import { confOfMembers, type MemberInfo } from '../../state/member-info.ts';
import { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import { StateFormatError } from '../../state/errors.ts';

/**
 * Range of the random part of a term. Two restores of the same backup get the same term only with a chance of one in a thousand million.
 */
const TERM_RANDOM_RANGE = 2 ** 30;

/** Returns a term that is higher than all terms of the old lineage, and different from that of any other restore. */
export function raisedTerm(term: number): number {
  return term + TERM_RAISE + randomInt(TERM_RANDOM_RANGE);
}

/** Returns a random id of 8 lower-case hexadecimal digits that is not in `usedIds`. */
export function newLineageId(usedIds: readonly string[]): string {
  for (;;) {
    const id = randomBytes(4).toString('hex');
    if (!usedIds.includes(id)) return id;
  }
}

/** Returns a new member, whose incarnation has never existed before. */
export function newMember(name: string, peer: string, url: string): MemberInfo {
  const incarnation = randomBytes(4).toString('hex');
  return { id: `${name}@${incarnation}`, name, incarnation, peer, url };
}

/** Durably writes a log that begins at the forks, as if a snapshot had been installed there. */
export async function writeLog(dir: string, groups: readonly GroupStart[], member: MemberInfo): Promise<void> {
  const log = FileLogStore.open(dir);
  try {
    const confState = confOfMembers([member]);
    for (const { group, fork, term } of groups) {
      await appendDurably(log, { group, hardState: { term, vote: null, commit: fork.index }, snapshot: { ...fork, confState } });
    }
  } finally {
    log.close();
  }
}

export function writeNewIdentity(
  dir: string,
  cluster: { readonly clusterId: string; readonly clusterName: string; readonly lineageId: string },
  member: MemberInfo,
  groups: readonly Pick<GroupStart, 'group'>[],
): void {
  const identity: NodeIdentity = {
    nodeId: member.name,
    stage: 'formed',
    clusterId: cluster.clusterId,
    clusterName: cluster.clusterName,
    lineageId: cluster.lineageId,
    incarnation: member.incarnation,
    began: true,
    begun: groups.map(({ group }) => group).filter((group) => group !== DEFAULT_GROUP),
    members: [member],
  };
  writeIdentity(dir, identity);
}

/** Returns the folder of the states in a data directory, or in one that is being prepared. */
export function stateDirOf(dir: string): string {
  return join(dir, 'state');
}

export function makeDurable(path: string, group: string): void {
  const machine = SqliteStateMachine.open(path);
  const durable = machine.checkpoint();
  machine.close();
  if (durable === null) throw new StateFormatError(`the state of group ${group} could not be made durable`);
}
