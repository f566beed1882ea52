'use client';

import { type ReactElement, useState } from 'react';
import { RestrictedValue } from '../../restricted/restricted-value.tsx';
import { openReview } from '../review/proposal.ts';
import { type StoredContent, storedContentOf } from '../../../lib/changes/edit.ts';
import { Button } from '../../ui/button.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { TextAreaField } from '../../ui/form-fields.tsx';

/** Takes the place of the editor: a restricted value is revealed on request, and replaced without being read. */
export function RestrictedEntry({ entry, writes }: { readonly entry: Entry; readonly writes: boolean }): ReactElement {
  const { namespace, key, type } = entry;
  // The replacement is bound to the version at which the user began it.
  const [before, setBefore] = useState<StoredContent | null>(null);
  const [value, setValue] = useState('');
  const hydrated = useHydrated();
  const close = (): void => {
    setBefore(null);
    setValue('');
  };
  const review = (): void => openReview({ edits: [{ namespace, key, before, after: { value, type } }], onSettled: close });
  return (
    <>
      <RestrictedValue key={entry.revision} of={entry}>
        {writes && before === null ? (
          <Button disabled={!hydrated} onClick={() => setBefore(storedContentOf(entry))}>
            Replace
          </Button>
        ) : null}
      </RestrictedValue>
      {before === null ? null : (
        <div className="flex shrink-0 flex-col gap-3 rounded-lg border bg-surface p-4">
          <TextAreaField
            label="New value"
            hint="No draft is kept."
            // oxlint-disable-next-line jsx-a11y/no-autofocus -- the field replaces the button that had the focus
            autoFocus
            rows={4}
            spellCheck={false}
            autoComplete="off"
            autoCapitalize="none"
            className="font-mono"
            value={value}
            onChange={(event) => setValue(event.target.value)}
          />
          <div className="flex justify-end gap-2">
            <Button onClick={close}>Cancel</Button>
            <Button variant="primary" disabled={value === ''} onClick={review}>
              Review
            </Button>
          </div>
        </div>
      )}
    </>
  );
}
