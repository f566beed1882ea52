import { Option } from 'commander';
import { REQUEST_STATES } from '../../../../lib/contract/change-requests.ts';
import { ENTRY_TYPES } from '../../../../lib/contract/model.ts';
import { confirmOption, iterationOption, limitOption, optionSet, waitOption, yesOption } from '../../shared-options.ts';
import { rolloutOptions } from '../rollouts/commands.ts';
import type { Declaration } from '../../declaration.ts';

const emergencyOption = new Option(
  '--emergency <reason>',
  'publish at once, without approvals and without a rollout; for administrators',
).conflicts(['wait', 'whenApproved']);
const whenApprovedOption = new Option(
  '--when-approved',
  'publish through a change request, with the approvals and rollout that the policy requires',
);
const followOption = waitOption('like --when-approved, and wait this long: exit code 7 if rolled back, 9 if not finished')
  .implies({ whenApproved: true })
  .conflicts('detach');
const ifIterationOption = ['--iteration <n>', 'only if the request is still at this iteration'] as const;
const reviewOptions = [iterationOption, ['-m, --message <text>', 'a comment on the review']] as const;

/** The options by which a writing command goes through a change request. */
export const proposeOptions: readonly Option[] = [
  ...optionSet('Publishing options', [
    whenApprovedOption,
    followOption,
    new Option('--propose', 'only open a change request; --message is its title').conflicts('emergency'),
    emergencyOption,
  ]),
  ...rolloutOptions,
];

export const changeRequestCommands: readonly Declaration[] = [
  {
    usage: 'requests',
    description: 'review and publish change requests',
    section: 'Change requests',
    // `list` would take it for a namespace, and its user would get no hint.
    isCommandName: (word) => word === 'revert',
    commands: [
      {
        usage: 'list [namespace]',
        description: 'list the change requests of a namespace or service, newest first',
        isDefault: true,
        kind: 'read',
        options: [
          new Option('--state <state>', 'which requests to list (open)').choices([...REQUEST_STATES, 'all']),
          ['--waiting', 'only requests on which you have to act'],
          limitOption,
        ],
        examples: ['requests list --waiting', 'requests list shop/prod --state all'],
        load: async () => (await import('./requests.ts')).list,
      },
      {
        usage: 'show <namespace> <number>',
        description: 'show the diff, the discussion and what is still needed',
        kind: 'read',
        options: [['--reveal', 'do not mask secrets']],
        examples: ['requests show shop/prod 1'],
        load: async () => (await import('./show.ts')).show,
      },
      {
        usage: 'edit <namespace> <number> [key] [value]',
        description: 'change one key of a request, without a value in $EDITOR, or its texts; voids its reviews',
        kind: 'write',
        options: [
          ['--file <file>', 'read the value from a file'],
          new Option('--type <type>', 'type of the value').choices(ENTRY_TYPES),
          new Option('--delete', 'propose to delete the entry').conflicts(['file', 'type']),
          new Option('--drop', 'take the key out of the request').conflicts(['file', 'type', 'delete', 'revision']),
          ['--revision <n>', 'base the change on this revision of the entry, 0 for none'],
          ['--title <text>', 'new title of the request'],
          ['--description <text>', 'new description of the request'],
          ['--depends-on <requests>', 'requests to publish first, as they are now: shared/prod#12,shop/dev#3, or "none"'],
          ['--ready', 'open a draft for review'],
          ifIterationOption,
        ],
        examples: [
          'requests edit shop/prod 1 db/pool 35',
          'requests edit shop/prod 1 legacy --drop',
          "requests edit shop/prod 1 --title 'Larger pool'",
        ],
        load: async () => (await import('./edit.ts')).edit,
      },
      {
        usage: 'update <namespace> <number>',
        description: 'base an out-of-date request on the current entries; voids its reviews',
        kind: 'write',
        options: [ifIterationOption, yesOption],
        examples: ['requests update shop/prod 1'],
        load: async () => (await import('./edit.ts')).update,
      },
      {
        usage: 'approve <namespace> <number>',
        description: 'approve a request',
        kind: 'write',
        options: reviewOptions,
        examples: ['requests approve shop/prod 1', "requests approve shop/prod 1 --iteration 2 -m 'Better now'"],
        load: async () => (await import('./requests.ts')).review('approve'),
      },
      {
        usage: 'request-changes <namespace> <number>',
        description: 'block a request until it is edited',
        kind: 'write',
        options: reviewOptions,
        examples: ["requests request-changes shop/prod 1 -m 'Too large'"],
        load: async () => (await import('./requests.ts')).review('request-changes'),
      },
      {
        usage: 'withdraw <namespace> <number>',
        description: 'withdraw your review',
        kind: 'write',
        options: reviewOptions,
        examples: ['requests withdraw shop/prod 1'],
        load: async () => (await import('./requests.ts')).review('withdraw'),
      },
      {
        usage: 'comment <namespace> <number> <text>',
        description: 'comment on a request',
        kind: 'write',
        examples: ["requests comment shop/prod 1 'Why 40?'"],
        load: async () => (await import('./requests.ts')).comment,
      },
      {
        usage: 'dismiss <namespace> <number> <user> <reason>',
        description: "dismiss a user's request for changes",
        kind: 'write',
        examples: ["requests dismiss shop/prod 1 ann 'On leave'"],
        load: async () => (await import('./requests.ts')).dismiss,
      },
      {
        usage: 'publish <namespace> <number>',
        description: 'publish an approved request; if it has a rollout plan, or the policy requires one, start the rollout and wait',
        kind: 'write',
        options: [
          ['--when-approved', 'publish as soon as it is approved, and do not wait'],
          followOption,
          ['--detach', 'do not wait for the end of a rollout'],
          emergencyOption,
          iterationOption,
          confirmOption,
        ],
        examples: ['requests publish shop/prod 1', 'requests publish shop/prod 1 --when-approved'],
        load: async () => (await import('./publish.ts')).publish,
      },
      {
        usage: 'close <namespace> <number>',
        description: 'close a request without publishing it',
        kind: 'write',
        examples: ['requests close shop/prod 1'],
        load: async () => (await import('./requests.ts')).act('close'),
      },
      {
        usage: 'reopen <namespace> <number>',
        description: 'reopen a closed request',
        kind: 'write',
        examples: ['requests reopen shop/prod 1'],
        load: async () => (await import('./requests.ts')).act('reopen'),
      },
      {
        usage: 'acknowledge <namespace> <number>',
        description: 'acknowledge an emergency publication',
        kind: 'write',
        examples: ['requests acknowledge shop/prod 1'],
        load: async () => (await import('./requests.ts')).act('acknowledge'),
      },
    ],
  },
];
