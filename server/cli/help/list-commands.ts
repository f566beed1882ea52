/** Flattens declarations to the list of commands that the help and the reference show. */
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { SECTIONS, type Section } from './sections.ts';
import type { CommandDeclaration, Declaration, DocumentedCommand } from '../declaration.ts';

export interface CommandInfo extends Pick<CommandDeclaration, 'kind' | 'examples' | 'details'> {
  /** Name with that of the parent command, such as `keys create`. */
  readonly name: string;
  readonly section: Section;
}

export function listCommands(declarations: readonly Declaration[]): readonly CommandInfo[] {
  const all = inDocumentedOrder(declarations).flatMap((top): readonly CommandInfo[] =>
    'commands' in top
      ? inDocumentedOrder(top.commands).map((command) => ({ ...command, name: `${nameOf(top)} ${nameOf(command)}`, section: top.section }))
      : [{ ...top, name: nameOf(top) }],
  );
  const bySection = groupBy(all, ({ section }) => section);
  return SECTIONS.flatMap((section) => bySection.get(section) ?? []);
}

function inDocumentedOrder<T extends DocumentedCommand>(siblings: readonly T[]): readonly T[] {
  const followers = groupBy(siblings, ({ documentedAfter }) => documentedAfter);
  const after = (name?: string): readonly T[] => (followers.get(name) ?? []).flatMap((sibling) => [sibling, ...after(nameOf(sibling))]);
  return after();
}

function nameOf({ usage }: DocumentedCommand): string {
  return usage.split(' ')[0] ?? '';
}
