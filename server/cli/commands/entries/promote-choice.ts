/** Gets the user's choice of the keys that `promote` copies, and the consent to it. */
import { changesSecrets } from '../../../../lib/changes/promoted-secrets.ts';
import { type ComparedRow, isPromotable, secrecyOfRow, skipReason, skippedKeys } from '../../../../lib/changes/promotion.ts';
import { flagOption, listOption } from '../../arguments.ts';
import { askToInclude, confirm } from '../../confirm.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, ConsentError, EXIT } from '../../exit.ts';
import { givenOptions, hint } from '../../hints.ts';
import { printable } from '../../text-table.ts';
import type { Comparison } from './read-comparison.ts';
import { SIGNS, comparisonText, headingText, rowsText } from './show-comparison.ts';

const UNCHANGED = 'nothing was changed';
const WITH_SECRETS = 'add --with-secrets KEY for each one';

const keysText = (keys: readonly string[]): string => printable(keys.join(', '));

function mayAsk(run: Run): boolean {
  return run.io.stdin.isTerminal && run.io.stderr.isTerminal && !flagOption(run, 'yes');
}

async function includes(run: Run, question: string): Promise<boolean> {
  const answer = await askToInclude(run, question);
  if (answer === null) throw new CommandError(UNCHANGED);
  return answer;
}

/** An override of an inherited document stores all its secrets anew. */
function needsSecretConsent(row: ComparedRow): boolean {
  return changesSecrets({ before: row.right?.origin === undefined ? row.right : null, after: row.left }, secrecyOfRow(row));
}

function secretQuestion({ from, to }: Comparison, { key }: ComparedRow): string {
  return `This also gives ${to} the secret fields that ${printable(key)} has in ${from}. Copy them?`;
}

/** Whether `--create` may choose the keys, because the target has no value that it could replace. */
export function fillsEmptyTarget(run: Run, { to, rows, policyOf }: Comparison): boolean {
  return flagOption(run, 'create') && rows.every(({ right }) => right === null) && (policyOf(to)?.inherits ?? []).length === 0;
}

/** Selects what "Select all" does in the console, and lists the rest. */
export async function selectAll({ io }: Run, { rows }: Comparison): Promise<readonly ComparedRow[]> {
  for (const { label, keys } of skippedKeys(rows))
    await io.stderr.write(`confman: ${label} are promoted only when named; skipped: ${keysText(keys)}\n`);
  return rows.filter((row) => skipReason(row) === null);
}

/** @throws CommandError unless a user can be asked for the keys. It does so without differences too, so that a script fails at once */
export function requireTerminal(run: Run, comparison: Comparison, differences: readonly ComparedRow[]): void {
  if (mayAsk(run)) return;
  const { from, to } = comparison;
  const reason = flagOption(run, 'create') ? `${to} has entries or sources, so --create needs keys` : 'no keys were named';
  const form = hint('promote', from, to, 'KEY...', ...givenOptions('promote', 'yes'), '--yes');
  throw new CommandError(
    `${UNCHANGED}: ${reason}\n${comparisonText(comparison, differences)}name the keys to promote: ${form}`,
    EXIT.usage,
  );
}

/** Shows each difference, and asks whether to promote it. */
export async function askForKeys(run: Run, comparison: Comparison, differences: readonly ComparedRow[]): Promise<readonly ComparedRow[]> {
  const chosen: ComparedRow[] = [];
  if (differences.length > 0) await run.io.stderr.write(headingText(comparison));
  for (const row of differences) {
    await run.io.stderr.write(rowsText(comparison, [row]));
    const key = printable(row.key);
    if (!isPromotable(row) || !(await includes(run, row.left === null ? `Delete ${key} in ${comparison.to}?` : `Promote ${key}?`)))
      continue;
    if (!needsSecretConsent(row) || (await includes(run, secretQuestion(comparison, row)))) chosen.push(row);
  }
  return chosen;
}

/** Requires `--with-secrets`, or a yes on the terminal, for each named document whose secret fields would change. A dry run only says so. */
export async function requireSecretConsent(run: Run, comparison: Comparison, rows: readonly ComparedRow[]): Promise<void> {
  const confirmed = new Set(listOption(run, 'withSecrets'));
  const open = rows.filter((row) => !confirmed.has(row.key) && needsSecretConsent(row));
  if (open.length === 0) return;
  const { from, to } = comparison;
  const problem = `these documents would give ${to} the secret fields of ${from}: ${keysText(open.map(({ key }) => key))}`;
  if (flagOption(run, 'dryRun')) return run.io.stderr.write(`confman: ${problem}; to promote them from a script, ${WITH_SECRETS}\n`);
  if (!mayAsk(run)) {
    const advice = `to copy the secrets too, ${WITH_SECRETS}; to keep them, edit the document in ${to} instead`;
    throw new CommandError(`${UNCHANGED}: ${problem}\n${rowsText(comparison, open)}${advice}`);
  }
  for (const row of open)
    if (!(await includes(run, rowsText(comparison, [row]) + secretQuestion(comparison, row)))) throw new CommandError(UNCHANGED);
}

/** Names the keys of rows whose values the user has already seen. */
export function keyLines(rows: readonly ComparedRow[]): string {
  return rows.map(({ key, state }) => `  ${SIGNS[state]} ${printable(key)}\n`).join('');
}

/** Requires `--yes`, or a yes on the terminal, for the whole promotion. */
export async function requirePromotionConsent(run: Run, { to, isNew }: Comparison, changes: string): Promise<void> {
  if (flagOption(run, 'yes')) return;
  if (!mayAsk(run)) throw new ConsentError(`without a terminal, promoting needs --yes; it would change in ${to}:\n${changes.trimEnd()}`);
  const question = isNew ? `Create the namespace ${to} with these keys?` : `Change these keys of ${to}?`;
  if (!(await confirm(run, `${question}\n${changes}`))) throw new CommandError(UNCHANGED);
}
