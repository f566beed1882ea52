'use client';

import type { ReactElement } from 'react';
import { Suspense, useState } from 'react';
import { text } from '../../catalogue.ts';
import { historyText } from '../../catalogue/history.ts';
import type { Edit } from '../../../lib/changes/edit.ts';
import { storedOf } from '../../../lib/changes/edit.ts';
import { planRestore } from './restore-plan.ts';
import { lazyPart } from '../../ui/lazy-part.ts';
import type { Revision } from '../../../lib/contract/model.ts';

const Review = lazyPart(async () => (await import('../review/review.tsx')).Review);

export interface RestoreProps {
  /** The newest revision of the key, which may be a deletion. */
  readonly newest: Revision;
  /** The revision whose value will be restored. */
  readonly chosen: Revision;
  readonly onClose: () => void;
  readonly onRestored: () => void;
}

/** Dialog that restores a revision. It first explains the effect. */
export function Restore({ newest, chosen, onClose, onRestored }: RestoreProps): ReactElement | null {
  // The restore is bound to the revision that was current when the dialog opened.
  const [current] = useState(newest);
  const { namespace, key } = current;
  const plan = planRestore(newest, chosen);
  if (plan === null) return null;
  const words = historyText.restoring;
  const edit: Edit = {
    namespace,
    key,
    before: current.deleted ? null : storedOf(current),
    after: storedOf(chosen),
    restores: plan.revision,
  };
  return (
    <Suspense>
      <Review
        edits={[edit]}
        title={words.title(plan.revision, key)}
        lead={
          plan.same
            ? words.same
            : (plan.bringsBack ? words.sentenceBack : words.sentence)(plan.revision, plan.becomes, text.types[plan.type])
        }
        submit={words.submit}
        done={historyText.restoredFrom(plan.revision)}
        onDone={onRestored}
        onClose={onClose}
      />
    </Suspense>
  );
}
