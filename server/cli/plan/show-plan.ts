/** Formats a plan as a diff of values, with secrets masked. */
import { type PolicyOf, policyInForce } from '../../../lib/contract/policy.ts';
import { keysExpandingSecrets, type Masks, masksAmong, type Secrecy, secrecyOf } from '../../../lib/contract/secrets.ts';
import { EXIT } from '../exit.ts';
import { readPolicies } from '../read-policies.ts';
import { printable } from '../text-table.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { type Change, type Plan, actionOf, isUncompared, planReads } from './plan.ts';
import { resolvedBlocks, resolvedData } from './show-preview.ts';
import { locationOf } from './source.ts';
import { type Side, shownValues, typesText, valueLines } from './value-lines.ts';
import type { Connection } from '../connect.ts';

type SecrecyOf = (change: Change) => Secrecy;

const SIGNS = { add: '+', change: '~', delete: '-' } as const;
const IF_REVEALED = 'if applied with the reveal permission';

/** Decides which changes are masked, by the policies and by the secrets that are stored or in the files. */
export async function readSecrecy(connection: Connection, plan: Plan): Promise<SecrecyOf> {
  return secrecyIn(await readPolicies(connection.client, planReads(connection)), plan);
}

export function secrecyIn(policyOf: PolicyOf, { namespaces, masked }: Plan): SecrecyOf {
  const cache = new Map<string, { readonly masks: Masks; readonly wholeKeys: ReadonlySet<string> }>();
  return (change) => {
    const { namespace, operation } = change;
    if (operation.op === 'put' && operation.ifRestricted === true) return 'whole';
    let masking = cache.get(namespace);
    if (masking === undefined) {
      const planned = namespaces.get(namespace);
      const desired = Array.from(planned?.desired.values() ?? [], (entry) => ({ ...entry, secret: entry.isMasked }));
      const masks = masksAmong(policyInForce(namespace, policyOf), [...(planned?.current.values() ?? []), ...desired]);
      const marked = desired.flatMap(({ key, isMasked }) => (isMasked === true ? key : []));
      masking = { masks, wholeKeys: new Set([...keysExpandingSecrets(masks, desired), ...marked, ...(planned?.masked ?? [])]) };
      cache.set(namespace, masking);
    }
    return masking.wholeKeys.has(operation.key) || masked?.has(`${namespace} ${operation.key}`) === true
      ? 'whole'
      : secrecyOf(masking.masks, operation.key, ...sidesOf(change).map((side) => side?.value));
  };
}

function sidesOf({ now, operation, isEncrypted }: Change): readonly [before: Side, after: Side] {
  if (isEncrypted === true) return [now, {}];
  return [now, operation.op === 'put' ? operation : null];
}

export function countsOf(changes: readonly Change[]): Readonly<Record<'added' | 'changed' | 'deleted', number>> {
  const groups = groupBy(changes, actionOf);
  return { added: groups.get('add')?.length ?? 0, changed: groups.get('change')?.length ?? 0, deleted: groups.get('delete')?.length ?? 0 };
}

export function typeText(change: Change): string {
  const marks = [
    typesText(...sidesOf(change)),
    change.isRestricted === true ? 'restricted' : '',
    change.isReadable === true ? 'not encrypted' : change.isEncrypted === true ? 'encrypted' : '',
    isUncompared(change) ? 'if it differs' : '',
  ];
  return [...marks.filter((mark) => mark !== ''), ...(change.hints ?? [])].join(', ');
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
export function planData({ changes, mayDelete = [], equal, refused, notes, resolved }: Plan, secrecyOfChange: SecrecyOf): object {
  const shown = changes.map((change) => {
    const { namespace, operation, now, file, line } = change;
    const secrecy = secrecyOfChange(change);
    const [secret, values] = [secrecy !== 'none', shownValues(...sidesOf(change), secrecy)];
    const types = { type: operation.op === 'put' ? (operation.type ?? null) : null, previousType: now?.type ?? null };
    return {
      action: actionOf(change),
      namespace,
      key: operation.key,
      ...types,
      description: operation.op === 'delete' ? undefined : operation.description,
      secret,
      restricted: change.isRestricted,
      encrypted: change.isReadable === true ? false : change.isEncrypted,
      ifChanged: isUncompared(change) || undefined,
      hints: change.hints,
      ...(secret ? { masked: values ?? undefined } : values),
      file,
      line,
    };
  });
  const possible =
    mayDelete.length === 0 ? undefined : mayDelete.map(({ namespace, key, type }) => ({ namespace, key, previousType: type }));
  return { changes: shown, mayDelete: possible, resolved: resolvedData(resolved), unchanged: equal, errors: refused, notes };
}

export function planText(plan: Plan, secrecyOfChange: SecrecyOf): string {
  const { mayDelete = [] } = plan;
  const rows = [
    ...plan.changes.map((one) => ({
      namespace: one.namespace,
      lines: [...changeLines(one, secrecyOfChange(one)), ...descriptionLines(one)],
    })),
    ...mayDelete.map(({ namespace, key, type }) => ({ namespace, lines: [`  - ${key} (${type}, restricted, ${IF_REVEALED}): ********`] })),
  ];
  const diffs = [...groupBy(rows, ({ namespace }) => namespace)].flatMap(([namespace, own]) => [
    namespace,
    ...own.flatMap(({ lines }) => lines),
    '',
  ]);
  const resolved = resolvedBlocks(plan.resolved ?? []).flatMap((block) => [...block, '']);
  const { added, changed, deleted } = countsOf(plan.changes);
  const { length: uncompared } = plan.changes.filter(isUncompared);
  const toChange = `${changed - uncompared} to change${uncompared === 0 ? '' : `, ${uncompared} to compare when written`}`;
  const toDelete = `${deleted} to delete${mayDelete.length === 0 ? '' : `, ${mayDelete.length} to delete ${IF_REVEALED}`}`;
  const summary =
    rows.length + plan.refused.length === 0
      ? `No changes: ${plan.equal} unchanged.`
      : `Plan: ${added} to add, ${toChange}, ${toDelete}, ${plan.equal} unchanged${plan.refused.length === 0 ? '' : `, ${plan.refused.length} refused`}.`;
  return `${[...diffs, ...resolved, ...plan.notes.map((note) => `note: ${locationOf(note)}: ${note.text}`), summary].map(printable).join('\n')}\n`;
}

function changeLines(change: Change, secrecy: Secrecy): readonly string[] {
  const head = `  ${SIGNS[actionOf(change)]} ${change.operation.key} (${typeText(change)})`;
  const [before, after] = sidesOf(change);
  return change.isEncrypted !== true && before?.value === after?.value ? [head] : valueLines(head, before, after, secrecy);
}

function descriptionLines({ operation }: Change): readonly string[] {
  return operation.op === 'delete' || operation.description === undefined
    ? []
    : [`      description: ${JSON.stringify(operation.description)}`];
}
