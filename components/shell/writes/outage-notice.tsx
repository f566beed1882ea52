'use client';

import { useQueries } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { Notice } from '../../ui/notice.tsx';
import { useConsole } from '../console-provider.tsx';
import { summarize } from '../live/cluster-summary.ts';
import { useLive, useStaleness } from '../live/live-provider.tsx';
import { placementQuery } from '../queries/placement.ts';
import { outageCause } from './outage-text.ts';

/** Maximum number of namespaces whose group is looked up. A change of more probably touches every group. */
const PLACEMENTS_MAX = 12;

/**
 * Returns why saving will fail now; null if nothing says so.
 *
 * @param namespaces none for policies and other data of the whole cluster
 */
function useOutage(namespaces: readonly string[] = []): string | null {
  const { api } = useConsole();
  const { status } = useLive();
  const staleness = useStaleness();
  const leaderlessGroups = status === null ? [] : summarize(status).leaderless;
  const queried = leaderlessGroups.length === 0 || namespaces.length > PLACEMENTS_MAX ? [] : namespaces;
  const placements = useQueries({ queries: queried.map((namespace) => placementQuery(api, namespace)) });
  if (staleness?.cause === 'does not respond' || staleness?.cause === 'is cut off') return `${staleness.node} ${staleness.cause}`;
  if (status?.cluster.verdict !== 'unavailable') return null;
  if (leaderlessGroups.length === 0) return outageCause(status);
  const isNeeded = (group: string): boolean =>
    namespaces.length === 0
      ? group === DEFAULT_GROUP
      : queried.length === 0 || placements.some(({ data, isError }) => isError || data?.data.group === group);
  const group = leaderlessGroups.find(isNeeded);
  return group === undefined ? null : `group ${group} has no leader`;
}

/** Removes the error of a save when the outage that has caused it ends. */
export function UntilOutageEnds({ children }: { readonly children: ReactElement }): ReactElement | null {
  const isDown = useOutage() !== null;
  const [wasDown, setWasDown] = useState(false);
  if (isDown && !wasDown) setWasDown(true);
  return wasDown && !isDown ? null : children;
}

/** Warns that a save will fail, unless an error is shown above. It disables nothing, because a save outlasts an election. */
export function OutageNotice({ namespaces }: { readonly namespaces?: readonly string[] | undefined }): ReactElement | null {
  const cause = useOutage(namespaces);
  return cause === null ? null : (
    <Notice className="[[role=alert]~&]:hidden" variant="warn" live="polite" title={`Cannot save: ${cause}`}>
      What you have entered is kept. Save it when this notice has gone.
    </Notice>
  );
}
