import { limitOption } from '../../shared-options.ts';
import type { Declaration } from '../../declaration.ts';

export const auditCommands: readonly Declaration[] = [
  {
    usage: 'audit [namespace] [key]',
    description: 'show the audit log, newest first',
    section: 'History and rollback',
    kind: 'read',
    options: [
      ['--subtree', 'the namespaces below it, too'],
      ['--actor <name>', 'only actors with this name, username or e-mail address'],
      ['--actor-id <id>', 'only this account; --output json shows the ids'],
      ['--action <action>', 'only this action, such as config.updated'],
      ['--change <id>', 'only the events of this change; --output json shows the ids'],
      ['--from <time>', 'not before this time (RFC 3339)'],
      ['--to <time>', 'not after this time (RFC 3339)'],
      ['--search <text>', 'only events that mention this in action, actor, namespace, key, message or request id'],
      limitOption,
    ],
    examples: ['audit shop --subtree --action config.updated'],
    load: async () => (await import('./audit.ts')).audit,
  },
];
