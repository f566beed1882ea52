import { printVersion } from '../../version.ts';
import type { Declaration } from '../../declaration.ts';

export const localToolCommands: readonly Declaration[] = [
  {
    usage: 'token',
    description: 'manage the version token that is saved between commands',
    section: 'Local tools',
    commands: [
      {
        usage: 'show',
        description: 'print the saved version token, to pass it to another process',
        kind: 'token',
        examples: ['token show'],
        load: async () => (await import('./token.ts')).showToken,
      },
      {
        usage: 'set <version>',
        description: 'make later commands require this version as well',
        kind: 'token',
        examples: ['token set 0a0b0c0d.00000001/4:464'],
        load: async () => (await import('./token.ts')).setToken,
      },
      {
        usage: 'clear',
        description: 'delete the saved version token',
        kind: 'token',
        examples: ['token clear'],
        load: async () => (await import('./token.ts')).clearToken,
      },
    ],
  },
  {
    usage: 'config',
    description: 'check settings',
    section: 'Local tools',
    commands: [
      {
        usage: 'check',
        description: 'validate the settings of a node (or, with --client, of commands), and print those that are set and where',
        kind: 'settings',
        options: [
          ['--client', 'the settings of commands instead'],
          ['--all', 'also print the defaults, as JSON and YAML always do'],
        ],
        examples: ['config check --client', 'config check --config node.yaml'],
        load: async () => (await import('./config-check.ts')).rejectMisplacedFlags,
      },
    ],
  },
  {
    usage: 'completion <shell>',
    description: 'print a completion script for bash, zsh or fish',
    section: 'Local tools',
    kind: 'local',
    examples: ['completion bash'],
    load: async (program) => (await import('./completion.ts')).completion(program()),
  },
  {
    usage: 'version',
    description: 'print the version of this program; status shows those of the nodes',
    section: 'Local tools',
    kind: 'local',
    examples: ['version'],
    load: async () => printVersion,
  },
];
