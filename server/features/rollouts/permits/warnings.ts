/** Tells the author of a direct write that instances which are down keep it from the others. Pure. */
import { unavailableLimit } from '../../../../lib/contract/instances.ts';
import { type Sentence, sentence } from '../../../../lib/contract/sentence.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Services } from '../../../services/context.ts';
import type { DirectWrite } from '../../../services/write/stages.ts';
import type { Obstacle } from './messages.ts';

export function warningsOf(rules: Services['rules'], { namespace, keys }: DirectWrite, obstacles: readonly Obstacle[]): Sentence[] {
  const max = rules.pacing(namespace, keys);
  return obstacles
    .filter((one) => one.namespace === namespace && max !== null && one.down.length >= unavailableLimit(max, one.size))
    .map(
      ({ service, down }) =>
        sentence`serving instances of ${service} do not get this write while these are down: ${joinTruncated(down, 3)}`,
    );
}
