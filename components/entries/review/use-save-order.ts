'use client';

import { useMemo } from 'react';
import { hasMixedBuilds } from '../../../lib/contract/cluster-health.ts';
import { type ProposedNamespaces, proposedNamespaces } from '../../../lib/changes/delivery.ts';
import type { EditBatch } from '../../../lib/changes/edit.ts';
import { byNamespace } from '../../../lib/changes/edit-batches.ts';
import { inWriteOrder } from '../../../lib/changes/steps.ts';
import type { Resolution } from '../../inheritance/use-resolution.ts';
import { useLive } from '../../shell/live/live-provider.tsx';
import { useCapabilities } from './use-capabilities.ts';

export interface SaveOrder extends ProposedNamespaces {
  /** The edits as they are shown, by namespace. */
  readonly groups: readonly EditBatch[];
  /** Why no order is safe. */
  readonly obstacle: string | null;
}

/** How a review's edits will be saved. @param last as in `byNamespace` */
export function useSaveOrder({ edits: all, order: { after }, obstacle, policies }: Resolution, last: string | undefined): SaveOrder {
  const { hasChangeRecords } = useCapabilities();
  const groups = useMemo(() => inWriteOrder(byNamespace(all, last), after), [all, last, after]);
  const { namespaces, requiredIn, waiting } = useMemo(
    () => proposedNamespaces(groups, after, (path) => policies.get(path)),
    [groups, after, policies],
  );
  // A node of version 0.4.0 would publish a request whatever it waits for.
  const isMixed = hasMixedBuilds(useLive().status?.nodes ?? []);
  const [[second, first] = []] = isMixed && !hasChangeRecords ? waiting : [];
  const advice = `Propose the changes of ${first?.join(', ')} first, and those of ${second} once they are published.`;
  const upgradeObstacle = first === undefined ? null : `Until all nodes are upgraded, requests cannot wait for each other. ${advice}`;
  return { groups, namespaces, requiredIn, waiting, obstacle: obstacle ?? upgradeObstacle };
}
