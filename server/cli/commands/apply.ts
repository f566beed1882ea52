/** `plan` and `apply`: make the cluster equal to files. */
import { resolve } from 'node:path';
import { inBatches } from '../../../lib/values/import/batches.ts';
import { flagOption, refuseOptions, textOption } from '../arguments.ts';
import { CommandError, EXIT, UsageError } from '../exit.ts';
import { confirm, print } from '../print.ts';
import { applyPlan, operationsOf, validatePlan } from '../tree/apply-plan.ts';
import { groupBy } from '../tree/group-by.ts';
import { openSource } from '../tree/open-source.ts';
import { makePlan, valueOptions } from '../tree/plan.ts';
import { readSavedPlan, resumePlan, savePlan } from '../tree/saved-plan.ts';
import { countsOf, errorLines, failureCode, planData, planText, readSecrecy } from '../tree/show-plan.ts';
import { withClient } from './with-client.ts';
import type { Connection } from '../connect.ts';
import type { Run } from '../program.ts';
import type { Plan } from '../tree/plan.ts';
import { isProposing, proposeAll } from '../requests/propose.ts';

/** Options that decide what a plan contains. */
const PLANNING = [
  'namespace',
  'prefix',
  'from',
  'split',
  'documents',
  'flatten',
  'separator',
  'inferTypes',
  'retype',
  'trimNewline',
  'prune',
  'keep',
  'pruneRestricted',
];

export async function showPlan(run: Run, [path = '']: readonly string[]): Promise<number> {
  const { make } = plannerOf(run, path);
  const out = textOption(run, 'out');
  if (out === '-') throw new UsageError('--out takes a file, because a saved plan contains secrets; --output json prints a masked plan');
  return withClient(run, async (connection) => {
    const plan = await checked(run, connection, await make(connection), true);
    const isSecret = await readSecrecy(connection);
    await print(run.io, connection.output, planData(plan, isSecret), () => planText(plan, isSecret));
    await failOnErrors(run, plan, out === undefined ? 'the plan has errors' : 'the plan has errors, and was not saved');
    if (out !== undefined) await savePlan(connection, plan, resolve(run.io.cwd, out));
    return flagOption(run, 'exitCode') && plan.changes.length > 0 ? EXIT.drift : EXIT.ok;
  });
}

export async function apply(run: Run, [path = '']: readonly string[]): Promise<undefined> {
  const { make, isSaved } = plannerOf(run, path);
  await withClient(run, async (connection) => {
    const { client, output, endpoints } = connection;
    const plan = await checked(run, connection, await make(connection), isProposing(run));
    await failOnErrors(run, plan, 'nothing was applied');
    const isSecret = await readSecrecy(connection);
    const asks = plan.changes.length > 0 && !isSaved && !flagOption(run, 'yes');
    if ((output ?? 'table') === 'table') await run.io.stdout.write(planText(plan, isSecret));
    else if (asks) await run.io.stderr.write(planText(plan, isSecret));
    if (asks && !run.io.stdin.isTerminal)
      throw new UsageError('without a terminal, apply needs --yes or a saved plan; nothing was applied');
    if (asks && !(await confirm(run.io, `Apply this through ${endpoints[0] ?? ''}?`))) throw new CommandError('nothing was applied');
    if (isProposing(run)) return proposeAll(run, connection, operationsOf(plan));
    const applied = await applyPlan(run, connection, plan, { atomic: true, split: flagOption(run, 'allowSplit') });
    const { token } = client.session.export();
    await print(run.io, output, { ...planData(applied, isSecret), token }, () => resultText(plan, applied, token));
    await failOnErrors(run, applied, 'not all changes were applied');
  });
}

function plannerOf(run: Run, path: string): { readonly isSaved: boolean; readonly make: (connection: Connection) => Promise<Plan> } {
  const saved = readSavedPlan(resolve(run.io.cwd, path));
  if (saved !== null) {
    refuseOptions(run, PLANNING, 'cannot change a saved plan: give it when you make the plan');
    return { isSaved: true, make: (connection) => resumePlan(connection, saved) };
  }
  if (!run.explicit('prefix') && !run.explicit('namespace'))
    refuseOptions(run, ['prune'], 'needs --prefix or --namespace, which limits what is deleted');
  const deletes = !flagOption(run, 'prune') ? 'none' : run.explicit('prefix') ? 'prefix' : 'namespaces';
  const source = openSource(run, path);
  return { isSaved: false, make: (connection) => makePlan(connection, source, { ...valueOptions(run), strict: true, deletes }) };
}

/** Adds the errors that `apply` would meet. */
async function checked(run: Run, connection: Connection, plan: Plan, mayPropose: boolean): Promise<Plan> {
  for (const [path, operations] of flagOption(run, 'allowSplit') ? [] : operationsOf(plan)) {
    const { length } = inBatches(operations);
    const reason = `${operations.length} changes do not fit in one atomic batch (128 changes, 4 MiB): --allow-split writes ${length} batches`;
    if (length > 1) plan.refused.push({ path, reason });
  }
  return flagOption(run, 'readOnly') ? plan : validatePlan(run, connection, plan, mayPropose);
}

async function failOnErrors(run: Run, plan: Plan, message: string): Promise<void> {
  if (plan.refused.length === 0) return;
  await run.io.stderr.write(`${errorLines(plan).join('\n')}\n`);
  throw new CommandError(message, failureCode(plan));
}

function resultText(plan: Plan, applied: Plan, token: string | null): string {
  const written = groupBy(applied.changes, ({ namespace }) => namespace);
  const lines = operationsOf(plan).map(([namespace, { length }]) => {
    const changes = written.get(namespace) ?? [];
    if (changes.length === 0) return `${namespace}: not applied\n`;
    const { added, changed, deleted } = countsOf(changes);
    return `${namespace}: ${changes.length < length ? 'partly ' : ''}applied (${added} added, ${changed} changed, ${deleted} deleted)\n`;
  });
  return lines.join('') + (written.size === 0 ? '' : `Version token: ${token}\n`);
}
