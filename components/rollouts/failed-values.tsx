'use client';

import { useQueries } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { groupText, stopGroups } from '../../lib/changes/stops.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { isFailure } from '../../lib/contract/stops.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { requestQuery } from '../shell/queries/requests.ts';
import { Notice } from '../ui/notice.tsx';
import { useStops } from './use-stops.ts';

interface Write {
  readonly namespace: string;
  readonly key: string;
  /** Null for a deletion; undefined if the user may not read it. */
  readonly value: string | null | undefined;
}

export function writesOf({ namespace, changes }: ChangeRequest): readonly Write[] {
  return changes.flatMap(({ op, key, value }) =>
    op === 'describe' ? [] : { namespace, key, value: op === 'delete' ? null : (value ?? undefined) },
  );
}

/** Warns before a publication that skips the rollout, if a rollout has failed with one of its values. */
export function FailedValuesNotice({ writes }: { readonly writes: readonly Write[] }): ReactElement | null {
  const { api } = useConsole();
  const byKey = new Map(writes.map((write) => [`${write.namespace} ${write.key}`, write]));
  const failures = (useStops([...new Set(writes.map(({ namespace }) => namespace))]) ?? []).filter(
    ({ namespace, key, cause }) => isFailure(cause) && byKey.has(`${namespace} ${key}`),
  );
  const names = [...new Map(failures.map(({ namespace, request = 0 }) => [`${namespace} ${request}`, { namespace, number: request }]))];
  const latest = useQueries({ queries: names.map(([, name]) => requestQuery(api, name)) });
  // The request may have been edited since its rollout.
  const tried = useQueries({
    queries: names.map(([, name], at) => {
      const start = latest[at]?.data?.data.steps.findLast(({ kind }) => kind === 'rollout-start');
      return { ...requestQuery(api, name, start?.iteration), enabled: start !== undefined };
    }),
  });
  const triedWrites = new Map(names.map(([id], at) => [id, tried[at]?.data && writesOf(tried[at].data.data)]));
  const compared = failures.map((stop) => {
    const failed = triedWrites.get(`${stop.namespace} ${stop.request}`)?.find(({ key }) => key === stop.key)?.value;
    const value = byKey.get(`${stop.namespace} ${stop.key}`)?.value;
    return { stop, isSame: failed === undefined || value === undefined ? undefined : failed === value };
  });
  const repeated = compared.filter(({ isSame }) => isSame !== false);
  if (repeated.length === 0) return null;
  const verb = repeated.some(({ isSame }) => isSame === true) ? 'publishes' : 'may publish';
  return (
    <Notice variant="bad" live="polite" className="wrap-anywhere" title={`This ${verb} a value that has failed in a rollout`}>
      {stopGroups(repeated.map(({ stop }) => stop)).map((group) => (
        <p key={`${group[0].namespace} ${group[0].request}`}>
          {group[0].namespace}: {groupText(group)}
        </p>
      ))}
    </Notice>
  );
}
