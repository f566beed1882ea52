'use client';

import { useQuery } from '@tanstack/react-query';
import { ExternalLink } from 'lucide-react';
import { type MouseEvent, type ReactElement, useMemo, useState, useSyncExternalStore } from 'react';
import { useAddress } from '../shell/navigation/use-address.ts';
import { paths } from '../shell/paths.ts';
import { ResponsePanel } from './response-panel.tsx';
import { type ApiDocument, GROUPS, type Operation, findOperations, readDocument } from './openapi.ts';
import { DocText, plainText } from './doc-text.tsx';
import { OperationDoc } from './operation-doc.tsx';
import { TryPanel } from './try-panel.tsx';
import { Badge } from '../ui/badge.tsx';
import { buttonStyle } from '../ui/button.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { type FirstFailure, readState } from '../shell/reads/read-state.ts';
import { useTryRequest } from './use-try-request.ts';
import { openapiQuery } from './queries.ts';
import { Link } from '../ui/link.tsx';
import { cx } from '../ui/cx.ts';
import { NativeSelect, FilterInput } from '../ui/field.tsx';
import { ConsolePage } from '../shell/console-page.tsx';

const methodColours: Readonly<Record<string, string>> = { GET: 'text-ink-soft', DELETE: 'text-bad', PUT: 'text-accent', POST: 'text-ok' };

/** Name of an HTTP method, with a colour that shows whether it changes or deletes something. */
function Method({ method }: { readonly method: string }): ReactElement {
  return <span className={cx('w-12 shrink-0 font-mono text-2xs font-semibold', methodColours[method] ?? 'text-ink-soft')}>{method}</span>;
}

const GROUP_LABELS = {
  entries: 'Entries',
  namespaces: 'Namespaces',
  audit: 'Audit',
  streams: 'Streams',
  cluster: 'Cluster',
  access: 'Access',
  node: 'Node',
} as const;

const REQUIRED_ROLES: Readonly<Record<string, string>> = {
  open: 'anyone',
  read: 'viewer',
  write: 'editor',
  admin: 'admin',
};

/** Page with the reference of the API, from the document that the node provides. */
export function ReferencePage({ failure }: { readonly failure: FirstFailure | null }): ReactElement {
  const { api } = useConsole();
  const options = openapiQuery(api);
  const query = useQuery(options);
  const document = useMemo(() => (query.data === undefined ? null : readDocument(query.data.data)), [query.data]);
  const state = readState(query, failure);
  return (
    <ConsolePage
      fit="full"
      title="API"
      lead="Everything in this console goes through this API. Try requests right here, with your own session."
      actions={
        <a href="/api/v1/openapi.json" target="_blank" rel="noreferrer" className={buttonStyle()}>
          <ExternalLink aria-hidden />
          OpenAPI document
        </a>
      }
    >
      <ReadNotices state={state} queryKey={options.queryKey} className="border-b p-3" />
      {document === null ? state.failure === null ? <SkeletonLines lines={8} className="p-4" /> : null : <Operations document={document} />}
    </ConsolePage>
  );
}

const hrefOf = (id: string): string => `${paths.reference}?op=${encodeURIComponent(id)}`;

function Operations({ document }: { readonly document: ApiDocument }): ReactElement | null {
  const { query, write } = useAddress();
  const requestedId = query.get('op');
  const { operations } = document;
  const current = operations.find(({ id }) => id === requestedId) ?? findOperations(operations, '')[0];
  if (current === undefined) return null;
  return (
    <div className="flex min-h-0 flex-1 flex-col lg:flex-row">
      <OperationList operations={operations} current={current.id} onChoose={(id) => write(hrefOf(id), 'push')} />
      <OperationView key={current.id} operation={current} document={document} />
    </div>
  );
}

