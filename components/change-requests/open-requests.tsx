import { GitPullRequest } from 'lucide-react';
import type { ReactElement } from 'react';
import { type Phase, phaseOf } from '../../lib/contract/life-cycle.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { leafOf } from '../../lib/contract/stages.ts';
import { paths } from '../shell/paths.ts';
import { cx } from '../ui/cx.ts';
import { Link } from '../ui/link.tsx';
import { RequestBadge } from './request-badge.tsx';
import { WaitNote } from './wait-note.tsx';

const SHOWN_MAX = 3;
const RANKS: Partial<Record<Phase, number>> = { running: 2, paused: 2, waiting: 1 };
const rankOf = (request: RequestSummary): number => RANKS[phaseOf(request)] ?? 0;

/** Links to the open change requests of a table's namespaces. Rollouts come first, because some clients already run their values. */
export function OpenRequests({
  requests,
  namespaces,
}: {
  readonly requests: readonly RequestSummary[];
  readonly namespaces: readonly string[];
}): ReactElement {
  const sorted = requests.toSorted((a, b) => rankOf(b) - rankOf(a));
  const row = 'flex min-h-8 items-center gap-2 px-4 text-sm -outline-offset-2 hover:bg-ink/4';
  return (
    <nav aria-label="Open change requests" className="shrink-0 border-t bg-ground">
      {sorted.slice(0, SHOWN_MAX).map((request) => (
        <div key={paths.request(request)} className="flex flex-wrap items-center">
          <Link href={paths.request(request)} className={cx(row, 'min-w-0 grow')}>
            <GitPullRequest className="size-3.5 shrink-0 text-accent" aria-hidden />
            <span className="truncate">
              <span className="font-medium">
                {namespaces.includes(request.namespace) ? leafOf(request.namespace) : request.namespace} #{request.number}
              </span>{' '}
              {request.title}
            </span>
            <RequestBadge request={request} />
          </Link>
          <WaitNote request={request} className="min-w-0 truncate px-4 py-1 text-xs text-ink-soft" />
        </div>
      ))}
      {sorted.length > SHOWN_MAX ? (
        <Link href={`${paths.requests}?show=open`} className={row}>
          and {sorted.length - SHOWN_MAX} more
        </Link>
      ) : null}
    </nav>
  );
}
