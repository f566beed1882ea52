'use client';

import { type ReactElement, Suspense, useState } from 'react';
import { type Edit, storedContentOf } from '../../lib/changes/edit.ts';
import { formatNumber } from '../ui/format.ts';
import { TYPE_LABELS } from '../entries/labels.ts';
import { planRestore } from './restore-plan.ts';
import { lazyPart } from '../ui/lazy-part.ts';
import type { Revision } from '../../lib/contract/model.ts';

const Review = lazyPart(async () => (await import('../entries/review/review.tsx')).Review);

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
  const edit: Edit = {
    namespace,
    key,
    before: current.deleted ? null : storedContentOf(current),
    after: storedContentOf(chosen),
    restores: plan.revision,
  };
  return (
    <Suspense>
      <Review
        edits={[edit]}
        title={`Restore revision ${formatNumber(plan.revision)} of ${key}`}
        lead={
          plan.same
            ? 'This is already the current value. Restoring it adds a revision with your message.'
            : plan.bringsBack
              ? `The key comes back with the value of revision ${formatNumber(plan.revision)}, as revision ${formatNumber(plan.becomes)} (${TYPE_LABELS[plan.type]}).`
              : `The value of revision ${formatNumber(plan.revision)} becomes revision ${formatNumber(plan.becomes)} (${TYPE_LABELS[plan.type]}). All revisions stay in the history.`
        }
        submit="Restore"
        done={`Restored from revision ${formatNumber(plan.revision)}`}
        onDone={onRestored}
        onClose={onClose}
      />
    </Suspense>
  );
}
