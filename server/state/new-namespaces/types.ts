/** The command and the query of new namespaces, from command level 14 on. They are part of the contract in `../types.ts`. */
import { type InferShape, text } from '../commands/fields.ts';

export const NOTE_INSTANCE_FIELDS = { namespace: text };
/** Records that a namespace has had a working instance. */
export type NoteInstanceBody = { readonly type: 'note-instance' } & InferShape<typeof NOTE_INSTANCE_FIELDS>;

export interface NewNamespaceQueries {
  /** The result is null if the namespace has had a working instance, or had entries at the rise to level 14. */
  newNamespace: {
    readonly q: { readonly namespace: string };
    readonly a: { readonly exists: boolean; readonly firstEntryMs: number | null } | null;
  };
}
