/** What the command levels of the members say about an upgrade. Finalizing one raises the cluster's level, which ends the way back. */
import type { NodeRow } from './cluster.ts';
import { COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX, REPAIRS_LEVEL } from './command-levels.ts';
import { type Sentence, cliCommand, sentence } from './sentence.ts';

export const FINALIZE_COMMAND = cliCommand('finalize-upgrade');

/** The release whose level is the floor. All nodes can return to it from there, as docs/internals/testing.md#upgrades-and-rollbacks describes. */
export const PREVIOUS_RELEASE = '0.10.0';

/** The main features that each level above the floor enables. */
export const LEVEL_FEATURES: Readonly<Record<number, readonly string[]>> = {
  [REPAIRS_LEVEL]: [
    'the marks of apply, which make edits by hand stop their keys',
    'undos for a service that is down',
    'first values without a rollout',
  ],
};

/**
 * Level to which finalizing raises a cluster: the highest that a member is known to support, or this program. A cluster below the floor
 * rises only to that, which members of the previous release know too.
 */
export function finalLevel(current: number, nodes: readonly NodeRow[]): number {
  return current < COMMAND_LEVEL_FLOOR ? COMMAND_LEVEL_FLOOR : Math.max(COMMAND_LEVEL_MAX, ...nodes.map(({ levelMax = 0 }) => levelMax));
}

export function belowFloorText(node: string, level: number): string {
  return `Node ${node} serves no requests at command level ${level}: its release needs ${COMMAND_LEVEL_FLOOR}, the level of ${PREVIOUS_RELEASE}.`;
}

/** The command names the node, because one of the previous release would ask for the level of the newest member. */
export function floorRemedy(node: string): Sentence {
  return sentence`Once every member runs ${PREVIOUS_RELEASE} or later and responds, run "${cliCommand(`finalize-upgrade --node ${node}`)}", which cannot be undone. A lost member has to be removed first. Or reinstall the release that ${node} ran before.`;
}

/** Says of each member that keeps the cluster from a level why it does, such as "n2 does not respond". */
export function upgradeObstacles(nodes: readonly NodeRow[], level: number): readonly string[] {
  return nodes.flatMap(({ id, version, levelMax = 0, ageMs }) => {
    if (version === null || ageMs > 0) return `${id} does not respond`;
    return levelMax < level ? `${id} runs the older version ${version}` : [];
  });
}

export function incompleteText(obstacles: readonly string[], command: Sentence | string): Sentence {
  return sentence`nothing was finalized, because ${obstacles.join(', and ')}: upgrade, start or remove each, and run "${command}" again`;
}
