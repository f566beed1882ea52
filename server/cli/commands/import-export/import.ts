import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { append } from '../../../../lib/kernel/append.ts';
import { flagOption, refuseOptions, textOption } from '../../arguments.ts';
import { CommandError, ConsentError, EXIT } from '../../exit.ts';
import { confirm } from '../../confirm.ts';
import { printable } from '../../text-table.ts';
import { type AppliedPlan, applyPlan, operationsOf, warnOfNewNamespaces } from './apply-plan.ts';
import { checkPlan } from './check-plan.ts';
import { openSource } from './open-source.ts';
import { type Change, type Plan, actionOf, keepsValue, makePlan } from '../../plan/plan.ts';
import { countsOf, errorLines, failureCode, typeText } from '../../plan/show-plan.ts';
import { resolvedBlocks, resolvedData } from '../../plan/show-preview.ts';
import { hasSecrets } from '../../plan/secrets.ts';
import { warnOfSplits } from '../../plan/batches.ts';
import { valueOptions, warnOfPruneOptions } from '../../plan-options.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import type { Origin } from '../../plan/source.ts';
import { proposeAll } from '../change-requests/propose.ts';
import { isProposing } from '../change-requests/proposing.ts';
import { connectToSupported } from '../../supported-cluster.ts';

const LINES_MAX = 20;

/**
 * Imports a folder, a document or the export of another system. If anything is refused, a folder with a file per key is still stored as
 * far as possible; other sources only with `--skip-refused`, and none with `--prune`.
 */
export async function importPath(run: Run, [path = '']: readonly string[]): Promise<number> {
  const [dryRun, shouldDelete, from] = [flagOption(run, 'dryRun'), flagOption(run, 'prune'), textOption(run, 'from')];
  const isFolder = from === undefined && statSync(resolve(run.io.cwd, path), { throwIfNoEntry: false })?.isDirectory() === true;
  if (!dryRun) refuseOptions(run, ['exitCode'], 'works only with --dry-run');
  if (shouldDelete) refuseOptions(run, ['skipRefused'], 'cannot be combined with --prune');
  const allowsPartial = !shouldDelete && (flagOption(run, 'skipRefused') || (isFolder && !flagOption(run, 'documents')));
  const source = openSource(run, path);
  await warnOfPruneOptions(run);
  const connection = await connectToSupported(run);
  const draft = await makePlan(connection, source, {
    ...valueOptions(run),
    strict: false,
    isPreview: dryRun,
    deletes: shouldDelete ? 'namespaces' : 'none',
  });
  await warnOfNewNamespaces(run, connection, draft);
  if (dryRun && (await connection.client.signIn.whoAmI({ ...connection.read, session: false })).data.role === 'viewer') {
    draft.notes.push({ path, text: 'you may not write, so the changes were validated only against the policies' });
    return report(run, connection, await checkPlan(run, connection, draft, 'local'));
  }
  // A partial import without a preview meets the same refusals when it writes.
  const hasPreview = dryRun || (run.io.stdin.isTerminal && !flagOption(run, 'yes'));
  const plan = await checkPlan(
    run,
    connection,
    draft,
    isProposing(run) ? 'propose' : hasPreview || !allowsPartial || hasSecrets(draft) ? 'server' : 'none',
  );
  if (dryRun) return report(run, connection, plan);
  if (plan.refused.some(({ isHazard }) => !allowsPartial || isHazard === true)) throw refusalError(plan, shouldDelete);
  await warnOfSplits(run.io, connection, operationsOf(plan));
  await confirmImport(run, plan);
  if (isProposing(run)) {
    await proposeAll(run, connection, operationsOf(plan), { plan });
    if (plan.refused.length > 0)
      throw new CommandError(`${plan.refused.length} refused, and not proposed\n${truncateLines(errorLines(plan))}`);
    return EXIT.ok;
  }
  return report(run, connection, await applyPlan(run, connection, plan, { atomic: !allowsPartial, split: true }));
}

function refusalError(plan: Plan, shouldDelete: boolean): CommandError {
  const count = `${plan.refused.length} refused, so nothing was imported`;
  const lines = truncateLines(errorLines(plan));
  if (plan.refused.some(({ isHazard }) => isHazard === true)) return new CommandError(`${count}\n${lines}`);
  if (shouldDelete) return new CommandError(`${count}; --prune needs a source without errors\n${lines}`, failureCode(plan));
  return new CommandError(`${count}; --skip-refused imports the rest\n${lines}`);
}

