'use client';

import { type ReactElement, use } from 'react';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { groupText, stopGroups } from '../../../lib/changes/stops.ts';
import type { RequestName } from '../../../lib/client/resources/change-requests.ts';
import { type Phase, phaseOf } from '../../../lib/contract/life-cycle.ts';
import { isOrdinary } from '../../../lib/contract/stops.ts';
import { QueueNotice, RequestLinks } from '../../rollouts/queue-notice.tsx';
import { RolloutNotices, type RolloutPreviews } from '../../rollouts/rollout-notice.tsx';
import { useStops } from '../../rollouts/use-stops.ts';
import { paths } from '../../shell/paths.ts';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { Notice } from '../../ui/notice.tsx';
import { UndoContext } from './undo-context.ts';
import type { SaveOrder } from './use-save-order.ts';

/** The place of an undo that is not opened yet: behind the other undos. */
const NEW_UNDO = { namespace: '', number: 0, createdMs: Infinity, isUndo: true } as const;

/** Rollouts have their own notice, and a rolled-back request is not on its way to publication. */
const UNLISTED_PHASES: ReadonlySet<Phase> = new Set(['running', 'paused', 'rolled-back']);

/** Names the open change requests that change the same entries, except those that an undo ends, or that another notice has `named`. */
export function OverlapNotice({
  edits,
  named,
}: {
  readonly edits: readonly Edit[];
  readonly named: readonly RequestName[];
}): ReactElement | null {
  const ids = new Set(edits.map(editId));
  const ended = new Set([...(use(UndoContext) ?? []), ...named].map(paths.request));
  const requests = useOpenRequests().filter(
    (one) =>
      !ended.has(paths.request(one)) &&
      !UNLISTED_PHASES.has(phaseOf(one)) &&
      one.keys?.some((key) => ids.has(editId({ namespace: one.namespace, key }))),
  );
  if (requests.length === 0) return null;
  return (
    <Notice variant="warn" title="Open change requests change the same keys. Whichever is published second has to be merged.">
      <RequestLinks requests={requests} />
    </Notice>
  );
}

/** Names the stops of the edited keys. They bind only pipelines, and a save ends none. An earlier ordinary write is no reason to warn. */
export function StopsNotice({ edits }: { readonly edits: readonly Edit[] }): ReactElement | null {
  const ids = new Set(edits.map(editId));
  const stops =
    useStops([...new Set(edits.map(({ namespace }) => namespace))])?.filter((stop) => ids.has(editId(stop)) && !isOrdinary(stop)) ?? [];
  if (stops.length === 0) return null;
  return (
    <Notice variant="warn" title="This changes stopped keys. Pipelines still leave them alone afterwards.">
      <ul className="break-words">
        {stopGroups(stops).map((group) => (
          <li key={JSON.stringify(group[0])}>
            {group[0].namespace}: {groupText(group)}
          </li>
        ))}
      </ul>
    </Notice>
  );
}

interface OtherRolloutsProps {
  readonly previews: RolloutPreviews;
  readonly order: SaveOrder;
  /** The namespaces whose edits go through a rollout. */
  readonly rolledOut: readonly string[];
  /** Whether the review is a draft, or may have started its rollouts already. */
  readonly startsNone: boolean;
}

/** Names the rollouts that a direct write would end, and those that the review's own rollouts wait for. */
export function OtherRollouts({ previews, order, rolledOut, startsNone }: OtherRolloutsProps): ReactElement {
  const ended = use(UndoContext) ?? undefined;
  const gradual = order.groups.filter(({ namespace }) => rolledOut.includes(namespace));
  const isUndo = gradual.every(({ edits }) => edits.every(({ revertsTo }) => revertsTo !== undefined));
  const direct = order.groups.filter((group) => !gradual.includes(group) && !order.namespaces.includes(group.namespace));
  return (
    <>
      <RolloutNotices previews={previews} entries={direct.flatMap(({ edits }) => edits)} />
      {startsNone ? null : <QueueNotice changes={gradual} place={isUndo ? NEW_UNDO : undefined} ended={ended} />}
    </>
  );
}
