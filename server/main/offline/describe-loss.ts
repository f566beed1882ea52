/** Tells the operator what is lost with a group that the surviving disk lacks. */
import type { ShardRange } from '../../shards/types.ts';
import type { LostGroup } from '../../state/shards/lost-groups.ts';

function describeRange(range: ShardRange): string {
  return range
    .map(({ prefix, partitions }) => (prefix === null ? `${partitions?.length ?? 'all'} partitions` : `prefix ${prefix}`))
    .join(', ');
}

export function describeLoss({ group, prefixes, partitions, aborted, links }: LostGroup): string {
  const routed = [...prefixes.map((prefix) => `prefix ${prefix}`), ...(partitions === 0 ? [] : [`${partitions} partitions`])];
  return [
    `group ${group} is missing from this disk, or given up. Its entries, history, change requests, rollouts and audit events are lost.`,
    routed.length === 0
      ? 'As far as this disk knows, nothing is routed to it.'
      : `Routed to it, as far as this disk knows: ${routed.join(', ')}.`,
    ...aborted.map(
      ({ id, to, range }) =>
        `The move ${id} to ${to} (${describeRange(range)}) is unfinished: its data is lost too, and the incomplete copy is dropped.`,
    ),
    ...(links.length === 0
      ? []
      : [`These lose inherited values: ${links.map(({ consumer, source }) => `${consumer} (from ${source})`).join(', ')}.`]),
  ].join(' ');
}
