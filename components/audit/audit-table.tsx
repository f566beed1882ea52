'use client';

import { ChevronRight } from 'lucide-react';
import { Fragment, type KeyboardEvent, type ReactElement, type ReactNode, useId } from 'react';
import { accountText } from '../../lib/contract/audit-text.ts';
import type { AuditEvent } from '../../lib/contract/model.ts';
import { Moment, useMomentText } from '../ui/time.tsx';
import { Badge } from '../ui/badge.tsx';
import { cx } from '../ui/cx.ts';
import { eventText, actionTone, actorText, targetText } from './describe.ts';
import { useMinWidth } from '../ui/use-min-width.ts';
import { tableStyle } from '../ui/table-style.ts';
import { messageText } from '../../lib/contract/text-v06.ts';

export interface AuditTableProps {
  readonly events: readonly AuditEvent[];
  /** Whether there are several groups, so that each event shows its group. */
  readonly grouped: boolean;
  /** Id of the open event; null if none is open. */
  readonly open: string | null;
  readonly onOpen: (id: string | null) => void;
  /** Renders the content of an open row. */
  readonly renderDetail: (event: AuditEvent) => ReactNode;
}

const edges = 'sm:first:pl-6 sm:last:pr-6';
const head = cx('sticky top-0 z-10 h-8 text-left whitespace-nowrap', tableStyle.head, edges);
const cell = cx('h-9 truncate', tableStyle.cell, edges);

/** Returns the number of columns that the classes of the cells leave visible. A cell that spans more would add empty columns. */
function useColumnCount(grouped: boolean): number {
  const [sm, md, lg] = [useMinWidth('40rem'), useMinWidth('48rem'), useMinWidth('64rem')];
  return lg ? 6 + Number(grouped) : 2 + Number(sm) + Number(md);
}

/** Table of audit events. Each row can be opened. Enter opens and closes it, and arrows, Home and End move between rows. */
export function AuditTable({ events, grouped, open, onOpen, renderDetail }: AuditTableProps): ReactElement {
  const shownColumns = useColumnCount(grouped);
  const onKeyDown = (event: KeyboardEvent<HTMLElement>): void => {
    if (event.ctrlKey || event.metaKey || event.altKey || !(event.target as HTMLElement).matches('[data-event]')) return;
    const buttons = [...event.currentTarget.querySelectorAll<HTMLElement>('[data-event]')];
    const at = buttons.indexOf(event.target as HTMLElement);
    const target = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: buttons.length - 1, j: at + 1, k: at - 1 }[event.key];
    if (target === undefined) return;
    event.preventDefault();
    buttons[Math.max(0, Math.min(buttons.length - 1, target))]?.focus();
  };
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- it handles the keys that are pressed in the buttons inside
    <table aria-label="Audit events" onKeyDown={onKeyDown} className={cx(tableStyle.table, 'table-fixed')}>
      <thead>
        <tr>
          <th scope="col" className={cx(head, 'w-44 max-sm:w-40')}>
            Time
          </th>
          <th scope="col" className={cx(head, 'w-48 max-md:hidden')}>
            Actor
          </th>
          <th scope="col" className={cx(head, 'w-44 max-sm:hidden')}>
            Action
          </th>
          <th scope="col" className={head}>
            Target
          </th>
          {grouped ? (
            <th scope="col" className={cx(head, 'w-28 max-lg:hidden')}>
              Group
            </th>
          ) : null}
          <th scope="col" className={cx(head, 'w-20 text-right max-lg:hidden')}>
            Rev.
          </th>
          <th scope="col" className={cx(head, 'w-1/5 max-lg:hidden')}>
            Message
          </th>
        </tr>
      </thead>
      <tbody>
        {events.map((event) => (
          <Fragment key={event.id}>
            <Row event={event} grouped={grouped} open={event.id === open} onToggle={() => onOpen(event.id === open ? null : event.id)} />
            {event.id === open ? (
              <tr>
                <td colSpan={shownColumns} className="border-b bg-ground p-3 sm:px-6 sm:py-4">
                  {renderDetail(event)}
                </td>
              </tr>
            ) : null}
          </Fragment>
        ))}
      </tbody>
    </table>
  );
}

function Row({
  event,
  grouped,
  open,
  onToggle,
}: {
  readonly event: AuditEvent;
  readonly grouped: boolean;
  readonly open: boolean;
  readonly onToggle: () => void;
}): ReactElement {
  const action = eventText(event);
  const target = targetText(event);
  const account = accountText(event);
  const messageId = useId();
  const momentText = useMomentText();
  return (
    <tr className={cx('relative focus-within:bg-ink/5', open ? 'bg-accent-wash' : tableStyle.row)}>
      <td className={cell}>
        {/* The button covers its row, so that the whole row is the target. */}
        <button
          type="button"
          data-event
          onClick={onToggle}
          aria-expanded={open}
          aria-label={`${action} ${target}, ${momentText(event.time).short}`}
          aria-describedby={messageId}
          className="-ml-1 inline-flex items-center gap-1 text-left align-middle after:absolute after:inset-0 focus-visible:outline-none focus-visible:after:rounded-sm focus-visible:after:outline-2 focus-visible:after:-outline-offset-2 focus-visible:after:outline-accent"
        >
          <ChevronRight className={cx('size-3.5 shrink-0 text-ink-faint transition-transform', open && 'rotate-90')} aria-hidden />
          <span className="text-xs text-ink-soft">
            <Moment time={event.time} />
          </span>
        </button>
      </td>
      <td className={cx(cell, 'max-md:hidden')} title={actorText(event)}>
        <span className="block truncate leading-4">{event.actor} </span>
        {account === event.actor ? null : <span className="block truncate text-2xs text-ink-soft">{account}</span>}
      </td>
      <td className={cx(cell, 'max-sm:hidden')}>
        <Badge tone={actionTone(event.action)}>{action}</Badge>
      </td>
      <td className={cell} title={target}>
        <span className="block truncate text-2xs text-ink-soft sm:hidden">
          {action} · {actorText(event)}
        </span>
        <Target event={event} />
      </td>
      {grouped ? <td className={cx(cell, 'font-mono text-xs text-ink-soft max-lg:hidden')}>{event.group}</td> : null}
      <td className={cx(cell, 'tnum text-right text-ink-soft max-lg:hidden')}>
        {event.newRevision === null ? '' : event.oldRevision === null ? event.newRevision : `${event.oldRevision} → ${event.newRevision}`}
      </td>
      <td id={messageId} dir="auto" className={cx(cell, 'text-ink-soft max-lg:hidden')} title={messageText(event)}>
        {messageText(event)}
      </td>
    </tr>
  );
}

function Target({ event }: { readonly event: AuditEvent }): ReactElement {
  const { namespace, key } = event;
  if (namespace === null) return <span className="text-ink-soft">{targetText(event)}</span>;
  return (
    <span className="flex flex-wrap gap-x-2 py-1 font-mono text-[0.8125rem] whitespace-normal wrap-anywhere">
      {key === null ? null : <span className="font-medium">{key} </span>}
      <span className="text-ink-soft">{namespace}</span>
    </span>
  );
}
