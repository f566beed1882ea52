/**
 * Rules for the state that was read: it must include what the read demanded, what its session knew, and for some operations what any client
 * knew.
 */
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { elementFor, elementsOf, groupOf, type RecordedOperation } from '../record.ts';
import { logOf, show, withObservations } from './observations.ts';
import type { SessionViolation } from './violation.ts';

/** Checks read-your-writes: a read never returns a state older than its min-version, on any node, and whoever that version came from. */
export function* checkDemands(history: readonly RecordedOperation[]): Iterable<SessionViolation> {
  for (const record of history) {
    if (record.op !== 'read' || record.mode === 'eventual' || record.answer === null || record.minVersion === undefined) continue;
    for (const demanded of elementsOf(record.minVersion)) {
      const applied = elementFor(record.answer.token, demanded.group);
      if (applied === undefined) {
        // A response names the groups from which it has read. The group of the key is always one of them.
        if (demanded.group !== groupOf(record)) continue;
        yield {
          kind: 'missed-demand',
          message: `demanded ${show(demanded)}, told no applied version of that group`,
          record,
          against: null,
        };
      } else if (applied.index < demanded.index) {
        yield { kind: 'missed-demand', message: `demanded ${show(demanded)}, read at ${show(applied)}`, record, against: null };
      } else if (demanded.history !== null && applied.history !== null && clusterOf(demanded.history) !== clusterOf(applied.history)) {
        yield {
          kind: 'missed-demand',
          message: `demanded ${show(demanded)} of another cluster than ${show(applied)}`,
          record,
          against: null,
        };
      }
    }
  }
}

function clusterOf(history: string): string {
  return history.slice(0, history.indexOf('.'));
}

/** Checks monotonic reads: the state is not older than any that the session had seen before the call. Eventual reads promise nothing. */
export function* checkSessionOrder(history: readonly RecordedOperation[]): Iterable<SessionViolation> {
  for (const operations of groupBy(history, ({ session }) => session).values()) {
    for (const [record, observed] of withObservations(operations)) {
      if (record.op !== 'read' || record.mode === 'eventual' || record.answer === null) continue;
      for (const applied of elementsOf(record.answer.token)) {
        const known = observed.get(logOf(applied));
        if (known === undefined || known.element.index <= applied.index) continue;
        yield { kind: 'went-back', message: `read at ${show(applied)} after ${show(known.element)}`, record, against: known.from };
      }
    }
  }
}

/** Checks recency: a linearizable read includes everything that any client had seen before the call, and a write comes after it. */
export function* checkRecency(history: readonly RecordedOperation[]): Iterable<SessionViolation> {
  for (const [record, observed] of withObservations(history)) {
    const isWrite = record.op !== 'read' && record.answer?.outcome === 'written';
    const isRead = record.op === 'read' && record.mode === 'linearizable';
    if (record.answer === null || !(isWrite || isRead)) continue;
    for (const returned of elementsOf(record.answer.token)) {
      const known = observed.get(logOf(returned));
      if (known === undefined || known.element.index < returned.index || (isRead && known.element.index === returned.index)) continue;
      const what = isWrite ? 'written as' : 'read at';
      yield { kind: 'not-recent', message: `${what} ${show(returned)} after ${show(known.element)} was told`, record, against: known.from };
    }
  }
}
