'use client';

import { Check, Server } from 'lucide-react';
import type { ReactElement } from 'react';
import { REGISTRY_GROUP } from '../../../lib/contract/token.ts';
import { formatNumber, pluralize } from '../../ui/format.ts';
import type { ShownMeta } from '../queries/newest.ts';
import { useLagOf } from '../live/lag-context.ts';
import { cx } from '../../ui/cx.ts';
import { OnDemand } from '../../ui/on-demand.tsx';
import type { OwnChange } from './own-change.ts';
import { commitLagText } from './strings.ts';

/** Waiting time in milliseconds from which readers notice a delay. */
const NOTICED_MS = 100;

const load = () => import('./freshness-popup.tsx');

/** Removes the registry's part from a version. It says how the request was routed, and not how new the data is. */
function bareVersion(version: string): string {
  return version
    .split(',')
    .filter((element) => !element.startsWith(`${REGISTRY_GROUP}=`))
    .join(', ');
}

/** One line that says which version a page shows, which node served it, and that node's current commit lag. A click shows the details. */
export function FreshnessBadge({ read, own = null }: { readonly read: ShownMeta; readonly own?: OwnChange | null }): ReactElement | null {
  const lagOf = useLagOf();
  const { replicas } = read;
  const [replica] = replicas;
  if (replica === undefined) return null;
  // An answer from several groups is as late and as stale as its worst part.
  const waited = Math.max(...replicas.map(({ waitedMs }) => waitedMs ?? 0));
  const stale = replicas.some((one) => one.stale);
  const lags = replicas.flatMap(({ node, lag }) => (lagOf(node) === undefined ? lag : lagOf(node)) ?? []);
  const isAdded = own?.included === false && read.withOwnWrites === true;
  const included = own?.included === true || isAdded;
  const said = [
    own === null
      ? replicas.length > 1 || read.version === null
        ? pluralize(replicas.length, 'group', 'groups')
        : `Version ${bareVersion(read.version)}`
      : included
        ? `Includes your change ${own.version}`
        : `Does not include your change ${own.version} yet`,
    ...(isAdded && read.version !== null ? [`other values from version ${bareVersion(read.version)}`] : []),
    `served by ${replicas.length > 1 ? replica.node : `${replica.node} (${replica.role})`}`,
    commitLagText(lags.length < replicas.length ? null : Math.max(...lags)),
    ...(waited >= NOTICED_MS ? [`waited ${formatNumber(waited)} ms`] : []),
  ].join(' · ');
  return (
    <OnDemand
      kind="dialog"
      load={load}
      popup={{ read }}
      trigger={
        <button
          type="button"
          data-testid="freshness"

          className={cx(
            'tnum inline-flex min-h-6 text-left items-center gap-1.5 rounded-full px-1.5 text-2xs',
            stale ? 'border border-bad/40 bg-bad-wash font-medium text-bad' : 'text-ink-faint hover:bg-ink/6 hover:text-ink',
          )}
        >
          {included ? <Check className="size-3.5 shrink-0 text-ok" aria-hidden /> : <Server className="size-3 shrink-0" aria-hidden />}
          <span className={cx(own !== null && !included && 'text-warn')}>{said}</span>
          {stale ? <span>stale</span> : null}
        </button>
      }
    />
  );
}
