'use client';

import { useMemo } from 'react';
import { type ProposedNamespaces, proposedNamespaces } from '../../../lib/changes/delivery.ts';
import type { EditBatch } from '../../../lib/changes/edit.ts';
import { byNamespace } from '../../../lib/changes/edit-batches.ts';
import { inWriteOrder } from '../../../lib/changes/steps.ts';
import type { Resolution } from '../../inheritance/use-resolution.ts';

export interface SaveOrder extends ProposedNamespaces {
  /** The edits as they are shown, by namespace. */
  readonly groups: readonly EditBatch[];
  /** Why no order is safe. */
  readonly obstacle: string | null;
}

/** How a review's edits will be saved. @param last as in `byNamespace` */
export function useSaveOrder({ edits: all, order: { after }, obstacle, policies }: Resolution, last: string | undefined): SaveOrder {
  const groups = useMemo(() => inWriteOrder(byNamespace(all, last), after), [all, last, after]);
  const { namespaces, requiredIn, waiting } = useMemo(
    () => proposedNamespaces(groups, after, (path) => policies.get(path)),
    [groups, after, policies],
  );
  return { groups, namespaces, requiredIn, waiting, obstacle };
}
