/** Raises the command level at which leaders may propose. It never falls. */
import { COMMAND_LEVEL_MAX, MANAGED_LEVEL, REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { IDENTITY_LEVEL, PEOPLE_LEVEL, STOPS_LEVEL } from '../levels.ts';
import { UnknownCommandError } from '../errors.ts';
import { FIRST_CHANGE } from '../genesis.ts';
import { markEmptyAsNew } from '../new-namespaces/record.ts';
import type { CommandBody, CommandResult } from '../types.ts';
import { recoverFromAudit } from '../identity/users/from-audit.ts';
import { recordEarlierStops } from '../stops/from-steps.ts';
import { endOutdatedStops } from '../stops/outdated.ts';
import type { ApplyContext } from './context.ts';

export function applyRaiseLevel(context: ApplyContext, body: Extract<CommandBody, { type: 'raise-level' }>): CommandResult {
  if (body.level > COMMAND_LEVEL_MAX) {
    throw new UnknownCommandError(
      `the cluster's level rises to ${body.level}, this program knows ${COMMAND_LEVEL_MAX}: start a newer version of Confman`,
    );
  }
  const { progress, position, statements } = context;
  if (body.level > progress.level) {
    if (progress.level < PEOPLE_LEVEL && body.level >= PEOPLE_LEVEL) {
      // Entries that were written below command level 3 have no numbers of changes.
      progress.lastChange = Math.max(progress.lastChange, position.index, FIRST_CHANGE);
      progress.changeFloor = progress.lastChange;
      progress.undatedRevisionId = statements.lastRevisionId.get()?.id ?? 0;
    }
    if (progress.level < IDENTITY_LEVEL && body.level >= IDENTITY_LEVEL) recoverFromAudit(context);
    if (progress.level < MANAGED_LEVEL && body.level >= MANAGED_LEVEL) statements.holds.clear.run();
    const gainsStops = progress.level < STOPS_LEVEL && body.level >= STOPS_LEVEL;
    const formerLevel = progress.level;
    progress.level = body.level;
    if (formerLevel < REPAIRS_LEVEL && body.level >= REPAIRS_LEVEL) markEmptyAsNew(context);
    if (gainsStops) recordEarlierStops(context);
    if (formerLevel < MANAGED_LEVEL && body.level >= MANAGED_LEVEL) endOutdatedStops(context, formerLevel);
    statements.markFormat(body.level);
    context.audit({ action: 'cluster.level-raised', message: `to level ${body.level}` });
  }
  return { kind: 'done' };
}
