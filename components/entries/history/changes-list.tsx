'use client';

import { formatNumber, pluralize } from '../../ui/format.ts';
import { Link } from '../../ui/link.tsx';
import type { MouseEvent, ReactElement } from 'react';
import { actionText } from '../../audit/describe.ts';
import { Ago } from '../../ui/time.tsx';
import { Button } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { arrowsBetweenLinks } from './arrow-keys.ts';
import type { NamespaceChange } from './changes.ts';

/** Maximum number of keys that are named. All others are only counted. */
const NAMED = 3;

export interface ChangesListProps {
  /** Changes, the newest first. */
  readonly changes: readonly NamespaceChange[];
  /** Version of the selected change; null if none is selected. */
  readonly chosen: string | null;
  readonly originOf: (version: string) => ReactElement | null;
  readonly hrefOf: (version: string) => string;
  readonly onChoose: (version: string) => void;
  readonly onOlder: (() => void) | null;
  readonly loading: boolean;
}

/** Changes of a namespace as a timeline. Each change is a link to its diff. */
export function ChangesList({ changes, chosen, originOf, hrefOf, onChoose, onOlder, loading }: ChangesListProps): ReactElement {
  return (
    <>
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- it handles the keys that are pressed in the links inside */}
      <ol
        onKeyDown={arrowsBetweenLinks}
        className="relative before:absolute before:inset-y-3 before:left-[1.3125rem] before:w-px before:bg-line"
      >
        {changes.map((change) => (
          <Line
            key={change.first.id}
            change={change}
            isChosen={change.version === chosen}
            origin={originOf(change.version)}
            href={hrefOf(change.version)}
            onChoose={onChoose}
          />
        ))}
      </ol>
      {onOlder === null ? (
        changes.at(-1)?.first.action === 'namespace.created' ? null : (
          <p className="px-4 py-3 text-xs text-ink-faint">Older changes are no longer kept, or there are none.</p>
        )
      ) : (
        <div className="p-3">
          <Button size="sm" className="w-full" onClick={onOlder} disabled={loading}>
            Show older changes
          </Button>
        </div>
      )}
    </>
  );
}

interface LineProps {
  readonly change: NamespaceChange;
  readonly isChosen: boolean;
  readonly origin: ReactElement | null;
  readonly href: string;
  readonly onChoose: (version: string) => void;
}

function Line({ change: { version, first, keys }, isChosen, origin, href, onChoose }: LineProps): ReactElement {
  const choose = (event: MouseEvent): void => {
    // The browser opens the link in a new tab if the reader asks for one.
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    onChoose(version);
  };
  return (
    <li className={cx('relative flex gap-3 py-2.5 pr-3 pl-4', isChosen ? 'bg-accent-wash' : 'hover:bg-ink/4')}>
      <span
        aria-hidden
        className={cx(
          'z-10 mt-1.5 size-3 shrink-0 rounded-full border-2',
          isChosen ? 'border-accent bg-accent' : 'border-line-strong bg-surface',
        )}
      />
      <div className="min-w-0 flex-1">
        <Link
          href={href}
          onClick={choose}
          aria-current={isChosen ? 'true' : undefined}
          title={`Version ${version}`}
          className="text-sm font-medium after:absolute after:inset-0 focus-visible:outline-none focus-visible:after:rounded-sm focus-visible:after:outline-2 focus-visible:after:-outline-offset-2 focus-visible:after:outline-accent"
        >
          {keys.length > 1 ? `${pluralize(keys.length, 'entry', 'entries')} changed together` : actionText(first.action)}
        </Link>
        {keys.length === 0 ? null : (
          <p className="font-mono text-[0.8125rem] break-words">
            {keys.slice(0, NAMED).map((key) => (
              <span key={key} className="block truncate">
                {key}
              </span>
            ))}
            {keys.length > NAMED ? <span className="font-sans text-ink-soft"> and {formatNumber(keys.length - NAMED)} more</span> : null}
          </p>
        )}
        {first.message === '' ? null : <p className="text-sm break-words">“{first.message}”</p>}
        <p className="text-xs text-ink-soft">
          {origin === null ? 'by' : 'published by'} {first.actor} · <Ago time={first.time} />
        </p>
        {origin}
      </div>
    </li>
  );
}
