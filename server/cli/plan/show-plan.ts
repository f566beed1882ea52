/** Formats a plan as a diff of values, with secrets masked. */
import { policyInForce } from '../../../lib/contract/policy.ts';
import { keysExpandingSecrets, type Masks, masksAmong, type Secrecy, secrecyOf } from '../../../lib/contract/secrets.ts';
import { type MaskedPair, maskFields } from '../../../lib/values/mask-fields.ts';
import { EXIT } from '../exit.ts';
import { unifiedDiff } from '../line-diff.ts';
import { readPolicies } from '../read-policies.ts';
import { printable } from '../text-table.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { actionOf, planReads } from './plan.ts';
import { locationOf } from './source.ts';
import type { Connection } from '../connect.ts';
import type { Change, Plan } from './plan.ts';

type SecrecyOf = (change: Change) => Secrecy;

const SIGNS = { add: '+', change: '~', delete: '-' } as const;

/** Decides which changes are masked, by the policies and by the secrets that are stored or in the files. */
export async function readSecrecy(connection: Connection, { namespaces }: Plan): Promise<SecrecyOf> {
  const policyOf = await readPolicies(connection.client, planReads(connection));
  const known = new Map<string, { readonly masks: Masks; readonly expanding: ReadonlySet<string> }>();
  return (change) => {
    const { namespace, operation } = change;
    let found = known.get(namespace);
    if (found === undefined) {
      const planned = namespaces.get(namespace);
      const wanted = [...(planned?.wanted.values() ?? [])];
      const masks = masksAmong(policyInForce(namespace, policyOf), [...(planned?.current.values() ?? []), ...wanted]);
      found = { masks, expanding: new Set([...keysExpandingSecrets(masks, wanted), ...(planned?.masked ?? [])]) };
      known.set(namespace, found);
    }
    return found.expanding.has(operation.key) ? 'whole' : secrecyOf(found.masks, operation.key, ...valuesOf(change));
  };
}

/** Returns the values of a change as they may be shown; null if they are masked as a whole. */
function shownValues(change: Change, secrecy: Secrecy): MaskedPair | null {
  const { now, operation } = change;
  const [before, after] = valuesOf(change);
  if (secrecy === 'none') return { before, after };
  return secrecy === 'whole' ? null : maskFields(now, operation.op === 'put' ? { type: operation.type ?? 'text', value: after } : null);
}

function valuesOf({ now, operation }: Change): readonly [before: string | null, after: string | null] {
  return [now?.value ?? null, operation.op === 'put' ? operation.value : null];
}

export function countsOf(changes: readonly Change[]): Readonly<Record<'added' | 'changed' | 'deleted', number>> {
  const groups = groupBy(changes, actionOf);
  return { added: groups.get('add')?.length ?? 0, changed: groups.get('change')?.length ?? 0, deleted: groups.get('delete')?.length ?? 0 };
}

/** Returns the type of an entry, or `number -> text` if it changes. */
export function typeText({ now, operation }: Change): string {
  const types = new Set([now?.type, operation.op === 'put' ? operation.type : undefined]);
  return [...types].filter((type) => type !== undefined).join(' -> ');
}

/** Returns the exit code of a plan with errors: their common one, or 1. */
export function failureCode({ refused }: Plan): number {
  const [only = EXIT.other, ...others] = new Set(refused.map(({ exitCode }) => exitCode));
  return others.length === 0 ? only : EXIT.other;
}

export function errorLines({ refused }: Plan): readonly string[] {
  const summaries = new Set(refused.flatMap(({ summary }) => summary ?? []));
  const lines = refused.filter(({ summary }) => summary === undefined).map((one) => `${locationOf(one)}: ${one.reason}`);
  return [...summaries, ...lines].map((line) => printable(line)).toSorted(new Intl.Collator('en', { numeric: true }).compare);
}

/** Returns a plan for `--output json` and `yaml`. Secret values are left out. */
export function planData({ changes, equal, refused, notes }: Plan, secrecyOfChange: SecrecyOf): object {
  const shown = changes.map((change) => {
    const { namespace, operation, now, file, line } = change;
    const secrecy = secrecyOfChange(change);
    const [secret, values] = [secrecy !== 'none', shownValues(change, secrecy)];
    const types = { type: operation.op === 'put' ? operation.type : null, previousType: now?.type ?? null };
    return {
      action: actionOf(change),
      namespace,
      key: operation.key,
      ...types,
      description: operation.op === 'delete' ? undefined : operation.description,
      secret,
      ...(secret ? { masked: values ?? undefined } : values),
      file,
      line,
    };
  });
  return { changes: shown, unchanged: equal, errors: refused, notes };
}

export function planText(plan: Plan, secrecyOfChange: SecrecyOf): string {
  const diffs = [...groupBy(plan.changes, ({ namespace }) => namespace)].flatMap(([namespace, changes]) => [
    namespace,
    ...changes.flatMap((change) => [...changeLines(change, secrecyOfChange(change)), ...descriptionLines(change)]),
    '',
  ]);
  const { added, changed, deleted } = countsOf(plan.changes);
  const summary =
    plan.changes.length + plan.refused.length === 0
      ? `No changes: ${plan.equal} unchanged.`
      : `Plan: ${added} to add, ${changed} to change, ${deleted} to delete, ${plan.equal} unchanged${plan.refused.length === 0 ? '' : `, ${plan.refused.length} refused`}.`;
  return `${[...diffs, ...plan.notes.map((note) => `note: ${locationOf(note)}: ${note.text}`), summary].map(printable).join('\n')}\n`;
}

function changeLines(change: Change, secrecy: Secrecy): readonly string[] {
  const head = `  ${SIGNS[actionOf(change)]} ${change.operation.key} (${typeText(change)})`;
  const [old, young] = valuesOf(change);
  if (old === young) return [head];
  const shown = shownValues(change, secrecy);
  if (shown === null || shown.before === shown.after) return [`${head}: ********`];
  const { before, after } = shown;
  const values = [before, after].filter((value) => value !== null);
  // Quotes show white space and a final line end.
  if (values.every((value) => !value.trimEnd().includes('\n')))
    return [`${head}: ${values.map((value) => JSON.stringify(value)).join(' -> ')}`];
  // The bar keeps a line of a value from being read as a command to the CI system.
  return [
    head,
    ...unifiedDiff(before ?? '', after ?? '')
      .split('\n')
      .slice(0, -1)
      .map((line) => `    | ${line}`),
  ];
}

function descriptionLines({ operation }: Change): readonly string[] {
  return operation.op === 'delete' || operation.description === undefined
    ? []
    : [`      description: ${JSON.stringify(operation.description)}`];
}
