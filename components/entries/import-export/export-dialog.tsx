'use client';

import type { ReactElement } from 'react';
import { useRef, useState } from 'react';
import { usePolicies } from '../../policies/environment.tsx';
import { FormDialog } from '../../ui/form-dialog.tsx';
import { pluralize } from '../../ui/format.ts';
import type { TransferFormat } from './parse-import.ts';
import { TRANSFER_FORMATS } from './parse-import.ts';
import { IMPORT_FORMAT_LABELS } from './strings.ts';

const FORMAT_HINTS = {
  json: 'Re-imports exactly',
  yaml: 'Re-imports exactly, and is easy to read',
  env: 'For shells and containers. Names are adapted where necessary, and a comment keeps the original key',
  properties: 'For Java and Spring',
} as const;

export interface ExportDialogProps {
  readonly namespace: string;
  readonly count: number;
  readonly pending: boolean;
  readonly error: string | null;
  readonly onSubmit: (format: TransferFormat) => void;
  readonly onClose: () => void;
}

/** Dialog that exports entries to a file in a selected format. */
export function ExportDialog({ namespace, count, pending, error, onSubmit, onClose }: ExportDialogProps): ReactElement {
  const first = useRef<HTMLInputElement>(null);
  const isLinked = usePolicies().get(namespace)?.inherits !== undefined;
  const [format, setFormat] = useState<TransferFormat>('yaml');
  return (
    <FormDialog
      title="Export keys"
      description={`${pluralize(count, 'key', 'keys')} from ${namespace}, with values and types.${isLinked ? ' Inherited values are left out.' : ''}`}
      initialFocus={first}
      layout="flex flex-col gap-3"
      submit="Download"
      submitting="Loading values"
      pending={pending}
      error={error}
      onSubmit={() => onSubmit(format)}
      onClose={onClose}
    >
      <fieldset className="flex flex-col gap-2">
        <legend className="sr-only">Format</legend>
        {TRANSFER_FORMATS.map((each) => (
          <label
            key={each}
            className="grid cursor-pointer grid-cols-[auto_4rem_1fr] items-baseline gap-3 rounded-lg border px-3 py-2.5 has-checked:border-accent has-checked:bg-accent-wash"
          >
            <input
              ref={each === format ? first : undefined}
              type="radio"
              name="format"
              className="accent-accent"
              checked={format === each}
              onChange={() => setFormat(each)}
            />
            <span className="text-sm font-medium">{IMPORT_FORMAT_LABELS[each]}</span>
            <span className="text-sm text-ink-soft">{FORMAT_HINTS[each]}</span>
          </label>
        ))}
      </fieldset>
      <p className="text-sm text-ink-soft">The file holds every value as plain text, passwords and other secrets included.</p>
    </FormDialog>
  );
}
