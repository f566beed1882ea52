/** Reads the options that planning needs. The planner itself knows no command line. */
import { flagOption, listOption, warnOfOptions } from './arguments.ts';
import type { Run } from './declaration.ts';
import type { AllowedHazards } from './plan/hazards.ts';
import type { PlanOptions } from './plan/plan.ts';

export function valueOptions(run: Run): Omit<PlanOptions, 'deletes' | 'strict' | 'isPreview'> {
  return {
    keep: listOption(run, 'keep'),
    pruneRestricted: flagOption(run, 'pruneRestricted'),
    inferTypes: flagOption(run, 'inferTypes'),
    retype: flagOption(run, 'retype'),
    retypeKeys: listOption(run, 'retypeKey'),
    trimNewline: flagOption(run, 'trimNewline'),
  };
}

export async function warnOfPruneOptions(run: Run): Promise<void> {
  if (!flagOption(run, 'prune')) await warnOfOptions(run, ['keep', 'pruneRestricted'], 'without --prune');
}

export function allowedHazards(run: Run): AllowedHazards {
  return {
    encrypted: flagOption(run, 'allowEncrypted'),
    unrestricted: flagOption(run, 'allowUnrestricted'),
    unrestrictedKeys: listOption(run, 'allowUnrestrictedKey'),
  };
}
