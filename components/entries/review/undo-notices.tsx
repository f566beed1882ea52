import type { ReactElement } from 'react';
import { leftLines, returningSecrets, undoneLines } from '../../../lib/changes/undo-text.ts';
import type { UndoPlan } from '../../../lib/contract/schemas/undo.ts';
import { paths } from '../../shell/paths.ts';
import { pluralize } from '../../ui/format.ts';
import { Link } from '../../ui/link.tsx';
import { Notice, type NoticeProps } from '../../ui/notice.tsx';

const SHOWN_MAX = 4;

const itemsOf = (lines: readonly string[]): ReactElement => (
  <ul className="break-words">
    {lines.map((line) => (
      <li key={line}>{line}</li>
    ))}
  </ul>
);

function ListNotice({ lines: all, ...props }: NoticeProps & { readonly lines: readonly string[] }): ReactElement | null {
  const lines = [...new Set(all)];
  return lines.length === 0 ? null : (
    <Notice {...props}>
      {itemsOf(lines.slice(0, SHOWN_MAX))}
      {lines.length > SHOWN_MAX ? (
        <details>
          <summary>{lines.length - SHOWN_MAX} more</summary>
          {itemsOf(lines.slice(SHOWN_MAX))}
        </details>
      ) : null}
    </Notice>
  );
}

/** What an undo does besides its edits, and what it leaves. `consent` is shown with the obstacles. */
export function UndoNotices({ plan, consent }: { readonly plan: UndoPlan; readonly consent: ReactElement | undefined }): ReactElement {
  const { obstacles, requests = [], stops = [] } = plan;
  return (
    <>
      {requests.map((request) => (
        <Notice
          key={paths.request(request)}
          variant={request.rollout === null && request.waiting !== true ? 'info' : 'warn'}
          title={
            <Link href={paths.request(request)} target="_blank" className="break-words underline underline-offset-2">
              {request.detail}
            </Link>
          }
        />
      ))}
      {stops.map(({ namespace, ends, detail }) => (
        <Notice key={namespace} variant={ends.length === 0 ? 'info' : 'warn'} title={detail} />
      ))}
      <ListNotice
        variant="warn"
        live="assertive"
        title={`${pluralize(obstacles.length, 'entry', 'entries')} cannot be undone`}
        lines={obstacles.map(({ detail }) => detail)}
        actions={consent}
      />
      <ListNotice variant="warn" title="These keys get an earlier value back, which may change a secret" lines={returningSecrets(plan)} />
      <ListNotice variant="info" title="Changes that are undone" lines={undoneLines(plan)} />
      <ListNotice variant="info" live="polite" title="Left as it is" lines={leftLines(plan)} />
    </>
  );
}
