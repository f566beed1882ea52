'use client';

import { type ReactElement, Suspense, useState } from 'react';
import type { Entry } from '../../../lib/contract/model.ts';
import { useHasRole } from '../../shell/permissions.ts';
import { useStoredDraft } from '../../shell/use-stored-draft.ts';
import type { Draft } from '../../shell/writes/form-draft.ts';
import { Button } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { lazyPart } from '../../ui/lazy-part.ts';
import { Panel } from '../../ui/page.tsx';
import type { Description } from './description-form.tsx';

const DescriptionForm = lazyPart(async () => (await import('./description-form.tsx')).DescriptionForm);

/** The description of a key, or its form while there is an unsaved one. */
export function DescriptionPanel({ entry }: { readonly entry: Entry }): ReactElement {
  const { namespace, key, description = '' } = entry;
  const canWrite = useHasRole('editor', namespace);
  const [draft, updateDraft] = useStoredDraft<Draft<Description>>(`description/${namespace} ${key}`);
  const [opened, setOpened] = useState<'by the user' | 'with a draft' | null>(null);
  if (draft !== null && opened === null) setOpened('with a draft');
  const close = (): void => {
    updateDraft(() => null);
    setOpened(null);
  };
  return (
    <Panel
      title="Description"
      actions={
        canWrite ? (
          <Button variant="quiet" size="sm" className="-mr-2" aria-label="Edit description" onClick={() => setOpened('by the user')}>
            Edit
          </Button>
        ) : null
      }
    >
      {opened === null ? (
        <p dir="auto" className={cx('text-sm break-words whitespace-pre-wrap', description === '' && 'text-ink-faint')}>
          {description || 'No description yet.'}
        </p>
      ) : (
        <Suspense>
          <DescriptionForm entry={entry} draft={[draft, updateDraft]} takesFocus={opened === 'by the user'} onClose={close} />
        </Suspense>
      )}
    </Panel>
  );
}
