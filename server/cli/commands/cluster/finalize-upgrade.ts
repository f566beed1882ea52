import type { FinalizedUpgrade } from '../../../../lib/contract/schemas/cluster.ts';
import { finalLevel, incompleteText, upgradeObstacles } from '../../../../lib/contract/upgrades.ts';
import { flagOption } from '../../arguments.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { confirm } from '../../confirm.ts';
import { readStatus } from './status.ts';
import { hint } from '../../hints.ts';

const WARNING = 'Finalizing cannot be undone: no node can then return to an earlier release.';

function resultText({ level, changed }: FinalizedUpgrade): string {
  return changed
    ? `The upgrade is finalized: the cluster has command level ${level}, and cannot return to an earlier release.\n`
    : `Nothing to finalize: the cluster has command level ${level} already.\n`;
}

export async function finalizeUpgrade(run: Run): Promise<undefined> {
  const { io } = run;
  const connection = await run.connect();
  const { client, write, print } = connection;
  const report = async (result: FinalizedUpgrade): Promise<undefined> => void (await print(result, () => resultText(result)));
  if (!flagOption(run, 'yes')) {
    // Nobody is asked to consent to what would fail or change nothing.
    const { cluster, nodes } = await readStatus(connection);
    const level = finalLevel(cluster.level, nodes);
    if (cluster.level >= level) return report({ level: cluster.level, changed: false });
    const obstacles = upgradeObstacles(nodes, level);
    if (obstacles.length > 0) throw new CommandError(incompleteText(obstacles, hint('finalize-upgrade')).text, EXIT.conflict);
    if (!(await confirm(run, `${WARNING} Finalize the upgrade?`)))
      throw new CommandError(
        io.stdin.isTerminal ? 'nothing was finalized' : `${WARNING} Without a terminal, run "${hint('finalize-upgrade --yes')}"`,
      );
  }
  const { data } = await client.cluster.finalizeUpgrade(write);
  return report(data);
}