function OperationView({ operation, document }: { readonly operation: Operation; readonly document: ApiDocument }): ReactElement {
  const { attempt, running, send, stop } = useTryRequest();
  const origin = useOrigin();
  return (
    <div className="scroll-thin flex min-h-0 min-w-0 flex-1 flex-col gap-4 overflow-auto bg-ground px-4 py-3 *:shrink-0 sm:py-4">
      <header>
        <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
          <Method method={operation.method} />
          <h2 className="min-w-0 font-mono text-sm font-semibold break-all">{operation.path}</h2>
          <span title="Required role">
            <Badge>{REQUIRED_ROLES[operation.right] ?? operation.right}</Badge>
          </span>
        </div>
        <p className="text-ink-soft">
          <DocText text={operation.summary} />
        </p>
      </header>
      <TryPanel operation={operation} schemas={document.schemas} origin={origin} running={running} onSend={send} onStop={stop} />
      <ResponsePanel attempt={attempt} />
      <OperationDoc operation={operation} schemas={document.schemas} />
    </div>
  );
}

const subscribeToNothing = (): (() => void) => () => undefined;

/** Returns the address of this console. The server does not know under which address it is reached, so its render uses an empty origin. */
function useOrigin(): string {
  return useSyncExternalStore(
    subscribeToNothing,
    () => location.origin,
    () => '',
  );
}

interface OperationListProps {
  readonly operations: readonly Operation[];
  readonly current: string;
  readonly onChoose: (id: string) => void;
}

/** List of all operations by group. On a narrow screen it is a single select field. */
function OperationList({ operations, current, onChoose }: OperationListProps): ReactElement {
  const [filter, setFilter] = useState('');
  const matches = findOperations(operations, filter);
  const choose = (event: MouseEvent, id: string): void => {
    // The browser opens the link in a new tab if the user asks for one.
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    onChoose(id);
  };
  return (
    <>
      <div className="border-b bg-surface p-3 lg:hidden">
        <NativeSelect aria-label="Operation" value={current} onChange={(event) => onChoose(event.target.value)}>
          {GROUPS.map((group) => (
            <optgroup key={group} label={GROUP_LABELS[group]}>
              {operations
                .filter((operation) => operation.group === group)
                .map(({ id, method, path }) => (
                  <option key={id} value={id}>
                    {method} {shortPath(path)}
                  </option>
                ))}
            </optgroup>
          ))}
        </NativeSelect>
      </div>
      <div className="hidden w-88 shrink-0 flex-col border-r bg-surface lg:flex">
        <div className="p-3 pb-2">
          <FilterInput label="Filter operations" value={filter} onChange={(event) => setFilter(event.target.value)} />
        </div>
        <nav aria-label="Operations" className="scroll-thin min-h-0 flex-1 overflow-auto px-2 pb-3">
          {matches.length === 0 ? <p className="px-2 py-3 text-sm text-ink-soft">No operation matches “{filter.trim()}”.</p> : null}
          {GROUPS.map((group) => {
            const inGroup = matches.filter((operation) => operation.group === group);
            return inGroup.length === 0 ? null : (
              <div key={group} className="pt-2">
                <h2 className="px-2 py-1 text-xs font-medium text-ink-soft">{GROUP_LABELS[group]}</h2>
                <ul>
                  {inGroup.map(({ id, method, path, summary }) => (
                    <li key={id}>
                      <Link
                        href={hrefOf(id)}
                        onClick={(event) => choose(event, id)}
                        aria-current={id === current ? 'page' : undefined}
                        title={plainText(summary)}
                        className={cx(
                          'flex items-center gap-2 rounded-md px-2 py-1.5',
                          id === current ? 'bg-accent-wash text-accent' : 'text-ink hover:bg-ink/5',
                        )}
                      >
                        <Method method={method} />
                        <span className="min-w-0 truncate font-mono text-xs">{shortPath(path)}</span>
                      </Link>
                    </li>
                  ))}
                </ul>
              </div>
            );
          })}
        </nav>
      </div>
    </>
  );
}

/** Removes the start that all paths have in common. */
function shortPath(path: string): string {
  return path.replace('/api/v1', '').replace('{namespace}', '{ns}');
}
