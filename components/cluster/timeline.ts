/**
 * Combines elections, changes of members and restarts of a group into one list, from the journals of the nodes and the audit log. Pure
 * functions.
 */
import type { AuditEvent } from '../../lib/contract/model.ts';
import type { NodeJournal } from './queries.ts';

const ITEMS_MAX = 100;

export type TimelineItem = { readonly id: string; readonly atMs: number; readonly node: string | null } & (
  | { readonly kind: 'leader' | 'candidate'; readonly term: number }
  | { readonly kind: 'started' | 'leaderless' | 'quarantined' }
  | { readonly kind: 'snapshot'; readonly index: number }
  | { readonly kind: 'configuration'; readonly voters: readonly string[]; readonly learners: readonly string[] }
  | { readonly kind: 'audit'; readonly action: AuditEvent['action']; readonly actor: string; readonly message: string }
);

/** Returns the timeline, the newest item first. An event that several nodes have seen is listed once, with the earliest time. */
export function timelineOf(journals: readonly NodeJournal[], audit: readonly AuditEvent[]): readonly TimelineItem[] {
  const items = new Map<string, TimelineItem>();
  const add = (item: TimelineItem): void => {
    const before = items.get(item.id);
    if (before === undefined || item.atMs < before.atMs) items.set(item.id, item);
  };
  /**
   * Adds an event with the time of the node that it is about. Its events are then in the right order, however long other nodes took to
   * respond.
   */
  const addSelfReported = (item: TimelineItem): void => {
    items.set(item.id, item);
  };
  for (const { node, journal, receivedAtMs } of journals)
    for (const [position, event] of journal.events.entries()) {
      const atMs = Math.round(receivedAtMs - event.ageMs);
      const { kind, role, term, leader, index, voters, learners } = event;
      // Followers also report who leads, because a leader that was restarted since has forgotten it.
      if (leader !== null && term > 0 && kind !== 'started')
        add({ id: `leader/${term}/${leader}`, atMs, node: leader, kind: 'leader', term });
      if (kind === 'configuration')
        add({ id: `conf/${voters.join()}/${learners.join()}/${index}`, atMs, node: null, kind, voters, learners });
      const id = `${node}/${kind}/${position}/${term}`;
      if (kind === 'started' || kind === 'quarantined') add({ id, atMs, node, kind });
      if (kind === 'snapshot') add({ id, atMs, node, kind, index });
      if (kind === 'role' && role === 'candidate') add({ id: `candidate/${term}/${node}`, atMs, node, kind: 'candidate', term });
      if (kind === 'leader' && role === 'follower' && leader === null) add({ id, atMs, node, kind: 'leaderless' });
    }
  for (const { node, journal, receivedAtMs } of journals)
    for (const { role, kind, term, ageMs } of journal.events)
      if (kind === 'role' && role === 'leader')
        addSelfReported({ id: `leader/${term}/${node}`, atMs: Math.round(receivedAtMs - ageMs), node, kind: 'leader', term });
  for (const { id, time, action, actor, message } of audit)
    add({ id: `audit/${id}`, atMs: Date.parse(time), node: null, kind: 'audit', action, actor, message });
  return [...items.values()].toSorted((a, b) => b.atMs - a.atMs || (a.id < b.id ? 1 : -1)).slice(0, ITEMS_MAX);
}
