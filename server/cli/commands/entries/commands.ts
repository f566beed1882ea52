import { Option } from 'commander';
import { ENTRY_TYPES } from '../../../../lib/contract/model.ts';
import {
  allowOptions,
  allowStaleOption,
  confirmOption,
  dryRunOption,
  exitCodeOption,
  limitOption,
  messageOption,
  repeatedOption,
  revealOption,
  yesOption,
} from '../../shared-options.ts';
import { proposeOptions } from '../change-requests/commands.ts';
import { get } from './get.ts';
import type { Declaration } from '../../declaration.ts';

const typeOption = new Option('--type <type>', 'type of the value; without it an entry keeps its type').choices(ENTRY_TYPES);
const ifMatchOption = ['--if-match <version>', 'only if the entry is at this version'] as const;
const keepOption = repeatedOption('--keep <key>', 'leave this key as it is, in all namespaces; may be given several times');
const keepInOption = repeatedOption(
  '--keep-in <namespace:key>',
  'leave one entry as it is, or a namespace without ":key"; may be given several times',
);
const undoOptions = [keepOption, keepInOption, ...allowOptions, dryRunOption, confirmOption, messageOption, yesOption, ...proposeOptions];

export const entryCommands: readonly Declaration[] = [
  {
    usage: 'get <namespace> <key>',
    description: 'print a value exactly as it is stored',
    section: 'Entries',
    kind: 'read',
    options: [
      ['--revision <n>', 'an old revision'],
      ['--own', 'do not fall back on an inherited value'],
      new Option('--description', 'print the description instead of the value').conflicts('revision'),
      allowStaleOption,
    ],
    examples: ['get shop/prod db/pool', 'get shop/prod db/pool --min-version 4:464'],
    // Scripts call it in loops, and another file to load would cost more than its code costs other commands.
    load: () => Promise.resolve(get),
  },
  {
    usage: 'put <namespace> <key> [value]',
    description: 'store a value; "-" reads it from standard input; an equal value makes no revision',
    section: 'Entries',
    kind: 'write',
    options: [
      ['--file <file>', 'read the value from a file'],
      typeOption,
      ['--description <text>', 'what the key is for; without a value only this is changed, and no client restarts'],
      messageOption,
      ifMatchOption,
      ['--create', 'only if there is no such entry'],
      ['--dry-run', 'only validate'],
      yesOption,
      ...proposeOptions,
    ],
    details: 'To store a secret, first add its key to the restricted keys: policy set NAMESPACE restricted=KEY,...',
    examples: [
      "put shop/prod db/pool 30 --type number -m 'More load'",
      'put shop/prod limits.json --file limits.json --type json',
      "put shop/prod db/pool --description 'Connections per instance'",
      'put shop/prod db/pool 40 --when-approved',
      'put shop/prod db/pool 40 --rollout',
    ],
    load: async () => (await import('./put.ts')).put,
  },
  {
    usage: 'set <namespace> <key=value...>',
    description: 'store several values in one atomic batch; a value is all that follows the first "="',
    section: 'Entries',
    kind: 'write',
    options: [typeOption, messageOption, ['--dry-run', 'only validate'], yesOption, ...proposeOptions],
    examples: ['set shop/prod db/pool=30 db/host=db.internal', 'set shop/prod db/pool=40 db/timeout=5 --when-approved'],
    load: async () => (await import('./set.ts')).set,
  },
  {
    usage: 'rm <namespace> [keys...]',
    description: 'delete entries atomically, or with --recursive a namespace with all of them',
    section: 'Entries',
    kind: 'write',
    options: [
      messageOption,
      ifMatchOption,
      ['--recursive', 'delete the namespace and its entries'],
      confirmOption,
      yesOption,
      ...proposeOptions,
    ],
    examples: ['rm shop/prod db/pool', 'rm shop/prod --recursive --confirm shop/prod'],
    load: async () => (await import('./rm.ts')).rm,
  },
  {
    usage: 'ls [namespace]',
    description: 'list namespaces, or the entries of one; "shop/" lists the namespaces below shop',
    section: 'Entries',
    kind: 'read',
    options: [
      ['--prefix <text>', 'only names that start with this'],
      ['--values', 'with the values'],
      ['--own', 'without inherited entries'],
      limitOption,
      revealOption,
    ],
    examples: ['ls shop/prod --values', 'ls shop/'],
    load: async () => (await import('./ls.ts')).ls,
  },
  {
    usage: 'edit <namespace> <key>',
    description: 'change a value in $EDITOR; fails, and keeps your text, if the entry changed meanwhile',
    section: 'Entries',
    documentedAfter: 'set',
    kind: 'update',
    options: [typeOption, messageOption, yesOption, ...proposeOptions],
    examples: ['edit shop/prod db/pool'],
    load: async () => (await import('./edit.ts')).edit,
  },
  {
    usage: 'history <namespace> [key]',
    description: 'list what changed in a service or namespace, or the revisions of an entry',
    section: 'History and rollback',
    kind: 'read',
    options: [limitOption, revealOption],
    examples: ['history shop', 'history shop/prod db/pool'],
    load: async () => (await import('./history.ts')).history,
  },
  {
    usage: 'diff <namespace> [key] [from] [to]',
    description:
      'compare two revisions of an entry, by default the last two, or show one change; with a second namespace in place of the key, the same as diff-env',
    section: 'History and rollback',
    kind: 'read',
    options: [
      ['--change <version>', 'instead of a key: all values of this change, by its version or id'],
      ['--file <file>', 'compare with a file instead'],
      revealOption,
    ],
    examples: ['diff shop/prod db/pool 1 2', 'diff shop --change 4:464', 'diff shop/staging shop/prod'],
    load: async () => (await import('./diff.ts')).diff,
  },
  {
    usage: 'revert <namespace> [change]',
    alias: 'undo',
    description: 'undo one change, by its version or id; by default the newest running or waiting rollout, or else the latest change',
    section: 'History and rollback',
    kind: 'update',
    options: [
      repeatedOption('--only <key>', 'undo only this key; without a change, in its latest one; may be given several times'),
      ['--request <number>', 'instead of a version: the change of this published, running or waiting request'],
      ...undoOptions,
    ],
    examples: [
      'revert shop/prod --dry-run',
      'revert shop/prod --only db/pool',
      'revert shop/prod --request 7 --yes --when-approved',
      "revert shop/prod 4:464 --yes --emergency 'Checkout is down'",
    ],
    load: async () => (await import('./undo.ts')).revert,
  },
  {
    usage: 'restore <namespace> [key] [revision]',
    description: 'roll back an entry to a revision, or a namespace without its secrets to a version or time',
    section: 'History and rollback',
    kind: 'write',
    options: [
      ['--to <version|time>', 'without a key: a version, a duration such as 10m, or a time with its zone'],
      ifMatchOption,
      ...undoOptions,
    ],
    examples: ['restore shop/prod --to 2026-03-01T12:00:00Z', "restore shop/prod db/pool 1 -m 'Roll back'"],
    load: async () => (await import('./undo.ts')).restore,
  },
  {
    usage: 'deleted <namespace>',
    description: 'list deleted keys with the revision that deleted them; revert --only brings one back',
    section: 'History and rollback',
    kind: 'read',
    options: [['--prefix <text>', 'only keys that start with this'], limitOption],
    examples: ['deleted shop/prod'],
    load: async () => (await import('./deleted.ts')).deleted,
  },
  {
    usage: 'watch [namespace]',
    description: 'print changes as they happen',
    section: 'Entries',
    documentedAfter: 'search',
    kind: 'watch',
    options: [
      ['--subtree', 'the namespaces below it, too'],
      ['--prefix <text>', 'only keys that start with this'],
      ['--since <version>', 'continue after this version'],
      ['--values', 'with the values'],
      revealOption,
    ],
    examples: ['watch shop --subtree --values'],
    load: async () => (await import('./watch.ts')).watch,
  },
];

