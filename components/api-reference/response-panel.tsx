import type { ReactElement } from 'react';
import { Badge } from '../ui/badge.tsx';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { formatBody } from './request.ts';

/** Number of bytes after which a shown response is truncated, because nobody reads more. */
export const SHOWN_BYTES_MAX = 200_000;

/** State of a request that the user tries out. */
export type Attempt =
  | { readonly kind: 'none' }
  | { readonly kind: 'sent' }
  | { readonly kind: 'failed'; readonly message: string }
  | {
      readonly kind: 'answered';
      readonly status: number;
      readonly statusText: string;
      /** Time until the headers arrived. */
      readonly ms: number;
      readonly headers: readonly (readonly [string, string])[];
      readonly body: string;
      readonly end: 'open' | 'whole' | 'stopped' | 'cut';
    };

/** Shows the real response of the node: status, headers and body. */
export function ResponsePanel({ attempt }: { readonly attempt: Attempt }): ReactElement | null {
  if (attempt.kind === 'none') return null;
  return (
    <div aria-live="polite">
      <Panel
        title={
          <span className="flex flex-wrap items-center gap-2">
            Response
            {attempt.kind === 'answered' ? (
              <>
                <Badge tone={attempt.status < 400 ? 'ok' : 'bad'}>{`${attempt.status} ${attempt.statusText}`.trim()}</Badge>
                <span className="tnum text-xs font-normal text-ink-soft">{attempt.ms} ms</span>
                {attempt.end === 'open' ? <Badge tone="accent">receiving</Badge> : null}
                {attempt.end === 'stopped' ? <Badge>stopped</Badge> : null}
              </>
            ) : null}
          </span>
        }
      >
        {attempt.kind === 'sent' ? <p className="text-sm text-ink-soft">Waiting for a response</p> : null}
        {attempt.kind === 'failed' ? (
          <Notice variant="bad" title="The request did not reach the node, or the response was lost">
            {attempt.message}
          </Notice>
        ) : null}
        {attempt.kind === 'answered' ? <ResponseDetails attempt={attempt} /> : null}
      </Panel>
    </div>
  );
}

function ResponseDetails({ attempt }: { readonly attempt: Extract<Attempt, { kind: 'answered' }> }): ReactElement {
  const { headers, body, end } = attempt;
  const mediaType = headers.find(([name]) => name === 'content-type')?.[1] ?? '';
  return (
    <div className="flex flex-col gap-3">
      <dl className="grid grid-cols-[auto_1fr] gap-x-4 gap-y-0.5 font-mono text-xs">
        {headers.map(([name, value]) => (
          <div key={name} className="contents">
            <dt className="text-ink-faint">{name}</dt>
            <dd className="min-w-0 break-all">{value}</dd>
          </div>
        ))}
      </dl>
      {body === '' && end !== 'open' ? (
        <p className="text-sm text-ink-soft">The response has no body.</p>
      ) : (
        <section
          // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the body must scroll by keyboard too
          tabIndex={0}
          aria-label="Body"
          className="scroll-thin max-h-[28rem] overflow-auto rounded-md border bg-sunken px-3 py-2"
        >
          <pre className="font-mono text-xs break-all whitespace-pre-wrap">{end === 'whole' ? formatBody(body, mediaType) : body}</pre>
        </section>
      )}
      {end === 'cut' ? <p className="text-xs text-ink-soft">Only the first {SHOWN_BYTES_MAX / 1000} kB are shown.</p> : null}
    </div>
  );
}
