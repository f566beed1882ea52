/** Keeps a stream that follows a source through a link from reading the source's history. */
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { groupsOfNamespace } from '../../services/lists/needed-groups.ts';
import { readAfterRelink } from '../../services/rules/links.ts';
import { ChangeFeed } from '../../services/streams/change-feed.ts';
import type { StartPosition } from '../../services/streams/moved-changes.ts';

const CHANGES_MAX = 200;

/** Whether all changes since the start have put values that are still current. Otherwise the client has to list the source again. */
export async function isCurrentSince(
  services: Services,
  call: Call,
  { consumer, source }: { readonly consumer: string; readonly source: string },
  start: ReadonlyMap<string, StartPosition>,
): Promise<boolean> {
  const { engine, reads, remote, rules } = services;
  // A replica that is behind would later send changes from before the link.
  const {
    group,
    applied,
    guard = 0,
  } = await readAfterRelink(services, call, { consumer, layer: source }, async (caller) =>
    reads.read(source, { type: 'namespace', namespace: source }, caller),
  );
  if (remote.isHere(group) && engine.view(group).stale && guard < rules.relinkedEpoch(consumer)) return false;
  const feed = new ChangeFeed(services, call, start, groupsOfNamespace(services.map, source, false));
  const filter = { namespacePrefix: source, subtree: false, keyPrefix: '', values: false, scope: null };
  const round = { query: { ...filter, rowsMax: CHANGES_MAX, bytesMax: 256 * 1024 }, target: () => Infinity };
  const keys = new Set<string | null>();
  do {
    for await (const item of feed.next(round)) {
      if (item.kind !== 'change') return false;
      for (const { op, key } of item.command.changes) {
        if (op !== 'put' || keys.has(key) || keys.size >= CHANGES_MAX) return false;
        keys.add(key);
      }
    }
  } while (feed.behind);
  return (await feed.begin()) && feed.position.indexIn(group) >= applied.index;
}
