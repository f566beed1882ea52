/** What a plain write needs of change requests. The rest brings zod and a parser for YAML, which take longer to load than the write. */
import { flagOption, textOption } from '../../arguments.ts';
import type { Run } from '../../declaration.ts';
import type * as Proposals from './propose.ts';

export function isProposing(run: Run): boolean {
  return (
    flagOption(run, 'propose') ||
    flagOption(run, 'rollout') ||
    flagOption(run, 'whenApproved') ||
    textOption(run, 'emergency') !== undefined
  );
}

export const loadProposals = (): Promise<typeof Proposals> => import('./propose.ts');
