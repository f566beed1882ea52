import { WEBHOOKS_LEVEL } from '../levels.ts';
import type { Commands } from '../commands/declaration.ts';
import { ENCRYPT_FIELDS, RECORD_FIELDS, type WebhookCommandBody } from './types.ts';

export const WEBHOOK_COMMANDS: Commands<WebhookCommandBody['type']> = {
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
  'encrypt-webhooks': {
    level: WEBHOOKS_LEVEL,
    scope: 'group',
    fields: ENCRYPT_FIELDS,
    apply: (context, { epoch, rows }) => {
      if (epoch === context.encryption.epoch) for (const row of rows) context.statements.replaceWebhook.run(row);
      // Also after a late duplicate, which has put an old key's envelopes into the log.
      context.changeEncryption({ isScrubDue: true });
      context.scrubUnlessRewriting();
      return { kind: 'done' };
    },
  },
};
