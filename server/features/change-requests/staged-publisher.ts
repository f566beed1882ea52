/** Publication in stages, as change requests use it. The feature `rollouts` implements it. */
import type { Plan } from '../../../lib/contract/rollouts.ts';
import type { RequestPublication, RequestReceipt } from '../../../lib/contract/schemas/change-requests.ts';
import type { RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import type { RequestRow, StepBody } from '../../state/types.ts';
import type { ReadResult, WriteCall } from '../../services/call.ts';
import type { RequestName } from './errors.ts';
import type { SubmitResult } from './submit.ts';

export interface StagedPublisher {
  /** Returns the command that starts a rollout now. */
  startBody(call: WriteCall, request: RequestRow, iteration: number, plan: Plan): Promise<StepBody>;
  /** Starts a rollout, now or once the request is approved. With `whenApproved`, it only reads if that rollout has started already. */
  start(call: WriteCall, name: RequestName, publication: RequestPublication): Promise<Awaited<SubmitResult> | ReadResult<RequestReceipt>>;
  dryRun(call: WriteCall, name: RequestName, publication: RequestPublication): Promise<ReadResult<RolloutPreview>>;
}
