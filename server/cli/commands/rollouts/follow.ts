/** Follows change requests until all are published, one of them fails, or the time of `--wait` is over. */
import { setTimeout as delay } from 'node:timers/promises';
import { gapsOf } from '../../../../lib/changes/gaps.ts';
import { finalCoverage, gapLines } from '../../../../lib/changes/rollout-text.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { ChangeRequest } from '../../../../lib/contract/schemas/change-requests.ts';
import type { Rollout, RolloutPreview } from '../../../../lib/contract/schemas/rollouts.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { parseDurationMs } from '../../../libraries/config/units.ts';
import { textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT, withHint } from '../../exit.ts';
import { NAMESPACES_AT_ONCE } from '../../plan/plan.ts';
import { printable } from '../../text-table.ts';
import { UNKNOWN_COVERAGE, previewOf } from './coverage.ts';
import { Progress, type ProgressOutput, fetchAdvice, returnLines } from './progress.ts';
import {
  type Attempt,
  type Ending,
  endingOf,
  hasOwnRollout,
  latestAttempt,
  nameOf,
  preemptionsOf,
  waitText,
  watchCommand,
} from './attempt.ts';

const POLL_MS = 500;
const APPROVAL_POLL_MS = 2000;
/** Limits the load of a change with many requests. */
const POLL_MS_PER_REQUEST = 50;

export interface Followed extends RequestName {
  /** As last read; absent if the cluster never responded. */
  readonly request?: ChangeRequest | undefined;
  /** The rollout of this attempt, as last read. */
  readonly rollout?: Rollout | undefined;
  /** Null if it is not finished. */
  readonly ending: Ending | null;
}

function isPublished({ ending }: Followed): boolean {
  return ending?.outcome === 'published' || ending?.outcome === 'unchanged';
}

/** Starts each line with the name of a request. Several requests cannot share the status line of a terminal. */
function prefixed(output: ProgressOutput, prefix: string): ProgressOutput {
  return {
    isTerminal: false,
    showStatus: async () => undefined,
    write: async (text) => output.write(text.replaceAll(/^(?=.)/gm, () => prefix)),
  };
}

class Follower {
  followed: Followed;
  readonly progress: Progress;
  readonly #isAlone: boolean;
  #attempt: Attempt | undefined;
  /** The step of the last preemption that was printed. */
  #preemptedAt = 0;
  /** The readers when the rollout was first seen in progress. Those of today say nothing about one that had ended before. */
  #firstPreview: RolloutPreview | null | undefined;

  constructor(attempt: Attempt | RequestName, output: ProgressOutput, isAlone: boolean) {
    this.followed = { namespace: attempt.namespace, number: attempt.number, ending: null };
    this.#attempt = 'afterStep' in attempt ? attempt : undefined;
    this.progress = new Progress(isAlone ? output : prefixed(output, `${nameOf(attempt)}: `));
    this.#isAlone = isAlone;
  }

