import { isConfmanError } from '../../../../lib/client/errors.ts';
import { type ComparedSide, type ComparedEntry, compareEntries } from '../../../../lib/changes/compare.ts';
import { resolvedEntries } from '../../../../lib/changes/resolved-entries.ts';
import { readVerdicts, withVerdicts } from '../../../../lib/changes/verdicts.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { readLayers, resolvedEntry } from '../../inherited.ts';
import { maskedHints } from '../../../../lib/values/masked-hints.ts';
import { hazardsOf } from '../../plan/hazards.ts';
import { type PlanStops, agree, readStops, rollsOut, skippedError, stopNotes } from '../../plan/stops.ts';
import { readPreview } from '../../plan/preview.ts';
import { previewText } from '../../plan/show-preview.ts';
import { type PolicyOf, policyInForce } from '../../../../lib/contract/policy.ts';
import { requireOneBatch } from '../../plan/batches.ts';
import { ChangeExecutor } from '../../../../lib/changes/executor.ts';
import { operationOf } from '../../../../lib/changes/operation.ts';
import {
  type ComparedRow,
  comparedRows,
  isDifference,
  isPromotable,
  promotionEdits,
  skipReason,
} from '../../../../lib/changes/promotion.ts';
import { confirmOption, flagOption, keyArgument, namespaceArgument, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, EXIT, UsageError, withHint } from '../../exit.ts';
import { confirm } from '../../confirm.ts';
import type { Run } from '../../declaration.ts';
import { awaitDryRun, propose } from '../change-requests/propose.ts';
import { isProposing } from '../change-requests/proposing.ts';
import { readPolicies } from '../../read-policies.ts';
import { givenOptions, hint, keyedWords } from '../../hints.ts';
import { isAttended } from '../../likely-mistake.ts';
import { checkNewNamespaces, reportCreated } from '../../new-namespace.ts';
import { failWithNamespace } from '../../resolve-namespace.ts';
import { connectToSupported } from '../../supported-cluster.ts';
import { tableOf, tableText } from './compared-table.ts';
import { divergedError, hasDiverged, promoteHint, settleDiverged } from './diverged.ts';

const READS_AT_ONCE = 16;
const NAMED_ONLY = { secret: 'secrets are', inherited: 'keys that either side inherits are' };

interface Comparison {
  readonly connection: Connection;
  readonly from: string;
  readonly to: string;
  readonly rows: readonly ComparedRow[];
  /** Whether `to` does not exist. */
  readonly isNew: boolean;
  readonly policyOf: PolicyOf;
}

/** Compares two namespaces. Environment-specific values are no drift. */
export async function diffEnv(run: Run, args: readonly string[]): Promise<number | undefined> {
  const { connection, from, to, rows } = await readComparison(run, args, 'compare');
  const shown = flagOption(run, 'all') ? rows : rows.filter(({ state }) => state !== 'same');
  await connection.print(shown.map(rowJson), () => (shown.length === 0 ? `${from} and ${to} are the same\n` : tableOf(from, to, shown)));
  return flagOption(run, 'exitCode') && rows.some(isDifference) ? EXIT.drift : EXIT.ok;
}

/** Copies differences to the second namespace: those of the named keys, or those that `skipReason` allows. */
export async function promote(run: Run, args: readonly string[]): Promise<void> {
  const hasKeys = args.length > 2;
  // A pipeline with a mistyped target has to fail, or it would report a release that has reached nobody.
  const comparison = await readComparison(run, args, flagOption(run, 'create') || isAttended(run) ? 'create' : 'promote');
  const { connection, to, rows, isNew } = comparison;
  if (isNew) await checkNewNamespaces(run, connection, [to], false);
  for (const [reason, what] of hasKeys ? [] : Object.entries(NAMED_ONLY)) {
    const skipped = rows.filter((row) => skipReason(row) === reason).map(({ key }) => key);
    if (skipped.length > 0) await run.io.stderr.write(`confman: ${what} promoted only when named; skipped: ${skipped.join(', ')}\n`);
  }
  const unpromotable = hasKeys ? rows.find((row) => row.state !== 'same' && !isPromotable(row)) : undefined;
  if (unpromotable !== undefined)
    throw new CommandError(
      `${to} inherits ${unpromotable.key} from ${unpromotable.right?.origin}, so it can be deleted only there; nothing was changed`,
    );
  if (hasKeys) return promoteRows(run, { ...comparison, rows: rows.filter(({ state }) => state !== 'same') }, null);
  const wanted = { ...comparison, rows: rows.filter((row) => skipReason(row) === null || hasDiverged(row)) };
  const stops = await stopsOfPromotion(run, comparison, wanted.rows);
  // A stop is reported first, because the commands that replace a diverged key would overrule it.
  if (stops.skipped.stops.length > 0) return promoteRows(run, wanted, stops);
  if (flagOption(run, 'dryRun') && wanted.rows.some(hasDiverged)) {
    await connection.print(wanted.rows.map(rowJson), () => '');
    throw divergedError(wanted);
  }
  await promoteRows(run, { ...comparison, rows: await settleDiverged(run, wanted) }, stops);
}

