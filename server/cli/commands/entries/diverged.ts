/** What `promote` does with the keys that the target has set or deleted for itself. */
import { type ComparedRow, skipReason } from '../../../../lib/changes/promotion.ts';
import type { PolicyOf } from '../../../../lib/contract/policy.ts';
import { PATTERNS_MAX } from '../../../../lib/contract/schemas/policies.ts';
import { shellWord } from '../../../../lib/kernel/shell-word.ts';
import { flagOption } from '../../arguments.ts';
import { confirm } from '../../confirm.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { givenOptions, hint, keyedWords } from '../../hints.ts';
import { listAssignment } from '../../list-assignment.ts';
import { tableText } from './compared-table.ts';

interface Promotion {
  readonly from: string;
  readonly to: string;
  /** What it would change. */
  readonly rows: readonly ComparedRow[];
  readonly policyOf: PolicyOf;
}

export const hasDiverged = (row: ComparedRow): boolean => skipReason(row) === 'diverged';

function divergedText({ from, to, rows }: Promotion): string {
  const table = tableText(from, to, rows.filter(hasDiverged));
  return `${to} has set or deleted these keys, and history does not show that ${from} did so first:\n${table}`;
}

/** The running command, confirmed. Without keys it names none. */
export function promoteHint(from: string, to: string, keys: readonly string[]): string {
  return hint('promote', from, to, ...keyedWords(keys, [...givenOptions('promote', 'yes'), '--yes']));
}

/** `own=` replaces a policy's list, so the command repeats the existing patterns. No pattern may begin with "!". */
function ownLines({ to, rows, policyOf }: Promotion): readonly string[] {
  const patterns = [...(policyOf(to)?.own ?? []), ...rows.filter(hasDiverged).map(({ key }) => key.replace(/^!/, '*!'))];
  if (patterns.length > PATTERNS_MAX) return [];
  const assignment = listAssignment('own', patterns);
  return [`to keep them in every promotion, as an administrator: ${hint(`policy set ${to} ${shellWord(assignment)}`)}`];
}

export function divergedError(promotion: Promotion): CommandError {
  const { from, to, rows } = promotion;
  const others = rows.filter((row) => !hasDiverged(row));
  const command = (some: readonly ComparedRow[]): string =>
    promoteHint(
      from,
      to,
      some.map(({ key }) => key),
    );
  const lines = [
    `nothing was changed: ${divergedText(promotion)}`,
    ...(others.length === 0
      ? []
      : ['it would also change:', tableText(from, to, others), `to keep them, and promote the rest: ${command(others)}`]),
    ...ownLines(promotion),
    `to replace them: ${command(rows)}`,
  ];
  return new CommandError(lines.join('\n'), EXIT.conflict);
}

/** Returns the rows to promote. @throws CommandError if some have diverged, and nobody can be asked */
export async function settleDiverged(run: Run, promotion: Promotion): Promise<readonly ComparedRow[]> {
  const { rows } = promotion;
  if (!rows.some(hasDiverged)) return rows;
  if (!run.io.stdin.isTerminal || !run.io.stderr.isTerminal || flagOption(run, 'yes')) throw divergedError(promotion);
  const replaces = await confirm(run, `${divergedText(promotion)}\nReplace them? If not, they stay as they are.`);
  return replaces ? rows : rows.filter((row) => !hasDiverged(row));
}
