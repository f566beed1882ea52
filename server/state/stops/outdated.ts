/** At the rise to command level 14, ends the stops of level 12 whose keys have been written since. A correction ended no stop then. */
import { parseClock } from '../../clock/hlc.ts';
import type { ApplyContext } from '../apply/context.ts';
import { findHead } from '../entries/apply/entries.ts';
import { KEY_STOPS_LEVEL } from '../levels.ts';
import { end } from './record.ts';
import { STOP_PAGE_ROWS, type StoredStop } from './store.ts';

function isWrittenSince(context: ApplyContext, { namespace, key, timeMs }: StoredStop): boolean {
  const head = context.owns(namespace) ? findHead(context, namespace, key) : null;
  return head !== null && (context.statements.revisionById.get({ id: head.revisionId })?.timeMs ?? 0) > timeMs;
}

/** @param formerLevel the level before the rise, whose event is not written yet */
export function endOutdatedStops(context: ApplyContext, formerLevel: number): void {
  const { stops } = context.statements;
  const written: StoredStop[] = [];
  for (let page = stops.after.all({ namespace: '', key: '', number: 0, iteration: 0, revision: 0 }); page.length > 0;) {
    written.push(...page.filter((stop) => isWrittenSince(context, stop)));
    page = page.length < STOP_PAGE_ROWS ? [] : stops.after.all({ ...page.at(-1) });
  }
  if (written.length === 0) return;
  // A row does not say at which level it was stored. A group that began at level 13 has no event of that rise, and keeps all.
  const riseMs = formerLevel < KEY_STOPS_LEVEL ? Infinity : (parseClock(stops.lastRise.get()?.hlc ?? '')?.ms ?? 0);
  for (const stop of written) if (stop.timeMs < riseMs) end(context, stop);
}
