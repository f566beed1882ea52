'use client';

import type { ReactElement, SubmitEvent } from 'react';
import { useRef, useState } from 'react';
import type { Compared } from '../../lib/contract/compare.ts';
import { bringOperations } from '../../lib/contract/compare.ts';
import { text } from '../catalogue.ts';
import { compareText } from '../catalogue/compare.ts';
import { workText } from '../catalogue/config-work.ts';
import { ChangesIn, useEnvironment } from '../config/environment.tsx';
import { oneLine } from '../config/one-line.ts';
import { BlankValue } from '../config/plain-value.tsx';
import { SecretLine } from '../config/secret.tsx';
import { inBatches } from '@/lib/values/import/batches.ts';
import { RunFooter } from '../config/transfer/run-footer.tsx';
import { RunNotice } from '../config/transfer/run-notice.tsx';
import type { RunState } from '../config/transfer/run-state.ts';
import { DiffView } from '../entry/diff-view.tsx';
import { MessageField } from '../entry/message-field.tsx';
import { Button } from '../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter } from '../ui/dialog.tsx';
import { Notice } from '../ui/notice.tsx';
import { TypedName } from '../ui/typed-name.tsx';
import type { ComparedRow } from './plan.ts';
import type { Sides } from './sides.ts';
import { reviewText } from './sides.ts';

const words = compareText.bringing;
/** Length from which a value can also be compared line by line, because it does not fit on one line. */
const LINE_CHARS = 60;

export interface BringDialogProps {
  readonly sides: Sides;
  readonly rows: readonly ComparedRow[];
  /** Key that somebody else has changed in the meantime; null if there is none. */
  readonly changed: string | null;
  readonly state: RunState;
  readonly nonce: string;
  readonly onStart: (message: string) => void;
  readonly onResume: () => void;
  readonly onSkip: () => void;
  readonly onStop: () => void;
  readonly onClose: () => void;
}

/** Dialog that shows every selected change before all of them are made at once. */
export function BringDialog(props: BringDialogProps): ReactElement {
  const { sides, rows, changed, state, nonce, onStart, onClose } = props;
  const field = useRef<HTMLInputElement>(null);
  const { to } = sides;
  const steps = inBatches(bringOperations(rows)).length;
  const said = reviewText(sides, rows.length, steps);
  const [message, setMessage] = useState(sides.message);
  const [typed, setTyped] = useState('');
  const deleted = rows.filter(({ left }) => left === null).length;
  const guarded = useEnvironment(to).protectedBy.length > 0 && deleted > 0;
  const confirmed = !guarded || typed.trim() === to;
  const asking = state.kind === 'idle';
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    if (asking && confirmed && rows.length > 0) onStart(message.trim());
  };
  return (
    <Dialog
      open
      onOpenChange={(open) => {
        if (!open && state.kind !== 'running') onClose();
      }}
      where={<ChangesIn namespace={to} />}
      initialFocus={field}
      size="wide"
      title={said.title}
      description={said.lead}
    >
      <form onSubmit={submit} className="flex min-h-0 flex-1 flex-col">
        <DialogBody className="flex flex-col gap-4">
          {changed === null ? null : (
            <Notice look="warn" live="assertive" title={words.changed(changed)}>
              {words.changedBody}
            </Notice>
          )}
          <ul aria-label={words.list} className="divide-y rounded-md border">
            {rows.map((row) => (
              <Change key={row.key} row={row} marked={row.key === changed} nonce={nonce} />
            ))}
          </ul>
          {asking ? <MessageField value={message} onChange={setMessage} field={field} /> : null}
          {asking && guarded ? (
            <TypedName label={`${words.onlyOther(deleted)}. ${workText.editNamespace.confirm(to)}`} value={typed} onChange={setTyped} />
          ) : null}
          <RunNotice state={state} onResume={props.onResume} onSkip={props.onSkip} />
        </DialogBody>
        {asking ? (
          <DialogFooter>
            <Button onClick={onClose}>{text.cancel}</Button>
            <Button type="submit" look="primary" disabled={!confirmed || rows.length === 0}>
              {words.submit(rows.length)}
            </Button>
          </DialogFooter>
        ) : (
          <RunFooter state={state} onStop={props.onStop} onClose={onClose} />
        )}
      </form>
    </Dialog>
  );
}

interface ChangeProps {
  readonly row: ComparedRow;
  readonly marked: boolean;
  readonly nonce: string;
}

function Change({ row: { key, left, right, secret }, marked, nonce }: ChangeProps): ReactElement {
  const [open, setOpen] = useState(false);
  const long = [left, right].some((side) => side !== null && (side.value.length > LINE_CHARS || side.value.trim().includes('\n')));
  // Values that differ only in their type or in white space look the same on one line.
  const alike = left !== null && right !== null && oneLine(left.value, left.type) === oneLine(right.value, right.type);
  const change = (
    <span className="flex min-w-0 items-baseline gap-2">
      <Side side={right} none={words.added} />
      <span aria-hidden>→</span>
      <span className="sr-only">{words.becomes}</span>
      <Side side={left} none={words.deleted} strong />
    </span>
  );
  return (
    <li className={marked ? 'bg-warn-wash px-3 py-2' : 'px-3 py-2'}>
      <div className="grid items-baseline gap-x-4 gap-y-0.5 md:grid-cols-[minmax(0,2fr)_minmax(0,3fr)]">
        <span className="truncate font-mono text-[0.8125rem] font-medium" title={key}>
          {key}
        </span>
        <span className="flex min-w-0 items-baseline gap-2 text-xs">
          {secret ? <SecretLine entryKey={key}>{change}</SecretLine> : change}
          {(long || alike) && !secret ? (
            <Button size="sm" look="quiet" className="ml-auto" aria-expanded={open} onClick={() => setOpen(!open)}>
              {words.showDiff}
            </Button>
          ) : null}
        </span>
      </div>
      {open ? (
        <div className="mt-2">
          <DiffView
            before={right?.value ?? ''}
            after={left?.value ?? ''}
            beforeLabel={right === null ? words.added : text.types[right.type]}
            afterLabel={left === null ? words.deleted : text.types[left.type]}
            type={(left ?? right)?.type ?? 'text'}
            nonce={nonce}
          />
        </div>
      ) : null}
    </li>
  );
}

interface SideProps {
  readonly side: Compared | null;
  /** Text that is shown if there is no value. */
  readonly none: string;
  readonly strong?: boolean | undefined;
}

function Side({ side, none, strong = false }: SideProps): ReactElement {
  if (side === null) return <span className={strong ? 'font-medium text-bad' : 'text-ink-faint'}>{none}</span>;
  const line = oneLine(side.value.trimStart().slice(0, LINE_CHARS * 2), side.type);
  if (line === '') return <BlankValue value={side.value} />;
  return <span className={strong ? 'min-w-0 truncate font-mono text-ink' : 'min-w-0 truncate font-mono text-ink-soft'}>{line}</span>;
}
