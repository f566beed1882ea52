/** `plan` and `apply`: make the cluster equal to files. */
import { resolve } from 'node:path';
import { editId } from '../../../../lib/changes/edit.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import type { RequestReceipt } from '../../../../lib/contract/schemas/change-requests.ts';
import type { Skipped } from '../../plan/skipped.ts';
import {
  type PlanStops,
  agree,
  markNamespaces,
  skippedData,
  skippedError,
  stopNotes,
  stopsOfPlan,
  withoutSkipped,
} from '../../plan/stops.ts';
import { excessesOf, warnOfSplits } from '../../plan/batches.ts';
import { hasSecrets } from '../../plan/secrets.ts';
import { overwriteNotes } from '../../plan/overwrites.ts';
import { flagOption, listOption, placeArgument, refuseOptions, textOption } from '../../arguments.ts';
import { CommandError, ConsentError, EXIT, UsageError } from '../../exit.ts';
import { confirm } from '../../confirm.ts';
import { type AppliedPlan, type ApplyMode, applyPlan, operationsOf, warnOfNewNamespaces } from './apply-plan.ts';
import { checkPlan } from './check-plan.ts';
import { append } from '../../../../lib/kernel/append.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { openSource } from './open-source.ts';
import type { SourceReader } from '../../plan/source.ts';
import { type CoveringPlan, type Plan, makePlan, namespaceLister } from '../../plan/plan.ts';
import {
  type SavedPlan,
  newerRunConflicts,
  publishedConflicts,
  readSavedPlan,
  resolutionConflicts,
  resumePlan,
  savePlan,
} from './saved-plan.ts';
import { type SavedSource, type Secrets, readSecrets } from './saved-secrets.ts';
import { countsOf, errorLines, failureCode, planData, planText, readSecrecy } from '../../plan/show-plan.ts';
import { valueOptions, warnOfPruneOptions } from '../../plan-options.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { nameOf } from '../rollouts/attempt.ts';
import { batchesOf, proposeAll } from '../change-requests/propose.ts';
import { isProposing } from '../change-requests/proposing.ts';
import {
  type OpenRequest,
  type SupersedeResult,
  listOpenRequests,
  noteOf,
  readOpenRequests,
  supersede,
} from '../change-requests/supersede.ts';
import { connectToSupported } from '../../supported-cluster.ts';

/** Options that decide what a plan contains. */
const PLANNING_OPTIONS = [
  'namespace',
  'prefix',
  'from',
  'split',
  'documents',
  'flatten',
  'separator',
  'lists',
  'springProfile',
  'dialect',
  'inferTypes',
  'retype',
  'retypeKey',
  'trimNewline',
  'prune',
  'keep',
  'pruneRestricted',
];

/** Maximum number of plans in one run. `apply` plans again whenever a request of an earlier run is published in the meantime. */
const PLANS_MAX = 20;

interface Planner {
  readonly saved: SavedPlan | null;
  /** @param beforeReading gets the starts of the names of all namespaces that the plan covers; none if they are not known */
  readonly make: (connection: Connection, beforeReading: (names: readonly string[]) => Promise<void>) => Promise<CoveringPlan>;
}

interface ValidatedPlan {
  readonly plan: CoveringPlan;
  readonly open: readonly OpenRequest[];
  /** Requests of earlier runs that are published by now. */
  readonly published: readonly OpenRequest[];
  readonly stops: PlanStops;
}

/** Makes and validates a plan, with a note for each open request and stop. @param knownRequests requests that were open when a saved plan was made */
async function makeValidatedPlan(
  run: Run,
  connection: Connection,
  { make, saved }: Planner,
  mayPropose: boolean,
  knownRequests: readonly RequestName[],
): Promise<ValidatedPlan> {
  const overwrite = listOption(run, 'overwrite').map(placeArgument);
  let listedRequests: readonly RequestName[] = [];
  const draft = await make(connection, async (names) => {
    listedRequests = await listOpenRequests(connection, names, saved?.seen?.until);
  });
  await warnOfNewNamespaces(run, connection, draft);
  const plan = await checkForApply(run, connection, draft, mayPropose);
  const requests = await readOpenRequests(run, connection, [...listedRequests, ...knownRequests], draft.coverage);
  const open = requests.filter(({ request }) => request.state === 'open');
  const published = requests.filter(({ request, isReplaced }) => isReplaced && request.state === 'published');
  if (saved !== null)
    append(plan.refused, [...requests.flatMap((one) => newerRunConflicts(saved, one)), ...resolutionConflicts(saved, draft)]);
  const options = { publishing: run.publishing, overwrite, saved: saved === null ? undefined : (saved.stops ?? []) };
  const stops = await stopsOfPlan(connection, { ...draft, ...plan }, options);
  const notes = [
    ...plan.notes,
    ...overwrite.flatMap(({ namespace }) =>
      draft.coverage.reaches(namespace) ? [] : { path: `--overwrite ${namespace}`, text: 'the files do not cover this namespace' },
    ),
    ...(await overwriteNotes(connection, withoutSkipped(plan, stops.skipped))),
    ...open.map((one) => noteOf(one, stops.all)),
    ...stopNotes(stops.skipped),
  ];
  return { plan: { ...draft, ...plan, notes }, open, published, stops };
}

