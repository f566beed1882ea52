/** `history` without a key: the timeline of a namespace or a service. */
import type { TimelineChange, TimelinePart } from '../../../../lib/contract/schemas/timeline.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Run } from '../../declaration.ts';
import { printList } from '../../print-list.ts';
import { preview } from '../../text-table.ts';

function changedIn({ kind, keys, links }: TimelinePart): readonly string[] {
  if (links !== null) return [`(sources: ${links.before.join(', ') || 'none'} -> ${links.after.join(', ') || 'none'})`];
  return kind === 'entries' ? keys.map(({ key }) => key) : [`(${kind.replace('-', ' ')})`];
}

function rowOf({ version, time, author, message, parts }: TimelineChange): readonly string[] {
  const cell = (of: (part: TimelinePart) => string | readonly string[]): string =>
    joinTruncated([...new Set(parts.toReversed().flatMap(of))], 3);
  const namespaces = cell(({ namespace, inherited }) => (inherited ? `${namespace} (source)` : namespace));
  const requests = cell(({ request }) =>
    request === null ? [] : `#${request.number}${request.emergency ? ' emergency' : request.rollout ? ' rollout' : ''}`,
  );
  return [version, time, author, namespaces, cell(changedIn), requests, preview(message, 60)];
}

export async function timeline(run: Run, namespace: string): Promise<undefined> {
  const notes = new Set<string>();
  const { client, read, output } = await run.connect();
  async function* open(limit: number): AsyncGenerator<TimelineChange> {
    for await (const { data } of client.timeline(namespace, { ...read, limit }).pages()) {
      for (const { namespace: source, lastChanged } of data.hiddenSources) {
        const state = lastChanged === null ? 'it is no longer a source' : `its values last changed at ${lastChanged}`;
        notes.add(`changes of ${source} are left out, because you may not read its history; ${state}`);
      }
      yield* data.items;
      if (data.nextCursor === null && data.oldestKept !== null) notes.add(`changes before ${data.oldestKept} have expired`);
    }
  }
  const header = ['VERSION', 'TIME', 'BY', 'NAMESPACE', 'KEYS', 'REQUEST', 'MESSAGE'];
  await printList(run, output, { open, header, row: rowOf, onTerminal: 20 });
  for (const note of notes) await run.io.stderr.write(`confman: ${note}\n`);
}
