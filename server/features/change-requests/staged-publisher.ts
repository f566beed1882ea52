/** Publication in stages, as change requests use it. The feature `rollouts` implements it. */
import type { NotTestedReason, Plan } from '../../../lib/contract/rollouts.ts';
import type { RequestPublication, RequestReceipt } from '../../../lib/contract/schemas/change-requests.ts';
import type { RolloutPreview } from '../../../lib/contract/schemas/rollouts.ts';
import type { PublishBody, RequestRow, StepBody } from '../../state/types.ts';
import type { Call, ReadResult, WriteCall } from '../../services/call.ts';
import type { RequestName } from './errors.ts';
import type { SubmitResult } from './submit.ts';

export interface StagedPublisher {
  /** Returns the command that starts a rollout now, or that publishes the request if it needs none. */
  startBody(call: WriteCall, request: RequestRow, iteration: number, plan: Plan): Promise<StepBody | PublishBody>;
  /** Why a request needs no rollout now. */
  reasonToSkip(call: WriteCall, request: RequestRow): Promise<NotTestedReason | undefined>;
  /** Lets the leader look at the instances of a namespace. `isDown` needs that every few seconds. */
  watchOutage(call: Call, namespace: string): Promise<void>;
  /** Whether no instance has worked for so long that an undo needs no rollout. */
  isDown(namespace: string): boolean;
  /** Starts a rollout, now or once the request is approved. With `whenApproved`, it only reads if that rollout has started already. */
  start(call: WriteCall, name: RequestName, publication: RequestPublication): Promise<Awaited<SubmitResult> | ReadResult<RequestReceipt>>;
  dryRun(call: WriteCall, name: RequestName, publication: RequestPublication): Promise<ReadResult<RolloutPreview>>;
}