export async function showPlan(run: Run, [path = '']: readonly string[]): Promise<number> {
  const out = textOption(run, 'out');
  const planner = plannerOf(run, path, out === undefined);
  await warnOfPruneOptions(run);
  if (out === '-') throw new UsageError('--out takes a file, because a saved plan contains secrets; --output json prints a masked plan');
  const connection = await connectToSupported(run);
  const { plan, open, published, stops } = await makeValidatedPlan(run, connection, planner, true, []);
  const secrecy = await readSecrecy(connection, plan);
  const openRequests = open.map(({ request: { namespace, number }, covered, isReplaced }) => ({
    namespace,
    number,
    keys: covered,
    supersedes: isReplaced,
  }));
  await connection.print(
    { ...planData(plan, secrecy), openRequests, stops: plan.changes.length === 0 ? undefined : stops.skipped.stops },
    () => planText(plan, secrecy),
  );
  await failOnErrors(run, plan, out === undefined ? 'the plan has errors' : 'the plan has errors, and was not saved');
  if (out !== undefined)
    await savePlan(
      connection,
      plan,
      { open: [...open, ...published].map(({ request }) => request), stops: stops.covered },
      resolve(run.io.cwd, out),
      planner.saved?.source ?? sourceToSave(run, path, plan),
    );
  return flagOption(run, 'exitCode') && plan.changes.length > 0 ? EXIT.drift : EXIT.ok;
}

function sourceToSave(run: Run, path: string, plan: Plan): SavedSource | undefined {
  const names = [...PLANNING_OPTIONS, 'secrets'].filter(run.explicit);
  return run.explicit('secrets') || hasSecrets(plan)
    ? { path, options: Object.fromEntries(names.map((name) => [name, run.options[name]])) }
    : undefined;
}

export async function apply(run: Run, [path = '']: readonly string[]): Promise<void> {
  const planner = plannerOf(run, path, false);
  await warnOfPruneOptions(run);
  const connection = await connectToSupported(run);
  const { plan, skipped, ...earlier } = await prepare(run, connection, planner);
  if (isProposing(run)) return proposeAll(run, connection, operationsOf(plan), { earlier, plan, skipped });
  return writePlan(run, connection, plan, {
    split: flagOption(run, 'allowSplit'),
    skipped,
    superseded: earlier.superseded,
  });
}

/** Writes a confirmed plan, and prints the result. */
export async function writePlan(
  run: Run,
  connection: Connection,
  plan: Plan,
  { superseded, ...mode }: Omit<ApplyMode, 'atomic'> & { readonly superseded?: unknown },
): Promise<void> {
  const secrecy = await readSecrecy(connection, plan);
  const applied = await applyPlan(run, connection, plan, { ...mode, atomic: true });
  const { token, change } = applied;
  await connection.print({ ...planData(applied, secrecy), superseded, skipped: skippedData(mode.skipped), token, change }, () =>
    resultText(plan, applied, token),
  );
  const stopped = mode.skipped && skippedError(mode.skipped);
  await failOnErrors(run, applied, ['not all changes were applied', stopped?.message ?? []].flat().join('\n'));
  if (stopped) throw stopped;
}

/** Returns a confirmed plan, once no request of an earlier run can overtake it any more. */
async function prepare(
  run: Run,
  connection: Connection,
  planner: Planner,
): Promise<Omit<SupersedeResult, 'overtaken'> & { readonly plan: Plan; readonly skipped: Skipped }> {
  const { saved } = planner;
  const superseded: RequestReceipt[] = [];
  const knownRequests: RequestName[] = [...(saved?.requests ?? [])];
  for (let plans = 0; plans < PLANS_MAX; plans += 1) {
    const { plan, open, published, stops } = await makeValidatedPlan(run, connection, planner, isProposing(run), knownRequests);
    let overtaken = saved === null ? published[0]?.request : undefined;
    if (overtaken === undefined) {
      if (saved !== null)
        append(
          plan.refused,
          published.flatMap((one) => publishedConflicts(saved, one)),
        );
      await failOnErrors(run, plan, 'nothing was applied');
      const batches = await batchesOf(run, connection, isProposing(run) ? operationsOf(plan) : []);
      await confirmPlan(run, connection, plan, saved === null && !flagOption(run, 'yes'), open);
      const { skipped } = stops;
      await markNamespaces(connection, plan);
      const result = await supersede(run, connection, open, { batches, plan, skipped: skipped.namespaces });
      append(superseded, result.superseded);
      ({ overtaken } = result);
      if (overtaken === undefined) {
        // Until the requests of earlier commits are closed, the stops hold them back.
        await agree(run.io, connection, stops);
        return { plan, skipped, superseded, kept: result.kept };
      }
      if (saved !== null)
        append(
          knownRequests,
          open.map(({ request }) => request),
        );
    }
    await run.io.stderr.write(`confman: ${nameOf(overtaken)} was just published or edited: planning again\n`);
  }
  throw new CommandError('the open change requests keep changing: run the command again', EXIT.conflict);
}

