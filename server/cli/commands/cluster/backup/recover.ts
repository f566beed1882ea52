import { COMMAND } from '../../../../libraries/config/command-name.ts';
import { resolve } from 'node:path';
import { textOption } from '../../../arguments.ts';
import { UsageError } from '../../../exit.ts';
import { requireConsent } from '../../../confirm.ts';
import type { Findings, GroupFindings } from '../../../../main/offline/recovery.ts';
import type { Run } from '../../../declaration.ts';

/**
 * Turns the data directory of a surviving node into a cluster with one node. Asks for confirmation; without a terminal, --yes is required.
 */
export async function recover(run: Run): Promise<undefined> {
  const dataOption = textOption(run, 'data');
  if (dataOption === undefined) throw new UsageError(`name the data directory of the survivor: ${COMMAND} recover --data DIR`);
  const dir = resolve(run.io.cwd, dataOption);
  const { Recovery } = await import('../../../../main/offline/recovery.ts');
  const recovery = Recovery.open(dir);
  if (recovery === 'went-on') {
    await run.io.stdout.write(`An earlier recovery of ${dir} was interrupted; it is complete now.\n`);
    return;
  }
  try {
    const findings = recovery.findings();
    await run.io.stderr.write(warning(dir, findings));
    const question = `Give up the other members and make this the only node of ${findings.clusterName} (${findings.clusterId})?`;
    await requireConsent(run, question, 'nothing was changed', 'this');
    const { lineageId, groups, keptIn, warnings } = await recovery.run(textOption(run, 'recreateEmpty')?.split(','));
    for (const text of warnings) await run.io.stderr.write(`confman: WARNING: ${text}\n`);
    const forks = groups.map(({ group, fork }) => `${group} at ${fork.term}:${fork.index}`).join(', ');
    await run.io.stdout.write(
      [
        `${dir} is ${findings.node}, the one node of ${findings.clusterName} (${findings.clusterId}) in its new lineage ${lineageId}: ${forks}.`,
        `Sessions of the console and of ${COMMAND} login have ended. Access that was withdrawn by a lost write is back: see docs/operating/backup.md#after-a-restore.`,
        `The files as they were are in ${keptIn}; remove them when all is well.`,
        `Start it as before (${COMMAND} node --id ${findings.node} --data ${dir} …), then add new, empty nodes. Never start the other old members again.`,
        '',
      ].join('\n'),
    );
  } finally {
    recovery.close();
  }
}

function warning(dir: string, { node, clusterId, lineageId, members, groups }: Findings): string {
  const others = members.filter((name) => name !== node);
  return [
    `confman: WARNING: recovering ${clusterId}.${lineageId} from the disk of ${node} alone (${dir}).`,
    `  Only for a majority that is permanently lost, or when every replica is quarantined. If the others can be started, start them instead.`,
    ...groups.flatMap(groupLines),
    `  Writes that ${node} had not received are lost, acknowledged ones too: their versions will be refused (409 version-lost-in-restore).`,
    others.length === 0
      ? '  It has no other members.'
      : `  The other members (${others.join(', ')}) are given up: their disks are of no use to the new cluster.`,
    '',
  ].join('\n');
}

function groupLines({ diverged, ...findings }: GroupFindings): readonly string[] {
  const doubt =
    diverged === null ? [] : [`  Group ${findings.group} is in doubt: ${diverged}. Use another survivor or a backup if there is one.`];
  return [...doubt, ...positionLines(findings)];
}

function positionLines({ group, applied, log, logProblem }: Omit<GroupFindings, 'diverged'>): readonly string[] {
  const line = `  Group ${group}: the state is at ${applied.term}:${applied.index}`;
  if (log === null) return [`${line}; the log after it cannot be used and is left out: ${logProblem ?? ''}.`];
  const committedCount = log.committedIndex - applied.index;
  const uncertainCount = log.lastIndex - log.committedIndex;
  return [
    `${line}, the log ends at ${log.lastIndex}.`,
    `  ${committedCount} entries after the state are known to be committed; they are applied first.`,
    `  ${uncertainCount} more may or may not have been committed. They may have been acknowledged, so they are applied too: a write that returned an error may turn out to have happened.`,
  ];
}