/** Without named keys, a promotion covers the own entries that it would copy if they differed. */
async function stopsOfPromotion(
  run: Run,
  { connection, to, rows, policyOf }: Comparison,
  chosen: readonly ComparedRow[],
): Promise<PlanStops> {
  const changed = new Set(chosen.map(({ key }) => key));
  const equal = new Map(rows.filter(({ state }) => state === 'same').map((row) => [row.key, row]));
  const outcomeOf = (_: string, key: string): number | 'changed' | undefined => {
    if (changed.has(key)) return 'changed';
    const row = equal.get(key);
    return row !== undefined && skipReason({ ...row, state: 'value' }) === null ? row.right?.revision : undefined;
  };
  const hasRollout = rollsOut(run, policyOf, to, [...changed]);
  return readStops(connection, [to], { outcomeOf, hasRollout: () => hasRollout });
}

/** @param purpose only with `create` may the second namespace be absent */
async function readComparison(
  run: Run,
  [fromText, toText, ...keyTexts]: readonly string[],
  purpose: 'compare' | 'promote' | 'create',
): Promise<Comparison> {
  const [from, to] = [namespaceArgument(fromText), namespaceArgument(toText)];
  const keys = keyTexts.map(keyArgument);
  if (from === to) throw new UsageError('name two different namespaces');
  const connection = await (purpose === 'compare' ? run.connect() : connectToSupported(run));
  const options = { inherited: !flagOption(run, 'own'), history: purpose !== 'compare' && keys.length === 0 };
  const { rows, absence, policyOf } = await compare(connection, from, to, options);
  if (absence !== null && purpose !== 'create')
    await failWithNamespace(connection, to, absence).catch((error: unknown) => {
      if (purpose === 'compare' || connection.output === 'json') throw error;
      throw withHint(
        error,
        `to create ${to}, add --create, as in: ${hint('promote --create', from, to, ...keyedWords(keys, givenOptions('promote')))}`,
      );
    });
  const unknown = keys.find((key) => !rows.some((row) => row.key === key));
  if (unknown !== undefined) throw new CommandError(`neither ${from} nor ${to} has the key ${unknown}`, EXIT.notFound);
  const named = new Set(keys);
  return { connection, from, to, policyOf, isNew: absence !== null, rows: rows.filter(({ key }) => named.size === 0 || named.has(key)) };
}

