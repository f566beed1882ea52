/** Shows the progress of a rollout: lines for stages, failing checks and departures and, on a terminal, a status line. */
import { isFailing, windowLines } from '../../../../lib/contract/rollout-metrics.ts';
import { stageCount } from '../../../../lib/changes/rollout-text.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { failureText, unavailableLimit } from '../../../../lib/contract/instances.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { Rollout } from '../../../../lib/contract/schemas/rollouts.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Output } from '../../output.ts';
import { printable } from '../../text-table.ts';
import { hint } from '../../hints.ts';

const BAR_CHARS = 20;
const SERVICES_SHOWN_MAX = 10;

export type ProgressOutput = Pick<Output, 'isTerminal' | 'write' | 'showStatus'>;

/** The place of a stage of the plan among those that run. */
export function stageNumber({ stages }: Rollout, stage: number): number {
  return 1 + stages.slice(0, stage - 1).filter(({ selected }) => selected > 0).length;
}

/** The stages that have selected an instance, and how many they have reached. */
function stagesOf(rollout: Rollout): readonly { readonly stage: number; readonly name: string; readonly reach: string }[] {
  const count = stageCount(rollout);
  let reached = 0;
  return rollout.stages.flatMap(({ selected }, at) => {
    reached += selected;
    const name = `stage ${stageNumber(rollout, at + 1)}${count === null ? '' : ` of ${count}`}`;
    return selected === 0 ? [] : { stage: at + 1, name, reach: `${reached} of ${countOf(rollout.total, 'instance')}` };
  });
}

export function stageLines(rollout: Rollout): readonly string[] {
  return stagesOf(rollout).map(({ name, reach }) => `${name}: ${reach}`);
}

/** With several services, how many instances of each have the candidate. */
function shareLines({ services = [] }: Rollout): readonly string[] {
  const shares = services.map(({ name, selected, waiting }) => `${name} ${selected} of ${selected + waiting}`).toSorted();
  return services.length < 2 || services.every(({ selected }) => selected === 0) ? [] : [`  ${joinTruncated(shares, SERVICES_SHOWN_MAX)}`];
}

/** Why the first stage of a source goes on after its bake time. The services of consumers are named `service@namespace`. */
function sourceLines({ stage, services = [] }: Rollout): readonly string[] {
  const isShared = services.length > 1 && services.some(({ name }) => name.includes('@'));
  return stage === 1 && isShared && services.filter(({ selected }) => selected > 0).length === 1
    ? ['  a shared value bakes on one instance first, and then on the canaries of every service']
    : [];
}

/** Failing checks and departures so far. A check also fails while a good program starts. */
function eventLines({ instances, services, counts }: Rollout): readonly string[] {
  const departures = (services ?? [{ name: null, left: counts.left }]).filter(({ left }) => left > 0);
  return [
    ...instances.flatMap(({ name, status, failure }) =>
      failure === undefined || status === 'rejected' ? [] : `  waiting for ${name} (${failureText(failure)})`,
    ),
    ...departures.map(({ name, left }) => `  ${countOf(left, 'instance')}${name === null ? '' : ` of ${name}`} shut down`),
  ];
}

export function immediateCommand({ namespace, number }: Pick<Rollout, 'namespace' | 'number'>): string {
  return hint('rollout rollback', namespace, number, '--immediate');
}

/** For a pause, the command that ends it. */
export function resumeLines({ namespace, number, state, cause, resumes }: Rollout): readonly string[] {
  const advance = hint('rollout advance', namespace, number);
  const waive = cause === 'no-data' ? [`to end this stage without data (a required plan needs --emergency REASON): ${advance}`] : [];
  const lead = resumes === true ? 'it continues by itself once the cause is gone. To continue now' : 'to continue';
  return state === 'paused' ? [`${lead}: ${hint('rollout resume', namespace, number)}`, ...waive] : [];
}

/** For a rollback that has just begun, how its instances return, unless they all fit into one batch. */
export function returnLines(rollout: Rollout): readonly string[] {
  const { state, immediate, plan, services = [] } = rollout;
  const { maxUnavailable } = plan;
  if (state !== 'rolled-back' || maxUnavailable === undefined) return [];
  if (immediate === true) return ['all instances return at once, except those that would get a paced write of another namespace'];
  // The size of a service is not known after the end, but it is at least the number of its selected instances.
  if (services.every(({ selected }) => selected <= unavailableLimit(maxUnavailable, selected))) return [];
  return [
    `healthy instances return in batches of at most ${maxUnavailable} per service. To return all at once: ${immediateCommand(rollout)}`,
  ];
}

