import { formatElement, type TokenElement } from '../../../lib/contract/token.ts';
import { elementsOf, type RecordedOperation } from '../record.ts';

/** Returns the log to which an element belongs: a group in one lineage. */
export function logOf(element: TokenElement): string {
  return `${element.history ?? ''}/${element.group}`;
}

/** The highest position of a log in any response so far, and the operation with that response. */
export interface Observed {
  readonly element: TokenElement;
  readonly from: RecordedOperation;
}

/**
 * Yields the operations in the order of their calls. Each comes with the positions in the responses that came before its call. A response
 * at exactly the same time counts as concurrent.
 */
export function* withObservations(
  history: readonly RecordedOperation[],
): Iterable<readonly [record: RecordedOperation, heard: ReadonlyMap<string, Observed>]> {
  const byCall = history.toSorted((a, b) => a.call - b.call);
  const byResponse = history
    .flatMap((record) => (record.answer === null ? [] : [{ record, answer: record.answer }]))
    .toSorted((a, b) => a.answer.at - b.answer.at);
  const observed = new Map<string, Observed>();
  let next = 0;
  for (const record of byCall) {
    for (let due = byResponse[next]; due !== undefined && due.answer.at < record.call; due = byResponse[++next]) {
      for (const element of elementsOf(due.answer.token)) {
        const known = observed.get(logOf(element));
        if (known === undefined || known.element.index < element.index) observed.set(logOf(element), { element, from: due.record });
      }
    }
    yield [record, observed];
  }
}

/** Formats an element for messages. */
export function show(element: TokenElement): string {
  return formatElement(element);
}