/** If `to` does not exist, it counts as empty, and `absence` is the node's error. */
async function compare(
  connection: Connection,
  from: string,
  to: string,
  options: { readonly inherited: boolean; readonly history: boolean },
): Promise<Pick<Comparison, 'rows' | 'policyOf'> & { readonly absence: unknown }> {
  const { client, read } = connection;
  const listOptions = { ...read, values: true, limit: 1000, restricted: 'omit' } as const;
  const policyOf = await readPolicies(client, read);
  const entriesOf = async (namespace: string): Promise<readonly ComparedEntry[]> =>
    !options.inherited || policyOf(namespace)?.inherits === undefined
      ? client.config.list(namespace, listOptions).all()
      : resolvedEntries(namespace, await readLayers(client, namespace, listOptions));
  let absence: unknown = null;
  const [left, right] = await Promise.all([
    entriesOf(from).catch(async (error: unknown) => failWithNamespace(connection, from, error)),
    entriesOf(to).catch((error: unknown) => {
      if (!isConfmanError(error, 'namespace-not-found')) throw error;
      absence = error;
      return [];
    }),
  ]);
  const keys = compareEntries(left, right);
  const verdicts = absence === null ? await readVerdicts(client, [from, to], keys, { ...read, ...options }) : null;
  return {
    rows: comparedRows(withVerdicts(keys, verdicts), policyInForce(from, policyOf), policyInForce(to, policyOf)),
    absence,
    policyOf,
  };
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

/** @param stops null if the user has named the keys, which no stop binds */
async function promoteRows(run: Run, { connection, from, to, rows, isNew }: Comparison, stops: PlanStops | null): Promise<void> {
  const { client, read, write, output, print } = connection;
  const revealed = await mapConcurrently(rows, READS_AT_ONCE, async (row) => revealRow(connection, from, row));
  const edits = promotionEdits(to, revealed);
  const operations = edits.map(operationOf);
  if (operations.length === 0) {
    await run.io.stderr.write(`confman: nothing to promote from ${from} to ${to}\n`);
    if (flagOption(run, 'dryRun')) return;
    if (stops !== null) await agree(run, connection, stops);
    return print({ change: null }, () => '');
  }
  await requireOneBatch(connection, to, operations);
  const body = { operations, message: textOption(run, 'message') ?? `From ${from}` };
  const options = { ...write, confirm: confirmOption(run, to) };
  // A secret of the other environment stays masked here.
  const secrets = new Set(rows.flatMap(({ key, secret }) => (secret ? key : [])));
  const written = operations.map((one) => ({ ...one, secret: secrets.has(one.key) || undefined }));
  const resolved = await readPreview(client, read, await readPolicies(client, read), { namespace: to, operations: written });
  const refusals = (await hazardsOf(run, resolved.linked, edits)).flatMap(({ isAllowed, reason }) => (isAllowed ? [] : reason));
  if (refusals.length > 0) throw new CommandError(['nothing was changed', ...refusals].join('\n'));
  const text = revealed.map(hintLine).join('') + previewText(resolved);
  if (flagOption(run, 'dryRun')) {
    for (const note of stops === null ? [] : stopNotes(stops.skipped)) await run.io.stderr.write(`confman: ${note.text}\n`);
    await print(rows.map(rowJson), () => tableOf(from, to, rows));
    await ((output ?? 'table') === 'table' ? run.io.stdout : run.io.stderr).write(text);
    await awaitDryRun(run, client.config.dryRunBatch(to, body, options));
    return;
  }
  const list =
    rows
      .map(({ key, left, right }) => `  ${left === null ? '-' : right === null ? '+' : '~'} ${key}${left === null ? ' (deleted)' : ''}\n`)
      .join('') + text;
  const question = isNew ? `Create the namespace ${to} with these keys?` : `Change these keys of ${to}?`;
  const stopped = stops && skippedError(stops.skipped);
  const refused = `it would change:\n${tableText(from, to, rows)}`;
  if (stops !== null && stopped !== null) {
    if (flagOption(run, 'yes')) await agree(run, connection, stops);
    throw new CommandError(`${stopped.message}\n${refused}`, stopped.exitCode);
  }
  if (!flagOption(run, 'yes') && !(await confirm(run, `${question}\n${list}`))) {
    const command = promoteHint(from, to, stops === null ? rows.map(({ key }) => key) : []);
    throw new CommandError(
      run.io.stdin.isTerminal
        ? 'nothing was changed'
        : `without a terminal, promoting needs --yes; ${refused}\nto promote that: ${command}`,
    );
  }
  if (stops !== null) await agree(run, connection, stops);
  if (isProposing(run)) return propose(run, connection, to, operations, { title: body.message, skipped: stops?.skipped });
  const summary = `${to}: ${countOf(operations.length, 'key')} promoted from ${from}`;
  await new ChangeExecutor(client, 'cli', connection.capabilities).run(
    { namespaces: [{ namespace: to, operations, confirm: options.confirm }], message: body.message },
    {
      write,
      unlessStopped: stops === null ? undefined : true,
      afterStep: async ({ response }) => {
        if (response?.data.namespaceCreated === true) await reportCreated(run, [to]);
        await print(
          { ...response?.data, change: response?.meta.change ?? null },
          () => `${summary}, version ${response?.data.version}\n${list}`,
        );
      },
    },
  );
}

function hintLine({ key, secret, left, right }: ComparedRow): string {
  if (!secret || left === null) return '';
  const hints = [...(right === null || right.type === left.type ? [] : [`${right.type} -> ${left.type}`]), ...maskedHints(left)];
  return hints.length === 0 ? '' : `${key}: ${hints.join(', ')}\n`;
}

function rowJson({ key, state, own, diverged, left, right, renamed }: ComparedRow): unknown {
  const sideJson = (side: ComparedSide | null): unknown =>
    side === null
      ? null
      : {
          type: side.type,
          revision: side.revision,
          version: side.version,
          updatedAt: side.updatedAt,
          updatedBy: side.updatedBy,
          origin: side.origin,
        };
  return { key, state, own, diverged, renamed, from: sideJson(left), to: sideJson(right) };
}
