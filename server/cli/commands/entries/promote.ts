import { ChangeExecutor } from '../../../../lib/changes/executor.ts';
import { operationOf } from '../../../../lib/changes/operation.ts';
import { type ComparedRow, isPromotable, promotionEdits, secrecyOfRow } from '../../../../lib/changes/promotion.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { maskedHints } from '../../../../lib/values/masked-hints.ts';
import { confirmOption, flagOption, listOption, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT, UsageError } from '../../exit.ts';
import { resolvedEntry } from '../../inherited.ts';
import { isAttended } from '../../likely-mistake.ts';
import { checkNewNamespaces, reportCreated } from '../../new-namespace.ts';
import { requireOneBatch } from '../../plan/batches.ts';
import { hazardsOf } from '../../plan/hazards.ts';
import { readPreview } from '../../plan/preview.ts';
import { previewText } from '../../plan/show-preview.ts';
import { readPolicies } from '../../read-policies.ts';
import { printable } from '../../text-table.ts';
import { awaitDryRun, propose } from '../change-requests/propose.ts';
import { isProposing } from '../change-requests/proposing.ts';
import {
  askForKeys,
  fillsEmptyTarget,
  keyLines,
  requirePromotionConsent,
  requireSecretConsent,
  requireTerminal,
  selectAll,
} from './promote-choice.ts';
import { type Comparison, readComparison } from './read-comparison.ts';
import { printComparison, rowsText } from './show-comparison.ts';
import { allowedHazards } from '../../plan-options.ts';

const READS_AT_ONCE = 16;

/** The differences to promote. */
interface Choice {
  readonly rows: readonly ComparedRow[];
  /** Whether the user has chosen each row on the terminal, and so has seen its values. */
  readonly wasAsked: boolean;
}

/** Copies the keys that the user names or selects to the second namespace. */
export async function promote(run: Run, args: readonly string[]): Promise<void> {
  const named = new Set(args.slice(2));
  const stray = listOption(run, 'withSecrets').find((key) => !named.has(key));
  if (stray !== undefined) throw new UsageError(`--with-secrets ${stray} confirms a key that is not named: add it to the keys to promote`);
  // A pipeline with a mistyped target has to fail, or it would report a release that has reached nobody.
  const comparison = await readComparison(run, args, flagOption(run, 'create') || isAttended(run) ? 'create' : 'promote');
  const { connection, to, isNew } = comparison;
  if (isNew) await checkNewNamespaces(run, connection, [to], false);
  const differences = comparison.rows.filter(({ state }) => state !== 'same');
  if (named.size > 0) {
    const inherited = differences.find((row) => !isPromotable(row));
    if (inherited !== undefined)
      throw new CommandError(
        `${to} inherits ${inherited.key} from ${inherited.right?.origin}, so it can be deleted only there; nothing was changed`,
      );
    return promoteRows(run, comparison, { rows: differences, wasAsked: false });
  }
  const wasAsked = !fillsEmptyTarget(run, comparison);
  if (wasAsked) {
    if (!flagOption(run, 'dryRun')) requireTerminal(run, comparison, differences);
    if (flagOption(run, 'dryRun')) return printComparison(comparison, differences);
  }
  const rows = await (wasAsked ? askForKeys(run, comparison, differences) : selectAll(run, comparison));
  await promoteRows(run, comparison, { rows, wasAsked });
}

/** Reads the value that a row promotes, if it is restricted. A link grants no history, so an inherited one has to be unchanged. */
async function revealRow({ client, read }: Connection, from: string, row: ComparedRow): Promise<ComparedRow> {
  const { key, left } = row;
  if (left?.restricted !== true) return row;
  const entry =
    left.origin === undefined
      ? (await client.config.getRevision(from, key, left.revision)).data
      : await resolvedEntry(client, from, key, read);
  if (entry?.version !== left.version && left.origin !== undefined)
    throw new CommandError(`${key} has changed since the comparison: run the command again`, EXIT.conflict);
  return typeof entry?.value === 'string' ? { ...row, left: { ...left, value: entry.value, restricted: false } } : row;
}

/** Reads the restricted values, and checks the size and the hazards of the batch. `preview` says what inherited values it changes. */
async function prepareBatch(run: Run, { connection, from, to }: Comparison, rows: readonly ComparedRow[]) {
  const { client, read } = connection;
  const edits = promotionEdits(to, await mapConcurrently(rows, READS_AT_ONCE, async (row) => revealRow(connection, from, row)));
  const operations = edits.map(operationOf);
  await requireOneBatch(connection, to, operations);
  // A secret of the other environment stays masked here.
  const secrets = new Set(rows.flatMap((row) => (secrecyOfRow(row) === 'none' ? [] : row.key)));
  const written = operations.map((one) => ({ ...one, secret: secrets.has(one.key) || undefined }));
  const resolved = await readPreview(client, read, await readPolicies(client, read), { namespace: to, operations: written });
  const refusals = (await hazardsOf(allowedHazards(run), resolved.linked, edits)).flatMap(({ isAllowed, reason }) =>
    isAllowed ? [] : reason,
  );
  if (refusals.length > 0) throw new CommandError(['nothing was changed', ...refusals].join('\n'));
  const hints = edits.flatMap(({ key, after }, at) => {
    const found = after === null || rows[at]?.left?.restricted !== true ? [] : maskedHints(after);
    return found.length === 0 ? [] : `${printable(key)}: ${found.join(', ')}\n`;
  });
  return { operations, preview: hints.join('') + previewText(resolved) };
}

async function promoteRows(run: Run, comparison: Comparison, { rows, wasAsked }: Choice): Promise<void> {
  const { connection, from, to } = comparison;
  const { client, write, output, print } = connection;
  const isDryRun = flagOption(run, 'dryRun');
  if (rows.length === 0) {
    await run.io.stderr.write(`confman: nothing to promote from ${from} to ${to}\n`);
    return isDryRun ? undefined : print({ change: null }, () => '');
  }
  const { operations, preview } = await prepareBatch(run, comparison, rows);
  const message = textOption(run, 'message') ?? `From ${from}`;
  const confirm = confirmOption(run, to);
  if (!wasAsked) await requireSecretConsent(run, comparison, rows);
  if (isDryRun) {
    await printComparison(comparison, rows);
    await ((output ?? 'table') === 'table' ? run.io.stdout : run.io.stderr).write(preview);
    return awaitDryRun(run, client.config.dryRunBatch(to, { operations, message }, { ...write, confirm }));
  }
  const changes = (wasAsked ? keyLines(rows) : rowsText(comparison, rows)) + preview;
  await requirePromotionConsent(run, comparison, changes);
  if (isProposing(run)) return propose(run, connection, to, operations, { title: message });
  const summary = `${to}: ${countOf(operations.length, 'key')} promoted from ${from}`;
  await new ChangeExecutor(client, 'cli', connection.capabilities).run(
    { namespaces: [{ namespace: to, operations, confirm }], message },
    {
      write,
      afterStep: async ({ response }) => {
        if (response?.data.namespaceCreated === true) await reportCreated(run, [to]);
        await print(
          { ...response?.data, change: response?.meta.change ?? null },
          () => `${summary}, version ${response?.data.version}\n${flagOption(run, 'yes') ? changes : ''}`,
        );
      },
    },
  );
}