/** Shows the plan, and asks whether to apply it. A run that only supersedes requests needs no --yes in a script. */
export async function confirmPlan(
  run: Run,
  connection: Connection,
  plan: Plan,
  mayPrompt: boolean,
  open: readonly OpenRequest[],
  scriptAdvice?: string,
): Promise<void> {
  const { output } = connection;
  const { stdin, stdout, stderr } = run.io;
  const secrecy = await readSecrecy(connection, plan);
  const shouldPrompt =
    mayPrompt && (plan.changes.length > 0 || (stdin.isTerminal && stderr.isTerminal && open.some(({ isReplaced }) => isReplaced)));
  if ((output ?? 'table') === 'table') await stdout.write(planText(plan, secrecy));
  else if (shouldPrompt) await stderr.write(planText(plan, secrecy));
  else await warnOfSplits(run.io, connection, operationsOf(plan));
  if (shouldPrompt && !stdin.isTerminal) {
    const refusal = `without a terminal, ${scriptAdvice ?? 'apply needs --yes or a saved plan'}; nothing was applied`;
    throw scriptAdvice === undefined ? new ConsentError(refusal, EXIT.usage) : new UsageError(refusal);
  }
  if (shouldPrompt && !(await confirm(run, 'Apply this?'))) throw new CommandError('nothing was applied');
}

function savedPlanner(run: Run, saved: SavedPlan): Planner {
  const { source } = saved;
  refuseOptions(
    run,
    [...PLANNING_OPTIONS, ...(source === undefined ? ['secrets', 'secretsFrom'] : [])],
    'cannot change a saved plan: give it when you make the plan',
  );
  let secrets: Secrets | undefined;
  const make: Planner['make'] = async (connection, beforeReading) => {
    secrets ??= source === undefined ? new Map() : await readSecrets(run, source, namespaceLister(connection));
    await beforeReading([]);
    return resumePlan(connection, saved, secrets);
  };
  return { saved, make };
}

/** @param isPreview whether the plan is only shown, and neither applied nor saved */
function plannerOf(run: Run, path: string, isPreview: boolean): Planner {
  const saved = readSavedPlan(resolve(run.io.cwd, path));
  if (saved !== null) return savedPlanner(run, saved);
  refuseOptions(run, ['secretsFrom'], 'works only with a saved plan');
  if (!run.explicit('prefix') && !run.explicit('namespace'))
    refuseOptions(run, ['prune'], 'needs --prefix or --namespace, which limits what is deleted');
  const deletes = !flagOption(run, 'prune') ? 'none' : run.explicit('prefix') ? 'prefix' : 'namespaces';
  const read = openSource(run, path, isPreview);
  // Standard input can be read only once.
  let cachedSource: ReturnType<SourceReader> | undefined;
  const make: Planner['make'] = async (connection, beforeReading) => {
    const readOnce: SourceReader = async (listExisting) => {
      const source = await (cachedSource ??= read(listExisting));
      const below = source.prefix === null ? [] : [`${source.prefix}/`];
      await beforeReading([...source.namespaces, ...source.entries.map(({ namespace }) => namespace), ...below]);
      return source;
    };
    return makePlan(connection, readOnce, { ...valueOptions(run), strict: true, deletes, isPreview });
  };
  return { saved, make };
}

/** Adds the errors that `apply` would meet. */
async function checkForApply(run: Run, connection: Connection, plan: CoveringPlan, mayPropose: boolean): Promise<Plan> {
  for (const { path, batches, text } of await excessesOf(connection, flagOption(run, 'allowSplit') ? [] : operationsOf(plan)))
    plan.refused.push({ path, reason: `${text}: --allow-split writes ${batches} batches` });
  return checkPlan(run, connection, plan, flagOption(run, 'readOnly') ? 'local' : mayPropose ? 'propose' : 'server');
}

export async function failOnErrors(run: Run, plan: Plan, message: string): Promise<void> {
  if (plan.refused.length === 0) return;
  await run.io.stderr.write(`${errorLines(plan).join('\n')}\n`);
  throw new CommandError(message, failureCode(plan));
}

function resultText(plan: Plan, applied: AppliedPlan, token: string | null): string {
  const written = groupBy(applied.changes, ({ namespace }) => namespace);
  const lines = operationsOf(plan).map(([namespace, operations]) => {
    const { length } = operations.filter(({ key }) => !applied.equalIds.has(editId({ namespace, key })));
    if (length === 0) return `${namespace}: unchanged\n`;
    const changes = written.get(namespace) ?? [];
    if (changes.length === 0) return `${namespace}: not applied\n`;
    const { added, changed, deleted } = countsOf(changes);
    return `${namespace}: ${changes.length < length ? 'partly ' : ''}applied (${added} added, ${changed} changed, ${deleted} deleted)\n`;
  });
  return lines.join('') + (written.size === 0 ? '' : `Version token: ${token}\n`);
}
