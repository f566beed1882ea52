/** Ends the rollouts and requests of an undo, and keeps track of those that are left. */
import { commentOn, endRequests, endedRequests, endsRollout, recordStops } from '../../../../lib/changes/undo.ts';
import type { UndoPlan, UndoRequest, UndoStop } from '../../../../lib/contract/schemas/undo.ts';
import { textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { explain } from '../../exit.ts';
import { printable } from '../../text-table.ts';
import { hint } from '../../hints.ts';
import { emergencyReason } from '../../publishing.ts';

export async function say(run: Run, lines: readonly string[]): Promise<void> {
  await run.io.stderr.write(lines.map((line) => `${printable(line)}\n`).join(''));
}

const endCommand = ({ namespace, number }: UndoRequest): string => hint('rollout rollback', namespace, number);

export function requestLine(request: UndoRequest, { edits }: UndoPlan): string {
  const { rollout, waiting, rollsBack, closes, detail } = request;
  // The edits need no other rollout to end, and a user's rollback would stop its keys.
  if (edits.length > 0 && !rollsBack && !closes) return detail;
  if (waiting === true) return `${detail}. ${closes ? 'Only the cancellation' : 'To cancel it'}: ${endCommand(request)}`;
  return rollout === null ? detail : `${detail}. ${rollsBack ? 'Only the rollback' : 'To roll it back'}: ${endCommand(request)}`;
}

export class UndoRequests {
  readonly #run: Run;
  readonly #connection: Connection;
  readonly #planned: readonly UndoRequest[];
  readonly #ended = new Set<UndoRequest>();
  readonly #stops: readonly UndoStop[];
  #hasStopped = false;

  constructor(run: Run, connection: Connection, plan: UndoPlan) {
    this.#run = run;
    this.#connection = connection;
    this.#planned = endedRequests(plan);
    this.#stops = plan.stops ?? [];
  }

  /** Those that the plan ends, and that are not ended yet. */
  get left(): readonly UndoRequest[] {
    return this.#planned.filter((request) => !this.#ended.has(request));
  }

  get hasEnded(): boolean {
    return this.#ended.size > 0 || this.#hasStopped;
  }

  /** One line for each rollout that the plan would have ended. */
  get leftLines(): readonly string[] {
    return this.left
      .filter(endsRollout)
      .map((one) => `the rollout ${one.namespace} #${one.number} was not ended by this command: ${endCommand(one)}`);
  }

  /** Whether the plan ends the request of another change, for having a value of this one. */
  get endsOthers(): boolean {
    return this.#stops.some(({ ends }) => ends.length > 0);
  }

  async #stop(): Promise<void> {
    if (this.#hasStopped || this.#stops.length === 0) return;
    const { client, write } = this.#connection;
    const options = { ...write, idempotencyKey: undefined, immediate: this.#run.publishing.kind === 'emergency' };
    await recordStops(client, this.#stops, async (text) => say(this.#run, [text]), options);
    this.#hasStopped = true;
  }

  /** Records the stops of the plan first. `--message`, or else the reason of `--emergency`, becomes a comment on each request, after all have ended. */
  async end(requests = this.left): Promise<void> {
    const { client, write } = this.#connection;
    const options = { ...write, idempotencyKey: undefined };
    const emergency = emergencyReason(this.#run.publishing);
    const report = async (text: string, request: UndoRequest): Promise<void> => {
      this.#ended.add(request);
      await say(this.#run, [text]);
    };
    try {
      await this.#stop().finally(async () => endRequests(client, requests, report, { ...options, immediate: emergency !== undefined }));
    } finally {
      for (const request of requests.filter((one) => this.#ended.has(one)))
        await commentOn(client, request, textOption(this.#run, 'message') ?? emergency ?? '', options).catch(async (error: unknown) =>
          say(this.#run, [`${request.namespace} #${request.number} lacks the message: ${explain(error)}`]),
        );
    }
  }
}
