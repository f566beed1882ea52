/** Checks the sources that a new API key or an access rule names. */
import type { Grant } from '../../auth/principal.ts';
import { invalidField } from '../../services/errors.ts';

/**
 * Sources depend on `reveal`, so that withdrawing it leaves no way to read a restricted value.
 *
 * @throws ServiceError `invalid-body`
 */
export function checkRevealSources({ reveal, revealSources }: Pick<Grant, 'reveal' | 'revealSources'>): void {
  if (revealSources !== undefined && reveal !== true)
    throw invalidField('/revealSources', 'only a key or rule with the reveal permission can name sources');
}
