/** The command that ends a namespace's time as a new one. */
import type { Commands } from '../commands/declaration.ts';
import { REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { noteInstance } from './record.ts';
import { NOTE_INSTANCE_FIELDS } from './types.ts';

export const NEW_NAMESPACE_COMMANDS: Commands<'note-instance'> = {
  'note-instance': {
    level: REPAIRS_LEVEL,
    scope: 'namespace',
    fields: NOTE_INSTANCE_FIELDS,
    apply: (context, { namespace }) => {
      noteInstance(context, namespace);
      return { kind: 'done' };
    },
  },
};
