/** Ends the commands that are about one rollout: waits for it, or says where it stands. */
import { gapsOf } from '../../../../lib/changes/gaps.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { windowLines } from '../../../../lib/contract/rollout-metrics.ts';
import { completePlan } from '../../../../lib/contract/rollouts.ts';
import type { RequestReceipt } from '../../../../lib/contract/schemas/change-requests.ts';
import { flagOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { sayStopped, stoppedBy } from '../../say-stopped.ts';
import { printable } from '../../text-table.ts';
import { type Attempt, nameOf, outageAdvice, publishedText } from './attempt.ts';
import { failureOf, followRequests } from './follow.ts';
import { linesText } from './coverage.ts';
import { hint } from '../../hints.ts';

interface Started {
  readonly receipt: Omit<RequestReceipt, 'version'>;
  readonly attempt: Attempt;
  readonly change: string | undefined;
}

/** @throws CommandError unless the request is published */
export async function watchRollout(run: Run, connection: Connection, attempt: Attempt | RequestName, change?: string): Promise<void> {
  const followed = await followRequests(run, connection, [attempt]);
  for (const { namespace, number, request, rollout, ending } of followed) {
    const outcome = ending?.outcome ?? 'unfinished';
    const id = outcome === 'unchanged' ? undefined : (change ?? request?.change);
    await connection.print({ namespace, number, ...rollout, gaps: gapsOf(request), outcome, change: id ?? null }, () => '');
  }
  // A command that only watches has stopped nothing.
  if (change !== undefined) await sayStopped(run, connection, { keys: followed.flatMap(({ request }) => stoppedBy(request)) });
  const failure = failureOf(run, followed);
  if (failure !== null) throw failure;
}

export async function watchOrDetach(run: Run, connection: Connection, { receipt, attempt, change }: Started): Promise<void> {
  if (!flagOption(run, 'detach')) return watchRollout(run, connection, attempt, change);
  const { namespace, number } = receipt;
  const data = { ...receipt, change: change ?? null };
  // The rollout is requested, so a failure of this read must not fail the command.
  const options = { ...connection.write, restricted: 'omit', retry: false } as const;
  const request = (await connection.client.changeRequests.get(receipt, options).catch(() => null))?.data;
  if (receipt.state === 'published') {
    const text = request === undefined ? 'published' : publishedText(request.publishedVersion, request);
    return connection.print({ ...data, gaps: gapsOf(request) }, () => linesText([`${nameOf(receipt)}: ${text}`]));
  }
  const started =
    request?.whenApproved === null ? await connection.client.changeRequests.rollout(receipt, options).catch(() => null) : null;
  const plan = completePlan(started?.data.plan ?? request?.plan ?? {});
  if (request?.skipsBake !== true) await run.io.stderr.write(linesText(windowLines(plan)));
  const isPending = request !== undefined && request.whenApproved !== null && !request.approved;
  const turn = request?.waiting === undefined ? '' : `, and waits for ${printable(request.waiting.text + outageAdvice(request))}`;
  const next = hint(isPending ? 'requests show' : 'rollout status', namespace, number);
  return connection.print(
    data,
    () => `${nameOf(receipt)}: rollout requested${isPending ? ', and waits for approval' : turn}; see ${next}\n`,
  );
}
