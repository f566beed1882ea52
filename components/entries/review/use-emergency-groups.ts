'use client';

import { useMemo } from 'react';
import { guardedGroups } from '../../../lib/changes/delivery.ts';
import type { EditBatch } from '../../../lib/changes/edit.ts';
import { reviewInForce } from '../../../lib/contract/policy.ts';
import { usePolicies } from '../../policies/environment.tsx';
import { useRoleCheck } from '../../shell/permissions.ts';

/** Returns the groups whose approvals or rollouts an emergency would skip; none if the server would refuse it for one of them. */
export function useEmergencyGroups(groups: readonly EditBatch[]): readonly EditBatch[] {
  const may = useRoleCheck();
  const policies = usePolicies(groups.map(({ namespace }) => namespace));
  const guarded = useMemo(() => (policies.isLoaded ? guardedGroups(groups, policies.get) : []), [groups, policies]);
  const isAllowed = ({ namespace, edits }: EditBatch): boolean => {
    const keys = edits.map(({ key }) => key);
    return may('admin', namespace) && reviewInForce(namespace, policies.get, keys).emergency;
  };
  return guarded.every(isAllowed) ? guarded : [];
}
