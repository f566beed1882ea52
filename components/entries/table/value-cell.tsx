'use client';

import { type ComponentProps, type ReactElement, Suspense, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import type { InheritedEntry } from '../../../lib/contract/schemas/entries.ts';
import { isSecretKey } from '../../../lib/contract/secrets.ts';
import { previewOf } from '../../../lib/contract/preview.ts';
import { editId } from '../../../lib/changes/edit.ts';
import { AllowedSelect, useAllowedValues } from '../editor/allowed-values.tsx';
import { Badge } from '../../ui/badge.tsx';
import { cx } from '../../ui/cx.ts';
import { Switch } from '../../ui/switch.tsx';
import { MissingValue, useMissingText } from '../missing-value.tsx';
import { PlainValue } from '../plain-value.tsx';
import { MASK, SecretLine, useMasks } from '../../policies/secret-masking.tsx';
import { RestrictedTag } from '../../restricted/restricted-tag.tsx';
import { paths } from '../../shell/paths.ts';
import { Link } from '../../ui/link.tsx';
import { useInherited } from '../../inheritance/inherited.tsx';
import { lazyPart, optionalPart } from '../../ui/lazy-part.ts';
import { useHydrated } from '../../ui/use-hydrated.ts';
import type { CellEditing, CellValue, ValueCellProps } from './cell.ts';

const Origin = lazyPart(async () => (await import('../../inheritance/origin.tsx')).Origin);
const CopyValueButton = optionalPart(async () => (await import('./value-actions.tsx')).CopyValueButton);
const ReplaceButton = optionalPart(async () => (await import('./value-actions.tsx')).ReplaceButton);
const SchemaMark = optionalPart(async () => (await import('../editor/schema-hint.tsx')).SchemaMark);

const NUMBER = /^-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?$/;

/** A value on one line that is edited in place. Secrets are shown on request. */
export function ValueCell(props: ValueCellProps): ReactElement {
  const { cell: rawCell, name, tabIndex, editing } = props;
  const container = useRef<HTMLSpanElement>(null);
  const [typing, setTyping] = useState<CellValue | null>(null);
  const unsaved = editing?.pending.get(editId(rawCell))?.after?.value;
  const { cell, value, offered, secret, isRestricted, isUnknown } = useResolvedCell(rawCell, unsaved);
  const stopTyping = (refocus: boolean): void => {
    if (!refocus) return setTyping(null);
    flushSync(() => setTyping(null));
    container.current?.querySelector('button')?.focus();
  };
  const actions = <HoverActions {...props} isSecret={secret} />;
  if (value === undefined && !typing && isUnknown)
    return (
      <>
        <Badge className="border-dashed">Unknown</Badge>
        {actions}
      </>
    );
  const edit = (target: CellValue): void => (needsDialog(cell, value) ? editing?.onOpen(target) : setTyping(target));
  const valueView = <ShownValue {...props} cell={cell} value={value} onEdit={() => edit(cell)} />;
  return (
    <span
      ref={container}
      className={cx(
        '-mx-1.5 flex h-7 min-w-[min(7rem,50%)] flex-auto items-center rounded-sm px-1.5',
        unsaved !== undefined && 'bg-accent-wash ring-1 ring-accent/50 ring-inset has-data-fault:bg-bad-wash has-data-fault:ring-bad',
      )}
    >
      {isRestricted ? (
        <Link href={paths.entry(cell.namespace, cell.key)} tabIndex={tabIndex} className="relative z-1 flex h-7 flex-1 items-center">
          <RestrictedTag />
        </Link>
      ) : typing && editing !== undefined ? (
        <CellInput cell={typing} name={name} unsaved={unsaved} onChange={editing.onChange} onLeave={stopTyping} />
      ) : secret && value !== undefined ? (
        <MaskedValue {...props} onReplace={() => edit({ ...cell, replaces: true })}>
          {valueView}
        </MaskedValue>
      ) : (
        valueView
      )}
      {typing ? null : actions}
      {typing ? null : <OriginMark cell={cell} offered={offered} isOverridden={(unsaved ?? cell.stored) !== null} tabIndex={tabIndex} />}
      {unsaved === undefined ? null : (
        <Suspense>
          <SchemaMark namespace={cell.namespace} entryKey={cell.key} content={{ value: unsaved, type: cell.type }} />
        </Suspense>
      )}
    </span>
  );
}

interface OriginMarkProps extends Pick<ResolvedCell, 'cell' | 'offered'> {
  readonly isOverridden: boolean;
  readonly tabIndex: number;
}

/** Every cell of a consumer has room for the mark. It loads after the table, and would otherwise move the buttons during a click. */
function OriginMark({ cell, offered, ...props }: OriginMarkProps): ReactElement | null {
  if (!useInherited().links.has(cell.namespace)) return null;
  return (
    <span className="flex w-4.5 shrink-0">
      <Suspense>{offered === undefined ? null : <Origin isMark consumer={cell.namespace} entry={offered} {...props} />}</Suspense>
    </span>
  );
}

/** The buttons take no room while they are hidden. Without hover, or where they would cover other buttons, they stand beside the value. */
function HoverActions({ actions, isSecret }: ValueCellProps & { readonly isSecret: boolean }): ReactElement | null {
  if (actions === undefined) return null;
  return (
    <span
      className={cx(
        'z-2 ml-auto flex shrink-0 justify-end opacity-0 group-hover:opacity-100 focus-within:opacity-100 has-aria-expanded:opacity-100 pointer-coarse:w-auto pointer-coarse:opacity-100',
        !isSecret && 'w-0',
      )}
    >
      <span className="flex shrink-0 rounded-sm not-pointer-coarse:bg-ground">{actions}</span>
    </span>
  );
}

function needsDialog({ truncated, type }: CellValue, value = ''): boolean {
  return truncated || (type !== 'text' && type !== 'number') || /[\r\n]/.test(value);
}

function MaskedValue(props: ValueCellProps & { readonly onReplace: () => void; readonly children: ReactElement }): ReactElement {
  const { name, tabIndex, editing, children } = props;
  const isHydrated = useHydrated();
  const mask = <Suspense fallback={MASK}>{isHydrated && editing ? <ReplaceButton {...props} /> : MASK}</Suspense>;
  return (
    <>
      <SecretLine entryKey={name} tabIndex={tabIndex} mask={mask}>
        {children}
      </SecretLine>
      <Suspense>{isHydrated ? <CopyValueButton {...props} /> : null}</Suspense>
    </>
  );
}

interface ResolvedCell extends Readonly<Record<'secret' | 'isRestricted' | 'isUnknown', boolean>> {
  readonly cell: CellValue;
  /** Unsaved, own or inherited. */
  readonly value: string | undefined;
  readonly offered: InheritedEntry | undefined;
}

function useResolvedCell(rawCell: CellValue, unsaved: string | undefined): ResolvedCell {
  const { entries, unknown } = useInherited();
  const offered = entries.get(editId(rawCell));
  const inherited = rawCell.stored === null ? offered : undefined;
  const content = rawCell.stored ?? inherited;
  const value = unsaved ?? content?.value;
  const secret = isSecretKey(useMasks(rawCell.namespace), rawCell.key, value) || inherited?.secret === true;
  const start = secret ? '' : (inherited?.value ?? '');
  return {
    cell: inherited === undefined ? rawCell : { ...rawCell, type: inherited.type, start, truncated: start !== previewOf(start) },
    value,
    offered,
    secret,
    isRestricted: content?.restricted === true && unsaved === undefined,
    isUnknown: content === undefined && (unknown.includes(rawCell.namespace) || rawCell.isOffered === true),
  };
}

function ShownValue(props: ValueCellProps & { readonly value: string | undefined; readonly onEdit: () => void }): ReactElement {
  const { cell, name, tabIndex, editing, shorten, value, onEdit } = props;
  const { type } = cell;
  const allowed = useAllowedValues(cell.namespace, cell.key, type);
  const line =
    value === undefined ? (
      <MissingValue namespace={cell.namespace} isRequired={cell.required === true} />
    ) : (
      <PlainValue value={value} type={type} shorten={shorten} />
    );
  if (editing === undefined) return line;
  if (type === 'boolean' && value !== undefined)
    return (
      <span className="relative z-1">
        <Switch
          label={`Value of ${name}`}
          checked={value === 'true'}
          stateText={<span className="font-mono text-ink">{value}</span>}
          onChange={(on) => editing.onChange(cell, String(on))}
          tabIndex={tabIndex}
        />
      </span>
    );
  if (allowed !== null && value !== undefined && !cell.truncated)
    return (
      <AllowedSelect
        allowed={allowed}
        value={value}
        aria-label={`Value of ${name}`}
        tabIndex={tabIndex}
        onChange={(event) => editing.onChange(cell, event.target.value)}
        className="relative z-1 -ml-1.5 h-7 w-auto max-w-full border-transparent bg-transparent pl-0.5 font-mono text-xs text-ink"
      />
    );
  const edit = (): void => {
    if (allowed !== null && value === undefined) editing.onChange(cell, allowed[0]);
    else if (type === 'boolean') editing.onChange(cell, 'false');
    else onEdit();
  };
  const button = { tabIndex, onClick: edit, children: line };
  return value === undefined ? (
    <AddButton cell={cell} name={name} {...button} />
  ) : (
    <CellButton aria-label={`Change ${name}, now ${previewOf(value)}`} {...button} />
  );
}

function AddButton({ cell, name, ...button }: Pick<ValueCellProps, 'cell' | 'name'> & ComponentProps<'button'>): ReactElement {
  const text = useMissingText({ namespace: cell.namespace, isRequired: cell.required === true });
  return <CellButton aria-label={`${text}: add ${name}`} {...button} />;
}

function CellButton(props: ComponentProps<'button'>): ReactElement {
  return (
    <button
      type="button"
      className="relative z-1 -mx-1.5 flex h-7 min-w-0 flex-1 cursor-text items-center rounded-sm px-1.5 -outline-offset-2 hover:ring-1 hover:ring-line-strong hover:ring-inset"
      {...props}
    />
  );
}

interface CellInputProps extends Pick<ValueCellProps, 'cell' | 'name'>, Pick<CellEditing, 'onChange'> {
  readonly unsaved: string | undefined;
  readonly onLeave: (refocus: boolean) => void;
}

/** Reports every valid keystroke, so that nothing is lost when its row scrolls out of the document. */
function CellInput({ name, onChange, onLeave, ...current }: CellInputProps): ReactElement {
  // The edit stays bound to the version that the user started from, even if the table is updated meanwhile.
  const [{ cell, unsaved }] = useState(current);
  const [typed, setTyped] = useState(cell.replaces ? '' : (unsaved ?? cell.stored?.value ?? cell.start ?? ''));
  const valueOf = (input: string): string | undefined =>
    cell.type !== 'number' ? input : NUMBER.test(input.trim()) ? input.trim() : undefined;
  const invalid = typed !== '' && valueOf(typed) === undefined;
  return (
    <>
      {/* Unlike an input, a textarea keeps the line breaks of pasted text. */}
      <textarea
        // oxlint-disable-next-line jsx-a11y/no-autofocus -- the field replaces the button that had the focus
        autoFocus
        rows={typed.includes('\n') ? 2 : 1}
        wrap="off"
        spellCheck={false}
        autoCapitalize="none"
        aria-label={`New value of ${name}`}
        aria-invalid={invalid}
        title="Enter keeps the change for review, Escape cancels it"
        placeholder={cell.replaces ? 'New value' : undefined}
        value={typed}
        onFocus={(event) => event.target.select()}
        onChange={({ target }) => {
          setTyped(target.value);
          onChange(cell, cell.replaces && target.value === '' ? unsaved : (valueOf(target.value) ?? unsaved));
        }}
        onBlur={() => (invalid ? undefined : onLeave(false))}
        onKeyDown={(event) => {
          if (event.nativeEvent.isComposing || (event.key !== 'Enter' && event.key !== 'Escape')) return;
          event.preventDefault();
          if (event.key === 'Escape') onChange(cell, unsaved);
          // No keystroke has reported the empty value of a missing key.
          else if (typed === '' && cell.type === 'text' && cell.stored === null && !cell.replaces && !event.repeat) onChange(cell, '');
          if (event.key === 'Escape' || !invalid) onLeave(true);
        }}
        className="field-box relative z-1 -mx-1.5 min-h-7 min-w-0 flex-1 resize-none overflow-hidden px-1.5 py-1 font-mono text-xs -outline-offset-1"
      />
      {invalid ? (
        <span role="alert" className="ml-3 shrink-0 text-2xs text-bad">
          Invalid Number
        </span>
      ) : null}
    </>
  );
}
