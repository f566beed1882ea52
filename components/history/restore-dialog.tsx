'use client';

import { type ReactElement, Suspense, useState } from 'react';
import { type Edit, changesNothing, storedContentOf } from '../../lib/changes/edit.ts';
import { LATEST } from '../shell/queries/console-api.ts';
import { useSnapshot } from '../shell/queries/use-snapshot.tsx';
import { formatNumber } from '../ui/format.ts';
import { TYPE_LABELS } from '../entries/labels.ts';
import { NO_REQUESTS, UndoContext } from '../entries/review/undo-context.ts';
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
export function Restore({ newest, chosen, onClose, onRestored }: RestoreProps): ReactElement {
  // The restore is bound to the revision that was current when the dialog opened.
  const [current] = useState(newest);
  const { namespace, key } = current;
  const revision = formatNumber(chosen.revision);
  const next = `${formatNumber(newest.revision + 1)} (${TYPE_LABELS[chosen.type]})`;
  // Only the estimate of a rollout depends on this plan, so the dialog does not wait for it.
  const { data: plan } = useSnapshot(async ({ client }) => {
    const { fullClient } = await import('../../lib/client/create-client.ts');
    return (await fullClient(client).planUndo({ namespace, to: chosen.version, keys: [key] }, LATEST)).data;
  });
  const edit: Edit = {
    namespace,
    key,
    before: current.deleted ? null : storedContentOf(current),
    after: storedContentOf(chosen),
    restores: chosen.revision,
    revertsTo: chosen.revision,
    skipsBake: plan?.edits.find((one) => one.namespace === namespace && one.revertsTo === chosen.revision)?.skipsBake,
    secret: chosen.secret ?? current.secret,
  };
  return (
    <Suspense>
      <UndoContext value={NO_REQUESTS}>
        <Review
          edits={[edit]}
          title={`Restore revision ${revision} of ${key}`}
          lead={
            changesNothing(edit)
              ? 'This is already the current value. Restoring it adds a revision with your message.'
              : current.deleted
                ? `The key comes back with the value of revision ${revision}, as revision ${next}.`
                : `The value of revision ${revision} becomes revision ${next}. All revisions stay in the history.`
          }
          submit="Restore"
          done={`Restored from revision ${revision}`}
          onDone={onRestored}
          onClose={onClose}
        />
      </UndoContext>
    </Suspense>
  );
}
