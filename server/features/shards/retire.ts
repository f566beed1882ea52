/**
 * Ends a retiring group: its log is sealed, `default` copies its history page by page, and the registry marks it as retired, after which
 * all nodes remove their replicas. As with moves, every step can be repeated and two drivers can make the same step, because the logs alone
 * say how far it has come.
 */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { ArchiveRecord } from '../../shards/archive.ts';
import type { CommandBody, CommandResult } from '../../state/types.ts';
import type { GroupClient } from '../../jobs/group-client.ts';

/** Maximum bytes of events in one command, unless a single event is larger. */
const PAGE_BYTES = 900 * 1024;

/** @returns whether the group has ended; if not, the call has to be repeated later */
export async function retire(groupClient: GroupClient, group: string): Promise<boolean> {
  const sealed = await proposeArchiveStep(groupClient, group, { type: 'seal-group' });
  if (sealed === null) return false;
  const { final } = sealed;
  const archiveRead = await groupClient.read(DEFAULT_GROUP, { type: 'archive', group }, 0);
  if (archiveRead === null) return false;
  let archive = archiveRead.data;
  while (archive?.complete !== true) {
    if (!groupClient.leads()) return false;
    const before: number | null = archive?.cursor ?? null;
    const page = await groupClient.read(group, { type: 'archiveRows', after: before, bytesMax: PAGE_BYTES }, final.index);
    if (page === null || page.applied.index < final.index) return false;
    const { events, cursor: after, done: complete, auditFloorIndex, historyFloorIndex } = page.data;
    const floors = { auditFloorIndex, historyFloorIndex };
    const next = await proposeArchiveStep(groupClient, DEFAULT_GROUP, {
      type: 'import-archive',
      group,
      before,
      after,
      final,
      ...floors,
      complete,
      events,
    });
    if (next === null || (!next.complete && next.cursor === before)) return false;
    // Another driver may have copied pages too, so the copy continues where the archive's own record ends.
    archive = next;
  }
  const registry = await groupClient.readLatest(DEFAULT_GROUP, { type: 'registry' });
  if (registry === null) return false;
  const expectedEpoch = registry.data.epoch;
  const removed = await proposeForResult(groupClient, DEFAULT_GROUP, { type: 'remove-group', expectedEpoch, id: group });
  return removed?.kind === 'registry';
}

/** Proposes a command and returns the resulting archive record. Null if the group could not be reached or is not ready for it. */
async function proposeArchiveStep(groupClient: GroupClient, group: string, body: CommandBody): Promise<ArchiveRecord | null> {
  const result = await proposeForResult(groupClient, group, body);
  return result?.kind === 'archive' ? result.record : null;
}

async function proposeForResult(groupClient: GroupClient, group: string, body: CommandBody): Promise<CommandResult | null> {
  const outcome = await groupClient.propose(group, body);
  return outcome.kind === 'applied' ? outcome.applied.result : null;
}
