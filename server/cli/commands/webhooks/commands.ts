import { Option } from 'commander';
import { WEBHOOK_FORMATS, WEBHOOK_TOPICS } from '../../../../lib/contract/webhooks.ts';
import type { Declaration } from '../../declaration.ts';

export const webhookCommands: readonly Declaration[] = [
  {
    usage: 'webhooks',
    description: 'notify other systems of changes',
    section: 'Webhooks',
    commands: [
      {
        usage: 'list',
        description: 'list webhooks with their states',
        kind: 'read',
        examples: ['webhooks list'],
        load: async () => (await import('./webhooks.ts')).list,
      },
      {
        usage: 'put <name>',
        description: 'create a webhook and print its signing secret, or change the given settings',
        kind: 'write',
        options: [
          ['--url <url>', 'where events are sent'],
          new Option('--url-file <file>', 'read a secret URL from a file; - for standard input').conflicts('url'),
          ['--scope <namespaces>', "only these namespaces and those below them, separated by commas; '' for all"],
          ['--events <list>', `${WEBHOOK_TOPICS.join(', ')}, or event types, separated by commas; by default all but secrets`],
          new Option('--format <format>', 'format of the messages').choices(WEBHOOK_FORMATS),
          new Option('--per <unit>', 'send one event per changed key, which is the default, or one per batch').choices(['key', 'batch']),
        ],
        examples: [
          "webhooks put deploy --url https://ci.example.com/confman --scope '*/prod'",
          'webhooks put team --format slack --url-file slack-url --events requests',
        ],
        load: async () => (await import('./webhooks.ts')).put,
      },
      {
        usage: 'deliveries <name>',
        description: 'list the recent deliveries of a webhook',
        kind: 'read',
        examples: ['webhooks deliveries deploy'],
        load: async () => (await import('./webhooks.ts')).deliveries,
      },
      {
        usage: 'test <name>',
        description: 'send a test event; exits with 1 if the delivery fails',
        kind: 'write',
        examples: ['webhooks test deploy'],
        load: async () => (await import('./webhooks.ts')).sendTest,
      },
      {
        usage: 'pause <name>',
        description: 'hold deliveries back',
        kind: 'write',
        examples: ['webhooks pause deploy'],
        load: async () => (await import('./webhooks.ts')).pause,
      },
      {
        usage: 'resume <name>',
        description: 'continue with the first undelivered event, at once',
        kind: 'write',
        examples: ['webhooks resume deploy'],
        load: async () => (await import('./webhooks.ts')).resume,
      },
      {
        usage: 'rotate <name>',
        description: 'print a new signing secret; the old one signs too for a day',
        kind: 'write',
        examples: ['webhooks rotate deploy'],
        load: async () => (await import('./webhooks.ts')).rotate,
      },
      {
        usage: 'rm <name>',
        description: 'delete a webhook',
        kind: 'write',
        examples: ['webhooks rm deploy'],
        load: async () => (await import('./webhooks.ts')).remove,
      },
    ],
  },
];
