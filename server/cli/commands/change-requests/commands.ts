/** The options by which a writing command goes through a change request, and the `requests` commands. */
import { type Command, Option } from 'commander';
import { REQUEST_STATES } from '../../../../lib/contract/change-requests.ts';
import { ENTRY_TYPES } from '../../../../lib/contract/model.ts';
import type { Register } from '../../declaration.ts';
import { confirmOption, limitOption, yesOption } from '../../shared-options.ts';
import { addRolloutCommands, rolloutOptions } from '../rollouts/commands.ts';

function emergencyOption(): Option {
  return new Option('--emergency <reason>', 'publish without approvals; for administrators').conflicts('whenApproved');
}

export function proposeOptions(): readonly Option[] {
  return [
    new Option('--propose', 'open a change request instead of writing; --message is its title').conflicts('emergency'),
    new Option('--when-approved', 'like --propose, and publish the request as soon as it is approved'),
    emergencyOption(),
    ...rolloutOptions(),
  ];
}

export function addRequestCommands(command: Register, program: Command): void {
  const requests = program.command('requests').description('review and publish change requests');
  const load = async () => import('./requests.ts');
  const iteration = ['--iteration <n>', 'the iteration that you have read; needed once the request was edited'] as const;
  const comment = ['-m, --message <text>', 'a comment on the review'] as const;
  const filters = [
    new Option('--state <state>', 'which requests to list (open)').choices([...REQUEST_STATES, 'all']),
    ['--waiting', 'only requests on which you have to act'],
    limitOption,
  ] as const;
  command('list [namespace]', 'list change requests, newest first', async () => (await load()).list, filters, requests, {
    isDefault: true,
  });
  command(
    'show <namespace> <number>',
    'show the diff, the discussion and what is still needed',
    async () => (await import('./show.ts')).show,
    [['--reveal', 'do not mask secrets']],
    requests,
  );
  const seen = ['--iteration <n>', 'only if the request is still at this iteration'] as const;
  command(
    'edit <namespace> <number> [key] [value]',
    'change one key of a request, without a value in $EDITOR, or its texts; voids its reviews',
    async () => (await import('./edit.ts')).edit,
    [
      ['--file <file>', 'read the value from a file'],
      new Option('--type <type>', 'type of the value').choices(ENTRY_TYPES),
      new Option('--delete', 'propose to delete the entry').conflicts(['file', 'type']),
      new Option('--drop', 'take the key out of the request').conflicts(['file', 'type', 'delete', 'revision']),
      ['--revision <n>', 'base the change on this revision of the entry, 0 for none'],
      ['--title <text>', 'new title of the request'],
      ['--description <text>', 'new description of the request'],
      ['--ready', 'open a draft for review'],
      seen,
    ],
    requests,
  );
  command(
    'update <namespace> <number>',
    'base an out-of-date request on the current entries; voids its reviews',
    async () => (await import('./edit.ts')).update,
    [seen, yesOption],
    requests,
  );
  for (const [verdict, description] of [
    ['approve', 'approve a request'],
    ['request-changes', 'block a request until it is edited'],
    ['withdraw', 'withdraw your review'],
  ] as const)
    command(`${verdict} <namespace> <number>`, description, async () => (await load()).review(verdict), [iteration, comment], requests);
  command('comment <namespace> <number> <text>', 'comment on a request', async () => (await load()).comment, [], requests);
  command(
    'dismiss <namespace> <number> <user> <reason>',
    "dismiss a user's request for changes",
    async () => (await load()).dismiss,
    [],
    requests,
  );
  command(
    'publish <namespace> <number>',
    'write all changes of an approved request at once',
    async () => (await load()).publish,
    [['--when-approved', 'publish as soon as it is approved'], emergencyOption(), iteration, confirmOption()],
    requests,
  );
  for (const [action, description] of [
    ['close', 'close a request without publishing it'],
    ['reopen', 'reopen a closed request'],
    ['revert', 'open a request that rolls back a published one'],
    ['acknowledge', 'acknowledge an emergency publication'],
  ] as const)
    command(`${action} <namespace> <number>`, description, async () => (await load()).act(action), [], requests);
  addRolloutCommands(command, program);
}
