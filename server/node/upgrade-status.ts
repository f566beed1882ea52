/** Describes an upgrade that waits for its finalization, and a node that serves nothing until then. */
import type { GroupStatus, NodeRow, PendingUpgrade, Reason, Warning } from '../../lib/contract/cluster.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { COMMAND_LEVEL_FLOOR, FIRST_LEVEL } from '../../lib/contract/command-levels.ts';
import {
  FINALIZE_COMMAND,
  LEVEL_FEATURES,
  PREVIOUS_RELEASE,
  belowFloorText,
  finalLevel,
  floorRemedy,
  upgradeObstacles,
} from '../../lib/contract/upgrades.ts';
import type { StateMachine } from '../state/types.ts';
import { commandsField, helpFields, sentence, textOf } from '../../lib/contract/sentence.ts';

/** Whether a node serves nothing because of the level of `default`. A new cluster is not: it rises with its first command. */
export function isBelowFloor(machine: Pick<StateMachine, 'level' | 'lastStamp'> | null): boolean {
  return machine !== null && machine.level() < COMMAND_LEVEL_FLOOR && machine.lastStamp() !== null;
}

export function belowFloorReason(node: string, level: number): Reason {
  return { code: 'level-too-low', node, text: belowFloorText(node, level), ...helpFields(floorRemedy(node)) };
}

/** Says why a rollback is not certain; null if nothing stands against it. */
function rollbackDoubt(nodes: readonly NodeRow[], hasLeader: boolean, hasExternalLog: boolean): string | null {
  if (!hasLeader) return 'Without a leader, this node cannot tell whether it was finalized since.';
  if (!hasExternalLog || !nodes.some(({ autoFinalize }) => autoFinalize === true)) return null;
  const holders = nodes.flatMap(({ id, autoFinalize }) => (autoFinalize === true ? [] : id));
  return `Stopping ${holders.join(' and ')} can finalize it, because a stopped node is no member.`;
}

function rollbackText(release: string | undefined): string {
  return release === undefined
    ? `A rollback to a release before ${PREVIOUS_RELEASE} is not tested, so keep your backup.`
    : `All nodes can return to ${release} with every write.`;
}

/** @returns null unless a member's setting keeps the cluster below the newest level */
export function pendingUpgrade(
  level: number,
  nodes: readonly NodeRow[],
  groups: readonly GroupStatus[],
  hasExternalLog: boolean,
): { readonly upgrade: PendingUpgrade; readonly reason: Warning } | null {
  const target = finalLevel(level, nodes);
  if (level <= FIRST_LEVEL || level >= target || !nodes.some(({ autoFinalize }) => autoFinalize === false)) return null;
  const features = Object.entries(LEVEL_FEATURES).flatMap(([since, names]) =>
    Number(since) > level && Number(since) <= target ? names : [],
  );
  const obstacles = upgradeObstacles(nodes, target);
  const hasLeader = groups.some(({ id, leader }) => id === DEFAULT_GROUP && leader !== null);
  const doubt = rollbackDoubt(nodes, hasLeader, hasExternalLog);
  const release = level === COMMAND_LEVEL_FLOOR ? PREVIOUS_RELEASE : undefined;
  const automatic = nodes.flatMap(({ id, autoFinalize }) => (autoFinalize === true ? id : []));
  const text = [
    `The upgrade from command level ${level} to ${target} is not finalized.`,
    doubt ?? rollbackText(release),
    features.length === 0 ? [] : `These features wait: ${features.join(', ')}.`,
  ];
  const help = [
    obstacles.length === 0
      ? sentence`To keep the new version, run "${FINALIZE_COMMAND}", which cannot be undone.`
      : sentence`It cannot be finalized while ${obstacles.join(', and ')}. After that, "${FINALIZE_COMMAND}" does it, which cannot be undone.`,
    automatic.length === 0
      ? []
      : `Set auto-finalize to false on ${automatic.join(', ')} too: the upgrade is finalized as soon as no member has that setting.`,
  ];
  return {
    upgrade: {
      level: target,
      features,
      rollbackTo: doubt === null ? (release ?? null) : null,
      canFinalize: hasLeader && obstacles.length === 0,
    },
    reason: {
      code: 'upgrade-not-finalized',
      text: text.flat().join(' '),
      help: help.flat().map(textOf).join(' '),
      ...commandsField(help.flat()),
    },
  };
}
