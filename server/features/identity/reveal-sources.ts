/** Checks the sources that a new API key or an access rule names. */
import { REVEAL_SOURCES_LEVEL } from '../../../lib/contract/command-levels.ts';
import type { Grant } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { invalidField } from '../../services/errors.ts';
import { requireCommandLevel } from '../../services/levels.ts';

/**
 * Sources depend on `reveal`, so that withdrawing it leaves no way to read a restricted value.
 *
 * @throws ServiceError `invalid-body`, `level-too-low`
 */
export async function checkRevealSources(
  services: Services,
  call: Call,
  { reveal, revealSources }: Pick<Grant, 'reveal' | 'revealSources'>,
): Promise<void> {
  if (revealSources === undefined) return;
  if (reveal !== true) throw invalidField('/revealSources', 'only a key or rule with the reveal permission can name sources');
  await requireCommandLevel(services, call, REVEAL_SOURCES_LEVEL);
}
