'use client';

import type { ReactElement } from 'react';
import { editId } from '../../../lib/changes/edit.ts';
import type { InheritedEntry as Entry } from '../../../lib/contract/schemas/entries.ts';
import { useMayRead } from '../../inheritance/origin.tsx';
import { useMasks } from '../../policies/secret-masking.tsx';
import { Secret } from '../../policies/secret.tsx';
import { isSecretKey } from '../../../lib/contract/secrets.ts';
import { RestrictedTag } from '../../restricted/restricted-tag.tsx';
import { paths } from '../../shell/paths.ts';
import { useRoleCheck } from '../../shell/permissions.ts';
import { Button, buttonStyle } from '../../ui/button.tsx';
import { CodeEditor } from '../../ui/editor/code-editor.tsx';
import { Link } from '../../ui/link.tsx';
import { Ago } from '../../ui/time.tsx';
import { TYPE_LABELS } from '../labels.ts';
import { useCellEditing } from '../table/use-cell-editing.tsx';
import { OtherEnvironments } from './entry-details.tsx';
import { ReadOnlyLock } from '../table/read-only-lock.tsx';

/** Takes the place of the editor for a key that has no own entry. An override is an unsaved change, like that of a cell. */
export function InheritedEntry({ namespace, entry }: { readonly namespace: string; readonly entry: Entry }): ReactElement {
  const { namespace: source, key, type, value, description } = entry;
  const [may, mayRead] = [useRoleCheck(), useMayRead()];
  const { editing, controls } = useCellEditing([namespace]);
  const unsavedValue = editing.pending.get(editId({ namespace, key }))?.after?.value;
  const isSecret = isSecretKey(useMasks(namespace), key, value) || entry.secret === true;
  const override = (next: string): void => editing.onChange({ namespace, key, type, stored: null, truncated: false }, next);
  const editor = (
    <div className="flex h-40 shrink-0 flex-col overflow-hidden rounded-lg border bg-surface">
      <CodeEditor
        key={typeof unsavedValue}
        value={unsavedValue ?? value ?? ''}
        type={type}
        readOnly={unsavedValue === undefined}
        label="Value"
        takesFocus={unsavedValue !== undefined}
        onChange={(next) => (unsavedValue === undefined ? undefined : override(next))}
        onValidate={() => undefined}
        onSave={() => undefined}
      />
    </div>
  );
  return (
    <>
      <div className="scroll-thin relative flex min-h-0 flex-1 flex-col gap-3 overflow-auto bg-ground px-4 py-3 sm:py-4">
        <div className="flex flex-wrap items-center gap-2">
          <p className="mr-auto min-w-0 text-sm break-words text-ink-soft">
            <span className="font-medium text-ink">
              {unsavedValue === undefined ? 'Inherited from' : 'Overriding'} {source}
            </span>{' '}
            · {TYPE_LABELS[type]} · changed by {entry.updatedBy} <Ago time={entry.updatedAt} />
          </p>
          {mayRead(source) ? (
            <Link href={paths.entry(source, key)} className={buttonStyle()}>
              {may('editor', source) ? 'Edit' : 'Open'} in {source}
            </Link>
          ) : null}
          {!may('editor', namespace) ? (
            <ReadOnlyLock namespace={namespace} />
          ) : unsavedValue !== undefined ? null : value === undefined ? (
            <Link href={paths.newEntry(namespace, key)} className={buttonStyle()}>
              Override
            </Link>
          ) : (
            <Button onClick={() => override(isSecret ? '' : value)}>Override</Button>
          )}
        </div>
        {description === undefined ? null : (
          <p dir="auto" className="text-sm break-words whitespace-pre-wrap">
            {description}
          </p>
        )}
        {unsavedValue !== undefined ? (
          editor
        ) : value === undefined ? (
          <RestrictedTag />
        ) : (
          <div className="flex shrink-0 flex-col">
            <Secret namespace={namespace} entryKey={key} values={[value]} always={isSecret}>
              {editor}
            </Secret>
          </div>
        )}
        <OtherEnvironments entry={{ namespace, key }} />
      </div>
      {controls}
    </>
  );
}
