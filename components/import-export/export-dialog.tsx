'use client';

import { type ReactElement, useState } from 'react';
import { usePolicies } from '../policies/environment.tsx';
import { FormDialog, type FormStateProps } from '../shell/writes/form-dialog.tsx';
import { pluralize } from '../ui/format.ts';
import { IMPORT_FORMAT_LABELS } from './format-labels.ts';
import { RadioCards } from '../ui/radio-cards.tsx';
import { TRANSFER_FORMATS, type TransferFormat } from '../../lib/values/documents.ts';

const FORMAT_HINTS = {
  json: 'Re-imports exactly',
  yaml: 'Re-imports exactly, and is easy to read',
  env: 'For shells and containers. Names are adapted where necessary, and a comment keeps the original key',
  properties: 'For Java and Spring',
} as const;
const FORMATS = TRANSFER_FORMATS.map((format) => [format, IMPORT_FORMAT_LABELS[format], FORMAT_HINTS[format]] as const);

export interface ExportDialogProps extends FormStateProps {
  readonly namespace: string;
  readonly count: number;
  readonly onSubmit: (format: TransferFormat) => void;
}

/** Dialog that exports entries to a file in a selected format. */
export function ExportDialog({ namespace, count, onSubmit, ...state }: ExportDialogProps): ReactElement {
  const isLinked = usePolicies([namespace]).get(namespace)?.inherits !== undefined;
  const [format, setFormat] = useState<TransferFormat>('yaml');
  return (
    <FormDialog
      writesTo={null}
      title="Export keys"
      description={`${pluralize(count, 'key', 'keys')} from ${namespace}, with values and types.${isLinked ? ' Inherited values are left out.' : ''}`}
      layout="flex flex-col gap-3"
      submit="Download"
      submitting="Loading values"
      {...state}
      onSubmit={() => onSubmit(format)}
    >
      <RadioCards legend="Format" name="format" options={FORMATS} value={format} onChange={setFormat} />
      <p className="text-sm text-ink-soft">The file holds every value as plain text, passwords and other secrets included.</p>
    </FormDialog>
  );
}
