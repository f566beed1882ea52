import type { Commands } from '../commands/declaration.ts';
import { RECORD_FIELDS } from './types.ts';

export const WEBHOOK_COMMANDS: Commands<'record-webhook'> = {
  'record-webhook': {
    level: 4,
    scope: 'group',
    fields: RECORD_FIELDS,
    apply: ({ statements }, { name, revision, progress }) => {
      if (statements.lastDocument.get({ kind: 'webhook', name })?.revision === revision)
        statements.putWebhookProgress.run({ name, progress });
      return { kind: 'done' };
    },
  },
};
