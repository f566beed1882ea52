/** Shows the progress of a rollout: lines for stages, failing checks and departures and, on a terminal, a status line. */
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { failureText, unavailableLimit } from '../../../../lib/contract/instances.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { Rollout } from '../../../../lib/contract/schemas/rollouts.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Output } from '../../io.ts';
import { printable } from '../../text-table.ts';

const BAR_CHARS = 20;
const SERVICES_SHOWN_MAX = 10;
const ERASE_LINE = '\r\u001B[K';

/** One line for each stage that has begun or was skipped. */
export function stageLines({ stages, total, state }: Rollout): readonly string[] {
  const last = state === 'published' ? stages.length : stages.findLastIndex(({ selected }) => selected > 0);
  let reached = 0;
  return stages.flatMap(({ selected }, at) => {
    reached += selected;
    if (selected === 0) return at < last ? `stage ${at + 1} of ${stages.length}: skipped, because it adds no instance` : [];
    return `stage ${at + 1} of ${stages.length}: ${reached} of ${total} ${total === 1 ? 'instance' : 'instances'}`;
  });
}

/** With several services, how many instances of each have the candidate. */
function shareLines({ services = [] }: Rollout): readonly string[] {
  const shares = services.map(({ name, selected, waiting }) => `${name} ${selected} of ${selected + waiting}`).toSorted();
  return services.length < 2 || services.every(({ selected }) => selected === 0) ? [] : [`  ${joinTruncated(shares, SERVICES_SHOWN_MAX)}`];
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
  return `confman rollout rollback ${namespace} ${number} --immediate`;
}

/** For a rollback that has just begun, how its instances return, unless they all fit into one batch. */
export function returnLines(rollout: Rollout): readonly string[] {
  const { state, immediate, plan, services = [] } = rollout;
  const { maxUnavailable } = plan;
  if (state !== 'rolled-back' || maxUnavailable === undefined) return [];
  if (immediate === true) return ['all instances return at once'];
  // The size of a service is not known after the end, but it is at least the number of its selected instances.
  if (services.every(({ selected }) => selected <= unavailableLimit(maxUnavailable, selected))) return [];
  return [
    `healthy instances return in batches of at most ${maxUnavailable} per service. To return all at once: ${immediateCommand(rollout)}`,
  ];
}

function liveLine({ counts, total, status, bakeRemainingMs }: Rollout): string {
  const bar = '#'.repeat(Math.min(BAR_CHARS, Math.ceil((BAR_CHARS * counts.accepted) / Math.max(1, total)))).padEnd(BAR_CHARS, '-');
  const seconds = Math.ceil((bakeRemainingMs ?? 0) / 1000);
  return `[${bar}] ${counts.accepted}/${total} ${status}${seconds > 0 ? `, ${seconds}s left` : ''}`;
}

export class Progress {
  readonly #output: Output;
  /** Lines that are printed only once, however often the rollout is read. */
  readonly #printed = new Set<string>();
  #stages = 0;
  #last = '';

  constructor(output: Output) {
    this.#output = output;
  }

  /** Prints a line, unless it is the same as the one before. */
  async line(text: string): Promise<void> {
    if (text === this.#last) return;
    this.#last = text;
    await this.clear();
    await this.#output.write(`${printable(text)}\n`);
  }

  async lines(texts: readonly string[]): Promise<void> {
    for (const text of texts) await this.line(text);
  }

  async show(rollout: Rollout): Promise<void> {
    const { state, status, plan, publishedVersion } = rollout;
    const { isTerminal, columns } = this.#output;
    const lines = stageLines(rollout);
    // The line of the current stage changes with each batch that it selects.
    const stages = this.#unprinted(lines.slice(Math.max(0, this.#stages - 1)));
    this.#stages = lines.length;
    await this.lines([...stages, ...this.#unprinted([...(isActive(state) ? shareLines(rollout) : []), ...eventLines(rollout)])]);
    if (state !== 'running') await this.line(state === 'published' ? `published, version ${publishedVersion}` : status);
    else if (isTerminal) await this.#output.write(ERASE_LINE + printable(liveLine(rollout)).slice(0, Math.max(BAR_CHARS, columns - 1)));
    else if (plan.bake === 'manual') await this.line(status);
  }

  async clear(): Promise<void> {
    if (this.#output.isTerminal) await this.#output.write(ERASE_LINE);
  }

  #unprinted(texts: readonly string[]): readonly string[] {
    const fresh = texts.filter((text) => !this.#printed.has(text));
    for (const text of fresh) this.#printed.add(text);
    return fresh;
  }
}