  /** Reads where the attempt stands, and prints what is new. */
  async poll(connection: Connection): Promise<void> {
    const { client, write } = connection;
    const options = { ...write, consistency: 'linearizable', restricted: 'omit' } as const;
    const known = this.followed.rollout;
    if (known !== undefined) {
      const { data } = await client.changeRequests.rollout(known, options);
      if (data.id === known.id && isActive(data.state)) return this.#show(connection, data);
    }
    const { data: request, meta } = await client.changeRequests.get(this.followed, options);
    if (meta.token !== null) client.session.observe(meta.token);
    this.#attempt ??= latestAttempt(request);
    const ending = endingOf(request, this.#attempt);
    const read = hasOwnRollout(request, this.#attempt) ? (await client.changeRequests.rollout(request, options)).data : undefined;
    const rollout = read?.id === request.rollout?.id ? read : undefined;
    this.followed = { ...this.followed, request, rollout, ending };
    await this.#showPreemption(request, this.#attempt);
    if (ending !== null) return this.#showEnd(connection, ending);
    if (rollout === undefined) return this.progress.printLine(`${this.#isAlone ? `${nameOf(request)} ` : ''}${waitText(request)}`);
    if (isActive(rollout.state)) await this.#show(connection, rollout);
  }

  async #showPreemption(request: ChangeRequest, { afterStep }: Attempt): Promise<void> {
    const last = preemptionsOf(request).at(-1);
    if (last === undefined || last.step <= Math.max(afterStep, this.#preemptedAt)) return;
    this.#preemptedAt = last.step;
    this.progress.startOver();
    await this.progress.printLine(`back in the queue: ${last.text}, and starts again after that`);
  }

  async #show(connection: Connection, rollout: Rollout): Promise<void> {
    this.followed = { ...this.followed, rollout };
    if (this.#firstPreview === undefined) this.#firstPreview = await previewOf(connection, rollout.namespace);
    await this.progress.show(rollout, this.followed.request?.skipsBake);
  }

  async #showEnd(connection: Connection, { outcome, text }: Ending): Promise<void> {
    const { namespace, rollout } = this.followed;
    const gaps = gapsOf(this.followed.request);
    if (outcome !== rollout?.state) await this.progress.printLine(text);
    else await this.progress.show({ ...rollout, metricWarning: gaps?.join('; ') ?? rollout.metricWarning });
    if (rollout === undefined || this.#firstPreview === undefined) return;
    if (rollout.state !== 'published') return this.progress.printLines([...fetchAdvice(rollout), ...returnLines(rollout)]);
    // The change is published, so an interruption must no longer fail the command.
    const last = (await previewOf(connection, namespace).catch(() => null)) ?? this.#firstPreview;
    await this.progress.printLines(last === null ? [UNKNOWN_COVERAGE] : gapLines(finalCoverage(this.#firstPreview ?? last, last)));
  }
}

/** The requests outlast an outage, so polling continues after retryable errors. */
async function pollAll(connection: Connection, followers: readonly Follower[]): Promise<void> {
  await mapConcurrently(followers, NAMESPACES_AT_ONCE, async (follower) =>
    follower.poll(connection).catch(async (error: unknown) => {
      if (!isConfmanError(error) || !error.retryable || error.code === 'aborted') throw error;
      await follower.progress.printLine('waiting for the cluster');
    }),
  );
}

/**
 * Prints the course of the attempts, and returns where they stand in the end. Each is read at least once, however short the time is.
 *
 * @param attempts the name of a request stands for its latest attempt
 */
export async function followRequests(
  run: Run,
  connection: Connection,
  attempts: readonly (Attempt | RequestName)[],
): Promise<readonly Followed[]> {
  const { io } = run;
  const output = connection.output === 'json' || connection.output === 'yaml' ? io.stderr : io.stdout;
  const followers = attempts.map((attempt) => new Follower(attempt, output, attempts.length === 1));
  const all = (): readonly Followed[] => followers.map(({ followed }) => followed);
  const pending = (): readonly Follower[] => followers.filter(({ followed }) => followed.ending === null);
  const wait = textOption(run, 'wait');
  const deadline = new AbortController();
  const timer = wait === undefined ? undefined : setTimeout(() => deadline.abort(), parseDurationMs(wait));
  const signal = AbortSignal.any([io.interrupted, deadline.signal]);
  try {
    await pollAll(connection, followers);
    while (pending().length > 0 && all().every((one) => one.ending === null || isPublished(one))) {
      const isSoon = pending().some(({ followed }) => followed.request?.approved !== false);
      await delay(Math.max(isSoon ? POLL_MS : APPROVAL_POLL_MS, pending().length * POLL_MS_PER_REQUEST), undefined, { signal });
      await pollAll({ ...connection, write: { ...connection.write, signal } }, pending());
    }
  } catch (error) {
    const commands = pending()
      .map(({ followed }) => watchCommand(followed))
      .join('\n  ');
    if (io.interrupted.aborted) throw new CommandError(`detached; the rollout continues: ${commands}`);
    if (isConfmanError(error, 'unauthenticated')) throw withHint(error, `this ends the wait, but not the publication: ${commands}`);
    if (!deadline.signal.aborted) throw error;
  } finally {
    clearTimeout(timer);
    for (const { progress } of followers) await progress.clear();
  }
  return all();
}

function exitCodeOf(run: Run, { ending, rollout }: Followed): number {
  if (ending === null) return EXIT.unfinished;
  if (ending.outcome === 'rolled-back') return EXIT.rolledBack;
  if (textOption(run, 'wait') !== undefined) return EXIT.conflict;
  // Without --wait there is no code for a conflict. Closing or editing a request rolls back a rollout that has started.
  return rollout?.state === 'rolled-back' ? EXIT.rolledBack : EXIT.other;
}

function unfinishedText({ request, rollout }: Followed): string {
  if (request === undefined) return 'the cluster has not responded';
  return rollout === undefined ? `it ${waitText(request)}` : `its rollout is ${rollout.state}`;
}

/** Returns the error for the requests that are not published. A rollback decides the exit code, then any other failure. */
export function failureOf(run: Run, followed: readonly Followed[]): CommandError | null {
  const left = followed.filter((one) => !isPublished(one));
  const codes = new Set(left.map((one) => exitCodeOf(run, one)));
  const code = [EXIT.rolledBack, EXIT.conflict, EXIT.other, EXIT.unfinished].find((one) => codes.has(one));
  if (code === undefined) return null;
  const isObvious = followed.length === 1 && code === EXIT.rolledBack && textOption(run, 'wait') === undefined;
  if (isObvious) return new CommandError(`change request ${left[0]?.number} was not published`, code);
  const time = code === EXIT.unfinished ? ` after ${textOption(run, 'wait')}` : '';
  const lines = left.flatMap((one) =>
    one.ending === null
      ? [`${nameOf(one)} is not finished${time}: ${unfinishedText(one)}`, `  to follow it: ${watchCommand(one)}`]
      : `${nameOf(one)} was not published: ${one.ending.text}`,
  );
  return new CommandError(lines.map(printable).join('\n'), code);
}