/** The cluster cannot tell why an application has not fetched a candidate. */
export function fetchAdvice({ state, instances }: Rollout): readonly string[] {
  return state === 'rolled-back' && instances[0]?.failure?.source === 'fetch'
    ? [
        'if the application polls less often, raise --accept-timeout, or a --fetch-timeout of its agent. The log of the agent names the keys',
      ]
    : [];
}

function liveLine({ counts, total, status, bakeRemainingMs }: Rollout): string {
  const bar = '#'.repeat(Math.min(BAR_CHARS, Math.ceil((BAR_CHARS * counts.accepted) / Math.max(1, total)))).padEnd(BAR_CHARS, '-');
  const seconds = Math.ceil((bakeRemainingMs ?? 0) / 1000);
  return `[${bar}] ${counts.accepted}/${total} ${status}${seconds > 0 ? `, ${seconds}s left` : ''}`;
}

export class Progress {
  readonly #output: ProgressOutput;
  /** Lines that are printed only once, however often the rollout is read. */
  readonly #printedLines = new Set<string>();
  /** The reach that was printed last for each stage of the plan. */
  readonly #reachByStage = new Map<number, string>();
  readonly #verdictByMetric = new Map<string, string>();
  #lastLine = '';

  constructor(output: ProgressOutput) {
    this.#output = output;
  }

  /** Prints a line and its advice, unless it is the same as the one before. */
  async printLine(text: string, advice: readonly string[] = []): Promise<void> {
    if (text === this.#lastLine) return;
    this.#lastLine = text;
    await this.#output.write([text, ...advice].map((one) => `${printable(one)}\n`).join(''));
  }

  async printLines(texts: readonly string[]): Promise<void> {
    for (const text of texts) await this.printLine(text);
  }

  async show(rollout: Rollout, skipsBake = false): Promise<void> {
    const { state, status, plan, publishedVersion, metricWarning } = rollout;
    const published = `published, version ${publishedVersion}${metricWarning === undefined ? '' : `; ${metricWarning}`}`;
    await this.printLines([
      ...this.#takeUnprinted(isActive(state) && !skipsBake ? windowLines(plan) : []),
      ...this.#stageLines(rollout),
      ...this.#takeUnprinted([...(isActive(state) ? [...shareLines(rollout), ...sourceLines(rollout)] : []), ...eventLines(rollout)]),
      ...this.#metricLines(rollout),
    ]);
    if (state !== 'running') await this.printLine(state === 'published' ? published : status, resumeLines(rollout));
    else if (this.#output.isTerminal) await this.#output.showStatus(liveLine(rollout));
    else if (plan.bake === 'manual' && !skipsBake) await this.printLine(status);
  }

  /** Forgets what was printed about a rollout, before the next one of the same request. */
  startOver(): void {
    for (const printed of [this.#printedLines, this.#reachByStage, this.#verdictByMetric]) printed.clear();
  }

  async clear(): Promise<void> {
    await this.#output.showStatus('');
  }

  /** A stage is named once. Its further batches, such as the canaries that follow the first one of a shared value, continue that line. */
  #stageLines(rollout: Rollout): readonly string[] {
    return stagesOf(rollout).flatMap(({ stage, name, reach }, at, all) => {
      const before = this.#reachByStage.get(stage);
      this.#reachByStage.set(stage, reach);
      if (before === undefined) return `${name}: ${reach}`;
      return before === reach || at < all.length - 1 ? [] : `  now ${reach}`;
    });
  }

  /** A metric is printed when its verdict changes, and with its first value of each stage. */
  #metricLines({ stage, metrics = [] }: Rollout): readonly string[] {
    return metrics.flatMap(({ name, min, max, status, warning, values }) => {
      const last = values.at(-1);
      if (last === undefined || this.#takeUnprinted([`${name} ${last.time}`]).length === 0) return [];
      const verdict = `${stage} ${warning} ${last.value === null ? status : isFailing({ min, max }, last.value)}`;
      const isNew = this.#verdictByMetric.get(name) !== verdict;
      this.#verdictByMetric.set(name, verdict);
      return isNew ? `  ${status}` : [];
    });
  }

  #takeUnprinted(texts: readonly string[]): readonly string[] {
    const newLines = texts.filter((text) => !this.#printedLines.has(text));
    for (const text of newLines) this.#printedLines.add(text);
    return newLines;
  }
}
