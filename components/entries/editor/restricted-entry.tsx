'use client';

import { type ReactElement, Suspense, useState } from 'react';
import { RestrictedValue } from '../../restricted/restricted-value.tsx';
import { HostedReview } from '../review/review-host.tsx';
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
  const edits = value === '' ? [] : [{ namespace, key, before, after: { value, type }, secret: true }];
  return (
    <>
      <RestrictedValue key={entry.revision} of={entry}>
        {writes ? (
          <Button disabled={!hydrated} onClick={() => setBefore(storedContentOf(entry))}>
            Replace
          </Button>
        ) : null}
      </RestrictedValue>
      {before === null ? null : (
        <Suspense>
          <HostedReview title={`Replace ${key}`} edits={edits} onClose={close}>
            <TextAreaField
              label="New value"
              hint="No draft is kept."
              data-autofocus
              rows={4}
              spellCheck={false}
              autoComplete="off"
              autoCapitalize="none"
              className="font-mono"
              value={value}
              onChange={(event) => setValue(event.target.value)}
            />
          </HostedReview>
        </Suspense>
      )}
    </>
  );
}
