'use client';

import { SlidersHorizontal, X } from 'lucide-react';
import { type ComponentProps, type ReactElement, type RefObject, useState } from 'react';
import { AUDIT_ACTIONS } from '../../lib/contract/audit-actions.ts';
import { namespaceError } from '../../lib/contract/names.ts';
import type { AuditFilter } from './filter.ts';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { TextInput } from '../ui/field.tsx';
import { actionText, fromFieldTime, toFieldTime } from './describe.ts';
import { Field, TextField, SelectField } from '../ui/form-fields.tsx';

export interface AuditFiltersProps {
  readonly filter: AuditFilter;
  /** Whether times are shown in UTC. */
  readonly utc: boolean;
  readonly search: RefObject<HTMLInputElement | null>;
  readonly onChange: (change: AuditFilter) => void;
  readonly onClear: () => void;
}

const WEEK_MS = 7 * 86_400_000;

/** Filters that an event's details set. They have no field. */
const ID_FILTERS = [
  { field: 'change', noun: 'change', undo: 'Show all changes' },
  { field: 'actorId', noun: 'account', undo: 'Show all actors' },
] as const;

/** Filters of the audit: a free text, and exact fields behind a button. All of them are part of the address. */
export function AuditFilters({ filter, utc, search, onChange, onClear }: AuditFiltersProps): ReactElement {
  const exactCount = Object.keys(filter).filter((field) => field !== 'search').length;
  const [isOpen, setOpen] = useState(exactCount > 0);
  const hasFilter = Object.keys(filter).length > 0;
  const input = (field: 'namespace' | 'key' | 'actor'): ComponentProps<typeof DebouncedInput> => ({
    value: filter[field] ?? '',
    onCommit: (value) => onChange({ [field]: value === '' ? undefined : value }),
    spellCheck: false,
    autoCapitalize: 'none',
  });
  return (
    <search className="flex flex-col gap-3">
      <div className="flex flex-wrap items-center gap-2">
        <DebouncedInput
          ref={search}
          type="search"
          value={filter.search ?? ''}
          onCommit={(value) => onChange({ search: value === '' ? undefined : value })}
          placeholder="Search all fields"
          aria-label="Search all fields"
          aria-keyshortcuts="/"
          title="Press / to search"
          className="w-72! max-sm:w-full!"
        />
        <Button onClick={() => setOpen(!isOpen)} aria-expanded={isOpen} className={cx(exactCount > 0 && 'border-accent/50 text-accent')}>
          <SlidersHorizontal aria-hidden />
          Filters
          {exactCount === 0 ? null : <span className="tnum">{exactCount}</span>}
        </Button>
        <Button onClick={() => onChange({ from: new Date(Date.now() - WEEK_MS).toISOString(), to: undefined })}>Last 7 days</Button>
        {ID_FILTERS.map(({ field, noun, undo }) =>
          filter[field] === undefined ? null : (
            <Button key={field} title={`Only the ${noun} ${filter[field]} is shown`} onClick={() => onChange({ [field]: undefined })}>
              <X aria-hidden />
              {undo}
            </Button>
          ),
        )}
        {hasFilter ? (
          <Button variant="quiet" onClick={onClear}>
            <X aria-hidden />
            Clear all filters
          </Button>
        ) : null}
      </div>
      {isOpen ? (
        <div className="grid grid-cols-2 gap-3 lg:grid-cols-6">
          <SelectField
            label="Action"
            value={filter.action ?? ''}
            onChange={(event) => onChange({ action: AUDIT_ACTIONS.find((action) => action === event.target.value) })}
          >
            <option value="">Any action</option>
            {AUDIT_ACTIONS.map((action) => (
              <option key={action} value={action}>
                {actionText(action)}
              </option>
            ))}
          </SelectField>
          <Field
            label="Namespace"
            error={filter.namespace !== undefined && namespaceError(filter.namespace) !== null ? 'This is not a valid namespace' : null}
          >
            {(control) => <DebouncedInput {...control} {...input('namespace')} placeholder="includes namespaces below" />}
          </Field>
          <Field label="Key">{(control) => <DebouncedInput {...control} {...input('key')} />}</Field>
          <Field label="Actor">{(control) => <DebouncedInput {...control} {...input('actor')} placeholder="name or username" />}</Field>
          {(['from', 'to'] as const).map((edge) => (
            // On a phone, each field takes the full width. Otherwise its end would be cut off.
            <TextField
              key={edge}
              label={edge === 'from' ? 'From' : 'To'}
              layout="max-sm:col-span-2"
              type="datetime-local"
              step={1}
              value={toFieldTime(filter[edge], utc)}
              onChange={(event) => onChange({ [edge]: fromFieldTime(event.target.value, utc) })}
            />
          ))}
        </div>
      ) : null}
    </search>
  );
}

const DEBOUNCE_MS = 250;

/** A text field that reports its text after a pause in typing, or on Enter. */
function DebouncedInput({
  value,
  onCommit,
  ...rest
}: Omit<ComponentProps<'input'>, 'value' | 'onChange'> & {
  readonly value: string;
  readonly onCommit: (value: string) => void;
}): ReactElement {
  const [typed, setTyped] = useState(value);
  const [lastValue, setLastValue] = useState(value);
  const [timer, setTimer] = useState<ReturnType<typeof setTimeout> | null>(null);
  // The value has changed without typing, for example by a link or by clearing all filters.
  if (value !== lastValue) {
    setLastValue(value);
    if (value !== typed.trim()) setTyped(value);
  }
  const commit = (text: string): void => {
    if (timer !== null) clearTimeout(timer);
    setTimer(null);
    if (text.trim() !== value) onCommit(text.trim());
  };
  return (
    <TextInput
      {...rest}
      value={typed}
      onChange={(event) => {
        const next = event.target.value;
        setTyped(next);
        if (timer !== null) clearTimeout(timer);
        setTimer(setTimeout(() => onCommit(next.trim()), DEBOUNCE_MS));
      }}
      onKeyDown={(event) => {
        if (event.key === 'Enter') commit(typed);
      }}
      onBlur={() => commit(typed)}
    />
  );
}
