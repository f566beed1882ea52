/** Validates a plan as a whole, orders its namespaces, and adds the resolved values that result from it. */
import { editId, storedContentOf } from '../../../../lib/changes/edit.ts';
import { type Precedence, writeOrder } from '../../../../lib/changes/write-order.ts';
import type { ConfmanError } from '../../../../lib/client/errors.ts';
import { isRestrictedKey } from '../../../../lib/contract/policy.ts';
import { append } from '../../../../lib/kernel/append.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import { maskedHints } from '../../../../lib/values/masked-hints.ts';
import { unreadableReason } from '../../../../lib/values/unreadable-file.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import type { Coverage } from '../../plan/coverage.ts';
import { hazardsOf } from '../../plan/hazards.ts';
import type { LinkedNamespaces } from '../../plan/linked.ts';
import type { Change, Plan } from '../../plan/plan.ts';
import { layerChanges, outcomesOf, previewOf } from '../../plan/preview.ts';
import { secretDetector, sourceSecretSummaries, withoutExposedSecrets } from '../../plan/secrets.ts';
import { secrecyIn } from '../../plan/show-plan.ts';
import { originOf } from '../../plan/source.ts';
import { splitNotes } from '../../plan/batches.ts';
import { operationsOf, validatePlan } from './apply-plan.ts';
import { checkFiles } from './check-files.ts';
import { importShape } from './shape-options.ts';
import { validateLocally } from './validate-locally.ts';
import { allowedHazards } from '../../plan-options.ts';

const NAMES_SHOWN_MAX = 5;

/** `propose`: a required review or rollout is only a note. `none`: the writes themselves will be refused. */
export type Validation = 'local' | 'server' | 'propose' | 'none';

function unmetText({ first, second, key }: Precedence): string {
  return `${key} needs ${first} to be written before ${second}, and other keys need the opposite order`;
}

function withWriteOrder(plan: Plan, linked: LinkedNamespaces): Plan {
  const partlyHiddenSources = [...linked.reach].filter(([, { hidden }]) => hidden.namespaces > 0).map(([source]) => source);
  const { after, unmet } = writeOrder(linked.layers, layerChanges(linked, plan.changes), partlyHiddenSources);
  const steps = 'apply it in two steps: first only the new entries, then the other changes and the deletions';
  const refused = unmet.flatMap((one) =>
    one.keptIn === undefined ? [] : { path: one.keptIn, reason: `${unmetText(one)}, so it would be absent or wrong in between; ${steps}` },
  );
  const notes = [
    ...Array.from(after, ([path, first]) => ({ path, text: `is written after ${joinTruncated([...first], NAMES_SHOWN_MAX)}` })),
    ...unmet.flatMap((one) =>
      one.keptIn === undefined ? { path: one.second, text: `${unmetText(one)}: its value in between may differ` } : [],
    ),
  ];
  const unorderableKeys = new Set(unmet.flatMap(({ key, keptIn }) => (keptIn === undefined ? [] : key)));
  const changes = plan.changes.filter(({ namespace, operation }) => !unorderableKeys.has(operation.key) || !linked.concerns(namespace));
  return { ...plan, changes, after, refused: [...plan.refused, ...refused], notes: [...plan.notes, ...notes] };
}

const idOf = ({ namespace, operation: { key } }: Change): string => editId({ namespace, key });

function contentOf({ namespaces }: Plan, { namespace, operation }: Change) {
  if (operation.op !== 'put') return null;
  return { ...namespaces.get(namespace)?.desired.get(operation.key), type: operation.type ?? 'text', value: operation.value };
}

