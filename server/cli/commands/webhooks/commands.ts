import { type Command, Option } from 'commander';
import { WEBHOOK_FORMATS, WEBHOOK_TOPICS } from '../../../../lib/contract/webhooks.ts';
import type { Register } from '../../declaration.ts';

const load = () => import('./webhooks.ts');

export function addWebhookCommands(command: Register, program: Command): void {
  const parent = program.command('webhooks').description('notify other systems of changes');
  command('list', 'list webhooks with their states', async () => (await load()).list, [], parent);
  command(
    'put <name>',
    'create a webhook and print its signing secret, or change the given settings',
    async () => (await load()).put,
    [
      ['--url <url>', 'where events are sent'],
      new Option('--url-file <file>', 'read a secret URL from a file; - for standard input').conflicts('url'),
      ['--namespaces <list>', "only these namespaces and those below them, separated by commas; '' for all"],
      ['--events <list>', `${WEBHOOK_TOPICS.join(', ')}, or event types, separated by commas; by default all but secrets`],
      new Option('--format <format>', 'format of the messages').choices(WEBHOOK_FORMATS),
      new Option('--per <unit>', 'send one event per changed key, which is the default, or one per batch').choices(['key', 'batch']),
    ],
    parent,
  );
  command('deliveries <name>', 'list the recent deliveries of a webhook', async () => (await load()).deliveries, [], parent);
  command('test <name>', 'send a test event; exits with 1 if the delivery fails', async () => (await load()).sendTest, [], parent);
  command('pause <name>', 'hold deliveries back', async () => (await load()).pause, [], parent);
  command('resume <name>', 'continue with the first undelivered event, at once', async () => (await load()).resume, [], parent);
  command('rotate <name>', 'print a new signing secret; the old one signs too for a day', async () => (await load()).rotate, [], parent);
  command('rm <name>', 'delete a webhook', async () => (await load()).remove, [], parent);
}
