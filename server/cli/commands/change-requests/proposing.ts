/** What a plain write needs of change requests. The rest brings zod and a parser for YAML, which take longer to load than the write. */
import type { Run } from '../../declaration.ts';
import type * as Proposals from './propose.ts';

export function isProposing({ publishing }: Run): boolean {
  return publishing.kind !== 'direct';
}

export const loadProposals = (): Promise<typeof Proposals> => import('./propose.ts');