/** Refuses the changes with a hazard that no flag allows, and masks all that have one. */
async function withoutHazards(run: Run, plan: Plan, linked: LinkedNamespaces, coverage: Coverage | undefined): Promise<Plan> {
  const { separator } = importShape(run, null);
  const edits = plan.changes.map((change) => {
    const { namespace, operation, now, wasRestricted } = change;
    return { namespace, key: operation.key, before: now && storedContentOf(now), after: contentOf(plan, change), separator, wasRestricted };
  });
  const stored = [...plan.namespaces.values()].flatMap(({ current }) => [...current.values()]);
  const dropped = stored.filter(
    ({ namespace, key, value }) => value === undefined && coverage?.covers(namespace, key) === true && !coverage.has(namespace, key),
  );
  const hazards = groupBy(await hazardsOf(allowedHazards(run), linked, edits, stored, dropped), editId);
  const exposed = edits.filter(
    (edit) => edit.after?.secretIn !== undefined && hazards.get(editId(edit))?.some((one) => one.kind === 'unrestricted' && !one.isAllowed),
  );
  const summaries = sourceSecretSummaries(exposed, linked.policyOf);
  const checked: Plan = { ...plan, changes: [], refused: [...plan.refused], notes: [...plan.notes], masked: new Set(hazards.keys()) };
  for (const change of plan.changes) {
    const { isExported, value = '' } = contentOf(plan, change) ?? {};
    // A file may have been encrypted in place since its export.
    const isRestored = change.now === null && isExported === true && (change.wholeFile !== true || unreadableReason(value) === null);
    const found = (hazards.get(idOf(change)) ?? []).map((one) =>
      isRestored && one.kind === 'encrypted' ? { ...one, isAllowed: true } : one,
    );
    for (const { kind, isAllowed, reason } of found)
      if (isAllowed) checked.notes.push({ ...originOf(change), text: reason });
      else
        checked.refused.push({
          ...originOf(change),
          reason,
          isHazard: true,
          summary: kind === 'unrestricted' ? summaries.get(idOf(change)) : undefined,
        });
    if (found.every(({ isAllowed }) => isAllowed)) checked.changes.push(change);
  }
  return checked;
}

/** Returns the plan without the changes that would be refused. */
export async function checkPlan(
  run: Run,
  connection: Connection,
  draft: Plan & { readonly linked: LinkedNamespaces; readonly coverage?: Coverage },
  validation: Validation,
): Promise<Plan> {
  const { linked } = draft;
  const { policyOf } = linked;
  await linked.readReach(new Set(draft.changes.map(({ namespace }) => namespace)));
  const outcomes = outcomesOf(linked, draft.changes);
  const safeDraft = await withoutHazards(run, withoutExposedSecrets(draft, policyOf, run.explicit('secrets')), linked, draft.coverage);
  const checkedDraft = checkFiles(run, safeDraft, policyOf, outcomes);
  const putKeys = new Set(checkedDraft.changes.flatMap(({ operation }) => (operation.op === 'put' ? operation.key : [])));
  // The server validates each namespace alone, before a key that moves has arrived in another.
  const isMoving = (namespace: string, key: string, { code }: ConfmanError): boolean =>
    code === 'link-conflict' ? putKeys.has(key) : code === 'required-key' && (outcomes.get(namespace)?.at(key).after ?? null) !== null;
  const validate = async (): Promise<Plan> => {
    if (validation === 'local') return validateLocally(run, checkedDraft, linked, outcomes);
    return validation === 'none' ? checkedDraft : validatePlan(run, connection, checkedDraft, validation === 'propose', isMoving);
  };
  const plan = withWriteOrder(await validate(), linked);
  append(plan.notes, await splitNotes(connection, operationsOf(plan)));
  return withPreview(plan, linked);
}

/** Adds what is shown of a valid plan: resolved values, masks and hints. */
function withPreview(plan: Plan, linked: LinkedNamespaces): Plan {
  const { policyOf } = linked;
  const secrecyOf = secrecyIn(policyOf, plan);
  const written = plan.changes.filter(({ namespace }) => linked.concerns(namespace));
  const { rows, notes, masked } = previewOf(
    linked,
    written.map((change) => ({ ...change, operation: { ...change.operation, secret: secrecyOf(change) === 'whole' || undefined } })),
  );
  const changes = plan.changes.map((change) => {
    const after = contentOf(plan, change);
    const hints = after === null || change.isEncrypted === true || after.value === change.now?.value ? [] : maskedHints(after);
    const hasHints = hints.length > 0 && (masked.has(idOf(change)) || secrecyOf(change) !== 'none');
    const isRestricted = isRestrictedKey({ origin: { namespace: change.namespace, policyOf } }, change.operation.key) || undefined;
    return { ...change, isRestricted, ...(hasHints && { hints }) };
  });
  const hasSecret = secretDetector(plan);
  const copies = changes.flatMap((one) => {
    const after = contentOf(plan, one);
    return after?.isSecret === true || hasSecret(one.operation.key, one.now?.value, after?.value) ? idOf(one) : [];
  });
  const resolved = rows.map((row) =>
    hasSecret(row.key, row.before?.value, row.after?.value) ? { ...row, secrecy: 'whole' as const } : row,
  );
  return { ...plan, changes, resolved, masked: new Set([...masked, ...copies, ...(plan.masked ?? [])]), notes: [...plan.notes, ...notes] };
}
