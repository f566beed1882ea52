'use client';

import { useQuery } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
import { type ReactElement, Suspense, useMemo, useState } from 'react';
import { useAddress } from '../shell/navigation/use-address.ts';
import { formatNumber } from '../ui/format.ts';
import { FinishedMovesTable } from './finished-moves-table.tsx';
import { GroupsPanel } from './groups-panel.tsx';
import { type Mark, marksOf } from './marks.ts';
import { MovesList } from './moves-list.tsx';
import { RoutesPanel } from './routes-panel.tsx';
import { hasSingleGroup, activeMove } from './preconditions.ts';
import { Button } from '../ui/button.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { namespaceError } from '../../lib/contract/names.ts';
import type { Registry } from '../../lib/contract/schemas/shards.ts';
import { moveTimesQuery, registryQuery } from './queries.ts';
import { placementQuery } from '../shell/queries/placement.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useLive } from '../shell/live/live-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { type FirstFailure, readState } from '../shell/reads/read-state.ts';
import type { ShardAction } from './shard-dialog.tsx';
import { MapPanel } from './map-panel.tsx';
import { PlacementPanel } from './placement-panel.tsx';
import { useIsClusterAdmin } from '../shell/permissions.ts';
import { ConsolePage } from '../shell/console-page.tsx';

const ShardDialog = lazyPart(async () => (await import('./shard-dialog.tsx')).ShardDialog);

const NO_MARKS: ReadonlyMap<string, Mark> = new Map();

/** Page that shows which group stores which namespaces, what is moving, and which changes are possible. */
export function ShardsPage({ failure }: { readonly failure: FirstFailure | null }): ReactElement {
  const { api, session } = useConsole();
  const { status } = useLive();
  const { query: address } = useAddress();
  const mayAct = useIsClusterAdmin();
  const [action, setAction] = useState<ShardAction | null>(null);
  const options = registryQuery(api);
  const read = useQuery({ ...options, enabled: session.scope === null });
  const state = readState(read, session.scope === null ? failure : null);
  const registry = read.data?.data ?? null;
  const groups = registry?.groups;
  const marks = useMemo(() => (groups === undefined ? NO_MARKS : marksOf(groups)), [groups]);
  const requested = address.get('namespace');
  const namespace = requested !== null && namespaceError(requested) === null ? requested : null;
  const isSingleGroup = registry !== null && hasSingleGroup(registry);
  return (
    <ConsolePage
      title="Cluster"
      lead="Which Raft group stores which namespaces."
      read={read.data?.meta}
      actions={
        registry === null || !mayAct || isSingleGroup ? null : (
          <Button variant="primary" onClick={() => setAction({ kind: 'create' })}>
            <Plus aria-hidden />
            Create a group
          </Button>
        )
      }
    >
      <div className="flex flex-col gap-4">
        <div className="empty:hidden">
          <ReadNotices state={state} queryKey={options.queryKey} />
        </div>
        {session.scope === null ? null : (
          <Notice variant="info" title="Your key is limited to certain namespaces">
            Routes also name other namespaces, so they are hidden from you. You can still look up where your own namespaces are stored.
          </Notice>
        )}
        {registry !== null ? (
          <Content
            registry={registry}
            isSingleGroup={isSingleGroup}
            marks={marks}
            namespace={namespace}
            mayAct={mayAct}
            onAction={setAction}
          />
        ) : state.failure === null && session.scope === null ? (
          <Panel>
            <SkeletonLines lines={8} />
          </Panel>
        ) : null}
        {registry === null ? (
          <PlacementPanel namespace={namespace} marks={marks} />
        ) : isSingleGroup ? null : (
          <p className="text-xs text-ink-faint">Routing epoch {formatNumber(registry.epoch)}</p>
        )}
      </div>
      {action === null || registry === null ? null : (
        <Suspense>
          <ShardDialog
            action={action}
            registry={registry}
            nodes={status?.nodes.map(({ id }) => id) ?? []}
            marks={marks}
            onClose={() => setAction(null)}
          />
        </Suspense>
      )}
    </ConsolePage>
  );
}

interface ContentProps {
  readonly registry: Registry;
  readonly isSingleGroup: boolean;
  readonly marks: ReadonlyMap<string, Mark>;
  readonly namespace: string | null;
  readonly mayAct: boolean;
  readonly onAction: (action: ShardAction) => void;
}

function Content({ registry, isSingleGroup, marks, namespace, mayAct, onAction }: ContentProps): ReactElement {
  const { api } = useConsole();
  const { status } = useLive();
  const times = useQuery(moveTimesQuery(api));
  const placement = useQuery({ ...placementQuery(api, namespace ?? ''), enabled: namespace !== null });
  const isMoving = activeMove(registry) !== null;
  const foundPartition = namespace !== null && placement.data?.data.by !== 'prefix' ? (placement.data?.data.partition ?? null) : null;
  return (
    <>
      {mayAct && !isMoving ? null : (
        <p className="text-sm text-ink-soft">
          {mayAct
            ? 'Data is being moved. Wait until that has finished, or cancel it, before you make another change.'
            : 'Changing groups and routes requires an admin key that is not limited to namespaces.'}
        </p>
      )}
      {registry.moves.length === 0 ? null : (
        <Panel title="Moves in progress">
          <MovesList registry={registry} status={status} marks={marks} onAction={mayAct ? onAction : null} />
        </Panel>
      )}
      {isSingleGroup ? <SingleGroupPanel onCreate={mayAct ? () => onAction({ kind: 'create' }) : null} /> : null}
      <GroupsPanel registry={registry} status={status} marks={marks} onAction={mayAct && !isSingleGroup ? onAction : null} />
      <PlacementPanel namespace={namespace} marks={marks} />
      {isSingleGroup ? null : (
        <>
          <MapPanel registry={registry} marks={marks} found={foundPartition} onAction={mayAct ? onAction : null} moving={isMoving} />
          <RoutesPanel registry={registry} marks={marks} moving={isMoving} onAction={mayAct ? onAction : null} />
        </>
      )}
      {registry.ledger.length === 0 ? null : (
        <Panel title="Completed moves" flush>
          <FinishedMovesTable ledger={registry.ledger} marks={marks} times={times.data ?? {}} />
        </Panel>
      )}
    </>
  );
}

/** Explains the purpose of groups while there is only one. */
function SingleGroupPanel({ onCreate }: { readonly onCreate: (() => void) | null }): ReactElement {
  return (
    <Panel title="One group stores everything">
      <div className="flex max-w-3xl flex-col gap-2 text-sm text-ink-soft">
        <p>All namespaces are in the group default, with one log and one leader. That is right for most clusters.</p>
        <p>
          Add groups when a single leader can no longer handle all the writes. Each group has its own log and its own leader, spread over
          the same nodes. You decide which namespaces go where, by prefix or by hash, and the data moves while it stays in use.
        </p>
        <p>Batches never span namespaces, so everything that is atomic now stays atomic.</p>
        {onCreate === null ? null : (
          <Button className="mt-1 self-start" onClick={onCreate}>
            <Plus aria-hidden />
            Create the first group
          </Button>
        )}
      </div>
    </Panel>
  );
}
