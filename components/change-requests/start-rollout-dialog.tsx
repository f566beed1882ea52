'use client';

import type { ReactElement } from 'react';
import { MAX_UNAVAILABLE_DEFAULT } from '../../lib/contract/instances.ts';
import type { RolloutPlan, RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { confirmDeletionLabel } from '../entries/review/strings.ts';
import { RolloutCoverage } from '../rollouts/rollout-coverage.tsx';
import { fieldText } from '../ui/field.tsx';
import type { StepDialogProps } from './step-dialog.tsx';
import { RequiredField, StepDialog } from './step-dialog.tsx';
import type { RequestProps } from './use-request-step.ts';

interface StartProps extends RequestProps {
  readonly preview: RolloutPreview;
  /** Whether the name of the namespace has to be typed. */
  readonly guarded: boolean;
  readonly onClose: () => void;
}

function planOf(form: FormData): RolloutPlan {
  const limit = fieldText(form, 'maxUnavailable').trim();
  return {
    stages: fieldText(form, 'stages').split(',').map(Number),
    bake: fieldText(form, 'bake'),
    timeout: fieldText(form, 'timeout'),
    maxUnavailable: /^\d+$/.test(limit) ? Number(limit) : limit || undefined,
  };
}

/** Asks for the plan of a rollout, and starts it. */
export function StartRolloutDialog({ preview, guarded, ...props }: StartProps): ReactElement {
  const { request, iteration } = props;
  const { plan, required, coverage } = preview;
  const call: StepDialogProps['call'] = async (api, form) => {
    const confirm = guarded ? fieldText(form, 'name') : undefined;
    return api.publish(request, { iteration, whenApproved: true, rollout: planOf(form) }, { confirm });
  };
  const lead = request.approved ? undefined : 'It starts once the request is approved.';
  return (
    <StepDialog {...props} title="Roll out gradually" lead={lead} submit="Roll out gradually" call={call}>
      <RolloutCoverage preview={preview} />
      <div className="grid gap-3 sm:grid-cols-2">
        <RequiredField label="Stages, in percent" name="stages" defaultValue={plan.stages.join(', ')} readOnly={required} />
        <RequiredField label='Bake time per stage, or "manual"' name="bake" defaultValue={plan.bake} readOnly={required} />
        <RequiredField label="Time to accept" name="timeout" defaultValue={plan.timeout} readOnly={required} />
        {coverage === undefined ? null : (
          <RequiredField
            label="Maximum unavailable per service"
            name="maxUnavailable"
            defaultValue={plan.maxUnavailable ?? MAX_UNAVAILABLE_DEFAULT}
            readOnly={required}
          />
        )}
      </div>
      {guarded ? (
        <RequiredField label={confirmDeletionLabel(request.namespace)} name="name" pattern={request.namespace.replaceAll('.', '\\.')} />
      ) : null}
    </StepDialog>
  );
}
