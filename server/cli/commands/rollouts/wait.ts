/** Reads the plan of a rollout from the options, and waits for the rollout's end. */
import { setTimeout as delay } from 'node:timers/promises';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { RequestReceipt } from '../../../../lib/contract/schemas/change-requests.ts';
import { type Rollout, RolloutPlan } from '../../../../lib/contract/schemas/rollouts.ts';
import { flagOption, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, EXIT, UsageError } from '../../exit.ts';
import { print } from '../../print.ts';
import type { Run } from '../../declaration.ts';
import { printable } from '../../text-table.ts';
import { Progress } from './progress.ts';

const POLL_MS = 500;
const APPROVAL_POLL_MS = 2000;

export function planOf(run: Run): RolloutPlan {
  const stages = textOption(run, 'stages')
    ?.split(',')
    .map((text) => Number(text.replace(/%$/, '')));
  const { data, error } = RolloutPlan.safeParse({ stages, bake: textOption(run, 'bake'), healthUrl: textOption(run, 'healthUrl') });
  if (error === undefined) return data;
  const [issue] = error.issues;
  throw new UsageError(issue?.path[0] === 'healthUrl' ? '--health-url is an http or https URL' : `--${issue?.message}`);
}

/** Repeats `look` until it returns something. The rollout outlasts an outage, and so does this. */
async function poll<T>({ io }: Run, progress: Progress, intervalMs: number, look: () => Promise<T | null>): Promise<T> {
  for (;;) {
    try {
      const found = await look();
      if (found !== null) return found;
    } catch (error) {
      if (!isConfmanError(error) || !error.retryable) throw error;
      await progress.line('waiting for the cluster');
    }
    await delay(intervalMs, undefined, { signal: io.interrupted });
  }
}

async function untilEnded(run: Run, { client, write }: Connection, name: RequestName, progress: Progress): Promise<Rollout> {
  const options = { ...write, consistency: 'linearizable', restricted: 'omit' } as const;
  const id = await poll(run, progress, APPROVAL_POLL_MS, async () => {
    const { whenApproved, status, steps, rollout } = (await client.changeRequests.get(name, options)).data;
    if (whenApproved !== null) {
      await progress.line(`${name.namespace} #${name.number} waits for approval. ${status}`);
      return null;
    }
    const last = steps.findLast(({ kind }) => kind === 'rollout-start' || kind === 'auto-publish' || kind === 'cancel-auto-publish');
    if (last?.kind === 'rollout-start' && rollout !== undefined) return rollout.id;
    throw new CommandError(`the rollout has not started: ${printable(last?.text || status)}`);
  });
  return poll(run, progress, POLL_MS, async () => {
    const { data, meta } = await client.changeRequests.rollout(name, options);
    if (data.id !== id) throw new CommandError('the rollout was rolled back, and somebody has started another one', EXIT.rolledBack);
    if (meta.token !== null) client.session.observe(meta.token);
    await progress.show(data);
    return isActive(data.state) ? null : data;
  });
}

/** @throws CommandError unless the request is published */
export async function watchRollout(run: Run, connection: Connection, name: RequestName): Promise<void> {
  const { io } = run;
  const { output } = connection;
  const progress = new Progress(output === 'json' || output === 'yaml' ? io.stderr : io.stdout);
  const rollout = await untilEnded(run, connection, name, progress).catch(async (error: unknown) => {
    await progress.clear();
    if (!io.interrupted.aborted) throw error;
    throw new CommandError(`detached; the rollout continues: confman rollout status ${name.namespace} ${name.number} --watch`);
  });
  await print(io, output, rollout, () => '');
  if (rollout.state !== 'published') throw new CommandError(`change request ${name.number} was not published`, EXIT.rolledBack);
}

export async function afterStart(run: Run, connection: Connection, receipt: RequestReceipt): Promise<void> {
  const { namespace, number } = receipt;
  if (!flagOption(run, 'detach')) return watchRollout(run, connection, receipt);
  return print(
    run.io,
    connection.output,
    receipt,
    () => `${namespace} #${number}: rollout requested; see confman rollout status ${namespace} ${number}\n`,
  );
}