export const searchCommands: readonly Declaration[] = [
  {
    usage: 'search <text>',
    description: 'find entries by key or value',
    section: 'Entries',
    kind: 'read',
    options: [
      ['--in <where>', 'key, value, or key,value'],
      ['--prefix <text>', 'only keys that start with this'],
      limitOption,
      revealOption,
    ],
    examples: ['search db.internal --in value'],
    load: async () => (await import('./search.ts')).search,
  },
];

export const environmentCommands: readonly Declaration[] = [
  {
    usage: 'diff-env <from> <to> [keys...]',
    description: 'compare two namespaces, such as staging and production',
    section: 'Environments and policies',
    kind: 'read',
    options: [['--all', 'also show equal entries'], ['--own', 'compare own entries, without inherited values'], exitCodeOption],
    examples: ['diff-env shop/staging shop/prod'],
    load: async () => (await import('./diff-env.ts')).diffEnv,
  },
  {
    usage: 'promote <from> <to> [keys...]',
    description:
      'copy the named keys to another namespace atomically; without keys, a terminal asks about each difference, and a script exits with 2',
    section: 'Environments and policies',
    kind: 'update',
    options: [
      ['--create', 'create the target if it does not exist; without keys, fill a target that has no entries and no sources'],
      repeatedOption(
        '--with-secrets <key>',
        'confirm that the secret fields of this named document change too; may be given several times',
      ),
      ...allowOptions,
      dryRunOption,
      confirmOption,
      messageOption,
      yesOption,
      ...proposeOptions,
    ],
    details:
      'Without keys, --dry-run only shows the differences, and --create leaves out secrets, inherited values and environment-specific keys.',
    examples: [
      'promote shop/staging shop/prod db/pool --yes',
      'promote shop/staging shop/prod database --with-secrets database --yes',
      'promote shop/staging shop/prod --dry-run',
      'promote shop/staging shop/qa --create --yes',
    ],
    load: async () => (await import('./promote.ts')).promote,
  },
];
