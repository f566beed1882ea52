/** Passes a reviewer's block from a superseded request to its successor. It is stored in between, because the job may end there. */
import type { ApplyContext } from '../apply/context.ts';
import { isAtKeyStopsLevel } from '../stops/record.ts';
import { passingBlocks } from './schema.ts';
import type { RequestHead } from './types.ts';

type Reviews = RequestHead['reviews'];

const blocksOf = (head: RequestHead | null): Reviews => head?.reviews.filter(({ verdict }) => verdict === 'request-changes') ?? [];

/** @param continued the keys that the superseding run still changes; by default all */
export function leaveBlocks(context: ApplyContext, head: RequestHead, continued?: readonly string[]): void {
  if (!isAtKeyStopsLevel(context) || head.origin !== 'apply' || blocksOf(head).length === 0) return;
  const { namespace, number } = head;
  const keys = continued && new Set(continued);
  for (const { key } of context.statements.requests.changes(head))
    if (keys?.has(key) !== false) context.store(passingBlocks, { namespace, number, key, isPassed: 0 });
}

/** Returns the blocks that wait for the keys of a new request, one for each reviewer. */
export function takeBlocks(context: ApplyContext, head: RequestHead): Reviews {
  if (!isAtKeyStopsLevel(context) || head.origin !== 'apply') return [];
  const { namespace } = head;
  const { requests } = context.statements;
  const waiting = requests.passingBlocks.all({ namespace });
  const keys = new Set(waiting.length === 0 ? [] : requests.changes(head).map(({ key }) => key));
  const taken = waiting.filter(({ key }) => keys.has(key));
  for (const row of taken) context.store(passingBlocks, { ...row, isPassed: 1 });
  const blocks = [...new Set(taken.map(({ number }) => number))].flatMap((number) =>
    blocksOf(requests.head({ namespace, number })).map((block) => ({ ...block, from: block.from ?? number })),
  );
  return [...new Map(blocks.map((block) => [block.id, block])).values()];
}
