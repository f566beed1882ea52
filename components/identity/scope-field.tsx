'use client';

import { useQueries } from '@tanstack/react-query';
import { type ReactElement, useEffect, useRef } from 'react';
import { scopeError } from '../../lib/contract/names.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { namespacesQuery } from '../shell/queries/namespace-lists.ts';
import type { TextControl } from '../shell/writes/use-form.ts';
import { parseList } from '../../lib/kernel/parse-list.ts';
import { Field, TextArea } from '../ui/form-fields.tsx';

const HINT = 'One per line, including all namespaces below. */prod covers prod in every service. Leave empty for all.';

export interface ScopeFieldProps extends Omit<TextControl, 'label'> {
  /** Replaces the hint while the field is not empty. */
  readonly limitedHint?: string | undefined;
  readonly disabled?: boolean | undefined;
}

/** The field for a scope. A pattern that matches no namespace gets a warning, but is valid: the namespace may be created later. */
export function ScopeField({ value, onChange, limitedHint = HINT, error, disabled = false }: ScopeFieldProps): ReactElement {
  const scope = parseList(value);
  const { api } = useConsole();
  const patterns = scope.filter((pattern) => scopeError(pattern) === null);
  const matches = useQueries({ queries: patterns.map((within) => namespacesQuery(api, { within, count: 1 })) });
  const unmatched = patterns.filter((_, at) => matches[at]?.data?.data.items.length === 0);
  const warning = useRef<HTMLParagraphElement>(null);
  const hasWarning = !disabled && unmatched.length > 0;
  // The field is often the last visible one of its dialog.
  useEffect(() => {
    if (hasWarning && warning.current?.previousElementSibling === document.activeElement)
      warning.current.scrollIntoView({ block: 'nearest' });
  }, [hasWarning]);
  return (
    <Field label="Only in these namespaces (optional)" hint={scope.length === 0 ? HINT : limitedHint} error={error}>
      {(control) => (
        <>
          <TextArea
            {...control}
            name="scope"
            rows={2}
            className="font-mono"
            spellCheck={false}
            disabled={disabled}
            value={value}
            onChange={onChange}
          />
          <p ref={warning} aria-live="polite" className="text-xs break-words text-warn">
            {!hasWarning ? null : `No namespace matches ${unmatched.join(', ')} yet. Check the spelling.`}
          </p>
        </>
      )}
    </Field>
  );
}
