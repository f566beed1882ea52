/** Shows the progress of a rollout: a line per stage and, on a terminal, a status line that is updated in place. */
import type { Rollout } from '../../../../lib/contract/schemas/rollouts.ts';
import type { Output } from '../../io.ts';
import { printable } from '../../text-table.ts';

const BAR_CHARS = 20;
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

function liveLine({ counts, total, status, bakeRemainingMs }: Rollout): string {
  const bar = '#'.repeat(Math.min(BAR_CHARS, Math.ceil((BAR_CHARS * counts.accepted) / Math.max(1, total)))).padEnd(BAR_CHARS, '-');
  const seconds = Math.ceil((bakeRemainingMs ?? 0) / 1000);
  return `[${bar}] ${counts.accepted}/${total} ${status}${seconds > 0 ? `, ${seconds}s left` : ''}`;
}

export class Progress {
  readonly #output: Output;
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

  async show(rollout: Rollout): Promise<void> {
    const { state, status, plan, publishedVersion } = rollout;
    const { isTerminal, columns } = this.#output;
    const lines = stageLines(rollout);
    for (const line of lines.slice(this.#stages)) await this.line(line);
    this.#stages = lines.length;
    if (state !== 'running') await this.line(state === 'published' ? `published, version ${publishedVersion}` : status);
    else if (isTerminal) await this.#output.write(ERASE_LINE + liveLine(rollout).slice(0, Math.max(BAR_CHARS, columns - 1)));
    else if (plan.bake === 'manual') await this.line(status);
  }

  async clear(): Promise<void> {
    if (this.#output.isTerminal) await this.#output.write(ERASE_LINE);
  }
}