function truncateLines(lines: readonly string[]): string {
  return [...lines.slice(0, LINES_MAX), ...(lines.length > LINES_MAX ? [`… and ${lines.length - LINES_MAX} more`] : [])].join('\n');
}

/** Asks for confirmation. Without a terminal and without --yes, an import may only add entries that replace no inherited value. */
async function confirmImport(run: Run, plan: Plan): Promise<void> {
  const overriding = new Set(
    plan.resolved?.flatMap(({ effect, key, after, namespaces }) =>
      effect === 'changed' ? (after?.namespace === namespaces[0] ? namespaces : [after?.namespace]).map((one) => `${one} ${key}`) : [],
    ),
  );
  const onlyAdds = (change: Change): boolean =>
    change.now === null
      ? !overriding.has(`${change.namespace} ${change.operation.key}`)
      : keepsValue(change) && change.now.description === undefined;
  const overwrites = plan.changes.filter((change) => !onlyAdds(change));
  const canPrompt = run.io.stdin.isTerminal && run.io.stderr.isTerminal;
  if (plan.changes.length === 0 || flagOption(run, 'yes') || (!canPrompt && overwrites.length === 0)) return;
  const lines = [...overwrites, ...plan.changes.filter(onlyAdds)].map(changeLine);
  const resolved = resolvedBlocks(plan.resolved ?? [])
    .flat()
    .map(printable);
  await run.io.stderr.write(
    `${[lines, resolved]
      .filter(({ length }) => length > 0)
      .map(truncateLines)
      .join('\n')}\n${countsText(plan)}${plan.refused.length === 0 ? '' : `, ${plan.refused.length} refused`}\n`,
  );
  if (!canPrompt)
    throw new ConsentError(
      `${overwrites.length} existing entries would change, and without a terminal this needs --yes; nothing was imported`,
      EXIT.usage,
    );
  if (!(await confirm(run, 'Store this?'))) throw new CommandError('nothing was imported');
}

function changeLine(change: Change): string {
  const { namespace, operation } = change;
  return `${actionOf(change).padEnd(6)}  ${namespace}  ${operation.key}${operation.op === 'put' ? `  ${keepsValue(change) ? 'description' : typeText(change)}` : ''}`;
}

function countsText(plan: Plan): string {
  const { added, changed, deleted } = countsOf(plan.changes);
  return `${added} new, ${changed} changed, ${plan.equal} equal${deleted === 0 ? '' : `, ${deleted} deleted`}`;
}

async function report(run: Run, { client, print }: Connection, plan: Plan | AppliedPlan): Promise<number> {
  const dryRun = flagOption(run, 'dryRun');
  const byPath = (a: Origin, b: Origin): number => (a.path < b.path ? -1 : 1);
  const [refused, notes] = [plan.refused.toSorted(byPath), plan.notes.toSorted(byPath)];
  const changesWith = (action: ReturnType<typeof actionOf>): unknown =>
    plan.changes
      .filter((change) => actionOf(change) === action)
      .map(({ path, namespace, operation }) => ({
        namespace,
        key: operation.key,
        ...(operation.op === 'put' ? { path, type: operation.type } : {}),
      }));
  const { token } = 'token' in plan ? plan : client.session.export();
  const data = {
    dryRun,
    added: changesWith('add'),
    changed: changesWith('change'),
    deleted: changesWith('delete'),
    resolved: resolvedData(plan.resolved),
    equal: plan.equal,
    refused,
    notes,
    token,
    change: 'change' in plan ? plan.change : null,
  };
  const locationOf = ({ path, file = path, line }: Origin): string =>
    line === undefined || file.endsWith(path) ? path : `${path} (${file}:${line})`;
  await print(data, () => {
    const lines = plan.changes
      .filter(({ now, operation }) => dryRun || (now !== null && operation.op === 'put' && operation.type !== now.type))
      .map(changeLine);
    if (dryRun) append(lines, resolvedBlocks(plan.resolved ?? []).flat());
    for (const note of notes) lines.push(`note     ${locationOf(note)}: ${note.text}`);
    for (const one of refused) lines.push(`refused  ${locationOf(one)}: ${one.reason}`);
    lines.push(`${countsText(plan)} (${dryRun ? 'would be imported' : 'imported'}), ${refused.length} refused`);
    return `${lines.map(printable).join('\n')}\n`;
  });
  if (refused.length > 0) return EXIT.other;
  return flagOption(run, 'exitCode') && plan.changes.length > 0 ? EXIT.drift : EXIT.ok;
}
