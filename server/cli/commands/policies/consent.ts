/** Stops changes of a policy that protect less than their author may think. Each refusal has the command that goes on. */
import { addedShallow, nestedForms, shallowReason } from '../../../../lib/contract/shallow-patterns.ts';
import type { PolicyChange } from '../../../../lib/contract/schemas/policies.ts';
import { textOption } from '../../arguments.ts';
import { confirm } from '../../confirm.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { givenOptions, hint } from '../../hints.ts';
import { listAssignment } from '../../list-assignment.ts';
import { effectText } from './change-text.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** A `policy set`, with the policy before and after it. */
export interface PolicyEdit {
  /** As on the command line. */
  readonly path: string;
  readonly assignments: readonly string[];
  readonly before: Fields;
  readonly after: Fields;
}

/** Lists that protect less with each item that they lose. */
const PROTECTIVE_LISTS = ['restricted', 'secret', 'own', 'required', 'inherits'];

const listOf = (value: unknown): readonly string[] => (Array.isArray(value) ? value.filter((item) => typeof item === 'string') : []);

const assigns = (assignment: string, field: string): boolean => assignment.startsWith(`${field}=`);

/** Returns the running command with other items in some lists. */
function commandWith({ path, assignments }: PolicyEdit, lists: ReadonlyMap<string, readonly string[]>, ...flags: string[]): string {
  const words = [
    ...assignments.filter((assignment) => ![...lists.keys()].some((field) => assigns(assignment, field))),
    ...Array.from(lists, ([field, items]) => listAssignment(field, [...new Set(items)])),
  ];
  return hint('policy set', path, ...words, ...givenOptions('policy set'), ...flags);
}

/** Refuses to add a restriction that misses nested keys. A file may be the copy of another policy, and keeps the patterns of that. */
export async function requireNestedRestrictions(run: Run, { client, write }: Connection, edit: PolicyEdit): Promise<void> {
  const patterns = listOf(edit.after['restricted']);
  let refused = addedShallow(patterns, listOf(edit.before['restricted']));
  if (refused.length > 0 && textOption(run, 'file') !== undefined) {
    const { items } = (await client.policies.list({ ...write, consistency: 'linearizable' })).data;
    const stored = items.flatMap(({ policy }) => policy?.restricted ?? []);
    refused = addedShallow(refused, stored);
  }
  if (refused.length === 0) return;
  const corrected = patterns.flatMap((pattern) => (refused.includes(pattern) ? nestedForms(pattern) : pattern));
  const lines = [...refused.map(shallowReason), `nothing was saved; run: ${commandWith(edit, new Map([['restricted', corrected]]))}`];
  throw new CommandError(lines.join('\n  '), EXIT.usage);
}

/** An assignment replaces a whole list. Returns both the old and the new items of those to which the user may only have meant to add. */
function mergedLists({ assignments, before, after }: PolicyEdit): ReadonlyMap<string, readonly string[]> {
  return new Map(
    PROTECTIVE_LISTS.filter((field) => assignments.some((assignment) => assigns(assignment, field))).flatMap((field) => {
      const [oldItems, newItems] = [listOf(before[field]), listOf(after[field])];
      const isReplaced = oldItems.some((item) => !newItems.includes(item)) && newItems.some((item) => !oldItems.includes(item));
      return isReplaced ? [[field, [...oldItems, ...newItems]] as const] : [];
    }),
  );
}

/** Asks a question on a terminal. Without one, it fails with the advice. */
async function requireYes(run: Run, text: string, question: string, refusal: string, advice: string): Promise<void> {
  const { stdin, stderr } = run.io;
  if (await confirm(run, `${text}${question}`)) return;
  throw new CommandError(stdin.isTerminal && stderr.isTerminal ? refusal : `${text}${refusal}; ${advice}`);
}

/** Requires consent to a change that weakens a policy, or takes inherited values away. @returns whether it has shown the effect */
export async function confirmWeaker(run: Run, edit: PolicyEdit, change: PolicyChange): Promise<boolean> {
  const isWeaker = change.weaker.length > 0;
  if (!isWeaker && (change.links?.lost ?? 0) === 0) return false;
  const isFile = textOption(run, 'file') !== undefined;
  const consequence = isWeaker ? (isFile ? 'weakens it' : 'weakens the policy') : 'takes inherited values away';
  const merged = mergedLists(edit);
  const keeping = merged.size === 0 ? '' : `to add to the list instead of replacing it: ${commandWith(edit, merged)}\n`;
  const text = `${isFile ? 'the file replaces the whole policy, and' : 'this'} ${consequence}:\n${effectText(change)}${keeping}`;
  await requireYes(run, text, 'Save it?', 'nothing was saved', `to save it anyway: ${commandWith(edit, new Map(), '--yes')}`);
  return true;
}

/** @param path as on the command line */
export async function confirmDeletion(run: Run, path: string, change: PolicyChange): Promise<void> {
  const advice = `to delete it: ${hint('policy rm', path, ...givenOptions('policy rm'), '--yes')}`;
  const text = `this deletes the policy of ${path}\n${effectText(change)}`;
  await requireYes(run, text, 'Delete it?', 'nothing was deleted', advice);
}
