import type { TokenElement } from '../../../lib/contract/token.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { elementFor, elementsOf, groupOf, type RecordedOperation } from '../record.ts';
import { logOf, show } from './observations.ts';
import type { SessionViolation } from './violation.ts';

interface ReturnedPosition {
  readonly element: TokenElement;
  readonly record: RecordedOperation;
}

/** Yields every position in a response: those of its token, and the version of the entry that it shows. */
function* positionsReturned(record: RecordedOperation): Iterable<ReturnedPosition> {
  if (record.answer === null) return;
  for (const element of elementsOf(record.answer.token)) yield { element, record };
  if (record.answer.outcome !== 'found') return;
  // A version without a history belongs to the log that the response's token names for the group.
  const history = elementFor(record.answer.token, groupOf(record))?.history ?? null;
  for (const element of elementsOf(record.answer.version)) yield { element: { ...element, group: groupOf(record), history }, record };
}

/**
 * Checks that each index has only one term, and that terms never decrease along a log. Otherwise two leaders of one term, or two different
 * logs, have given responses.
 */
export function* checkOneLog(history: readonly RecordedOperation[]): Iterable<SessionViolation> {
  for (const positions of groupBy(
    history.flatMap((record) => [...positionsReturned(record)]),
    ({ element }) => logOf(element),
  ).values()) {
    let highest: ReturnedPosition | null = null;
    for (const next of positions.toSorted((a, b) => Number(a.element.index - b.element.index))) {
      if (highest !== null) {
        const known = highest.element;
        const contradicts = known.index === next.element.index ? known.term !== next.element.term : known.term > next.element.term;
        if (contradicts) {
          const message = `${show(known)} and ${show(next.element)} cannot be in one log`;
          yield { kind: 'split-log', message, record: next.record, against: highest.record };
        }
      }
      if (highest === null || next.element.term >= highest.element.term) highest = next;
    }
  }
}
