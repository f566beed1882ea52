'use client';

import { type ReactElement, type ReactNode, type RefObject, useRef, useState } from 'react';
import { requirementsOf } from '../../../lib/changes/delivery.ts';
import type { EditBatch } from '../../../lib/changes/edit.ts';
import type { PolicyOf } from '../../../lib/contract/policy.ts';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { FailedValuesNotice } from '../../rollouts/failed-values.tsx';
import { RequestLinks } from '../../rollouts/queue-notice.tsx';
import { pendingFor } from '../../rollouts/rivals.ts';
import { RolloutNotices } from '../../rollouts/rollout-notice.tsx';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { CheckField, TextField } from '../../ui/form-fields.tsx';
import { Notice } from '../../ui/notice.tsx';
import type { Delivery, ReviewedChange } from './delivery.ts';
import { useEmergencyGroups } from './use-emergency-groups.ts';

const NAMED_MAX = 5;
const REASON_CHARS_MAX = 1000;

interface EmergencyChoice {
  /** null unless the user has chosen the emergency. */
  readonly delivery: Delivery | null;
  readonly control: ReactNode;
  readonly field: RefObject<HTMLInputElement | null>;
}

/** Lets an administrator publish at once, where a policy requires approvals or a rollout. */
export function useEmergencyChoice(
  { resolution, rollouts, locked, deletes }: ReviewedChange,
  groups: readonly EditBatch[],
): EmergencyChoice {
  const field = useRef<HTMLInputElement>(null);
  const [isTicked, setTicked] = useState(false);
  const [reason, setReason] = useState('');
  const [wasSent, setWasSent] = useState(false);
  const open = useOpenRequests();
  const guarded = useEmergencyGroups(deletes === undefined ? groups : []);
  // A retry must not turn an emergency into a proposal, or the reverse.
  const isChosen = locked ? wasSent : isTicked && guarded.length > 0;
  if (wasSent && !isChosen) setWasSent(false);
  const control =
    guarded.length === 0 && !isChosen ? null : (
      <div className="mb-2">
        <CheckField checked={isChosen} disabled={locked} onChange={setTicked}>
          Publish as an emergency
        </CheckField>
      </div>
    );
  if (!isChosen) return { delivery: null, control, field };
  const overruled = pendingFor(open, guarded);
  const direct = groups.filter((group) => !guarded.includes(group)).flatMap(({ edits }) => edits);
  const delivery: Delivery = {
    choices: reason.trim() === '' ? null : { draft: false, emergency: reason.trim() },
    isLoading: false,
    isRoutine: false,
    named: overruled,
    label: () => 'Emergency publish',
    onSent: () => setWasSent(true),
    control: (
      <TextField
        ref={field}
        required
        label="Reason for the emergency"
        value={reason}
        readOnly={locked}
        maxLength={REASON_CHARS_MAX}
        onChange={({ target }) => setReason(target.value)}
      />
    ),
    notices: (
      <>
        <FailedValuesNotice
          writes={guarded
            .flatMap(({ edits }) => edits)
            .map(({ namespace, key, after }) => ({ namespace, key, value: after && after.value }))}
        />
        <EmergencyNotice groups={guarded} policyOf={resolution.policies.get} overruled={overruled} />
        <RolloutNotices previews={rollouts} entries={direct} />
      </>
    ),
  };
  return { delivery, control, field };
}

interface EmergencyNoticeProps {
  /** The requests that it ends. */
  readonly overruled: readonly RequestSummary[];
  readonly groups: readonly EditBatch[];
  readonly policyOf: PolicyOf;
}

function EmergencyNotice({ groups, policyOf, overruled }: EmergencyNoticeProps): ReactElement | null {
  if (groups.length === 0) return null;
  const skipped = groups.map((group) => {
    const { approval, rollout } = requirementsOf(group, policyOf);
    return `${approval && rollout ? 'the approval and the rollout' : approval ? 'the approval' : 'the rollout'} in ${group.namespace}`;
  });
  return (
    <Notice variant="warn" live="polite" className="wrap-anywhere" title={`Skips ${joinTruncated(skipped, NAMED_MAX)}`}>
      {overruled.length === 0 ? null : (
        <>
          <p>Ends these running or waiting requests, with all their changes:</p>
          <RequestLinks requests={overruled} max={Infinity} />
        </>
      )}
      <p>All instances get the values at once, with no automatic rollback. An approver has to acknowledge it afterwards.</p>
    </Notice>
  );
}
