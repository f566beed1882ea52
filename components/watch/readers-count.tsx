import { Fragment, type ReactElement } from 'react';
import { STATUS_LABELS, rolloutText } from '../../lib/changes/client-text.ts';
import { CLIENT_STATUSES } from '../../lib/contract/client-status.ts';
import type { ReaderList } from '../../lib/contract/schemas/readers.ts';
import { cx } from '../ui/cx.ts';
import { formatNumber } from '../ui/format.ts';
import { leafOf } from '../../lib/contract/stages.ts';
import { paths } from '../shell/paths.ts';
import { Link } from '../ui/link.tsx';
import { STATUS_TONES } from './status-tones.ts';

/** Maximum number of clients that are named per status. */
const NAMED_MAX = 3;

/** Counts clients by status, the best first, and names those that need attention. */
export function ReadersCount({
  list: { namespace, statuses, readers, missing, rollouts = [] },
}: {
  readonly list: ReaderList;
}): ReactElement {
  const parts = CLIENT_STATUSES.toReversed().flatMap((status) => {
    const [total = 0, tone] = [statuses[status], STATUS_TONES[status]];
    const named = tone === 'bad' || tone === 'warn' ? readers.filter((row) => row.status === status).slice(0, NAMED_MAX) : [];
    return total === 0 ? [] : [{ status, tone, total, names: named.map(({ name }) => name) }];
  });
  return (
    <span data-testid="readers" className="tnum break-words text-ink-soft">
      {parts.map(({ status, tone, total, names }, at) => (
        <Fragment key={status}>
          {at === 0 ? null : ', '}
          <span className={cx(tone === 'warn' && 'font-medium text-warn', tone === 'bad' && 'font-medium text-bad')}>
            {formatNumber(total)} {STATUS_LABELS[status]}
            {names.length === 0
              ? null
              : ` (${names.join(', ')}${total > names.length ? ` and ${formatNumber(total - names.length)} more` : ''})`}
          </span>
        </Fragment>
      ))}
      {missing.length === 0 ? null : ` (clients of ${missing.join(', ')} not counted)`}
      {rollouts.map((one) => `; ${rolloutText(one, namespace ?? '')}`).join('')}
    </span>
  );
}

export function ReadersLink({ namespace, named, list }: Readonly<{ namespace: string; named: boolean; list: ReaderList }>): ReactElement {
  return (
    <Link href={paths.clients(namespace)} className="py-1 pl-1.5 text-2xs text-ink-soft hover:underline">
      {named ? `Clients in ${leafOf(namespace)}:` : 'Clients:'} <ReadersCount list={list} />
    </Link>
  );
}
