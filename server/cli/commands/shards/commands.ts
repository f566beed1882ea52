import { yesOption } from '../../shared-options.ts';
import type { Declaration } from '../../declaration.ts';

const previewOption = ['--dry-run', 'only show what would move'] as const;

export const shardCommands: readonly Declaration[] = [
  {
    usage: 'groups',
    description: 'list and manage Raft groups',
    section: 'Sharding',
    commands: [
      {
        usage: 'list',
        description: 'list the Raft groups and their replicas',
        isDefault: true,
        kind: 'read',
        examples: ['groups list'],
        load: async () => (await import('../cluster/status.ts')).groups,
      },
      {
        usage: 'create <group>',
        description: 'create a Raft group',
        kind: 'write',
        options: [['--nodes <ids>', 'only on these nodes, separated by commas'], previewOption, yesOption],
        examples: ['groups create payments'],
        load: async () => (await import('./shards.ts')).createGroup,
      },
      {
        usage: 'rm <group>',
        description: 'retire a group that nothing routes to',
        kind: 'write',
        options: [previewOption, yesOption],
        examples: ['groups rm payments'],
        load: async () => (await import('./shards.ts')).removeGroup,
      },
    ],
  },
  {
    usage: 'routes',
    description: 'list and manage the routes from namespaces to groups',
    section: 'Sharding',
    commands: [
      {
        usage: 'list',
        description: 'list the routes and the moves in progress',
        isDefault: true,
        kind: 'read',
        examples: ['routes list'],
        load: async () => (await import('./shards.ts')).routes,
      },
      {
        usage: 'set <prefix> <group>',
        description: 'route a prefix to a group; what it covers moves there',
        kind: 'write',
        options: [previewOption, yesOption],
        examples: ['routes set teams/payments payments --dry-run'],
        load: async () => (await import('./shards.ts')).putRoute,
      },
      {
        usage: 'rm <prefix>',
        description: 'remove a route',
        kind: 'write',
        options: [previewOption, yesOption],
        examples: ['routes rm teams/payments'],
        load: async () => (await import('./shards.ts')).removeRoute,
      },
    ],
  },
  {
    usage: 'move',
    description: 'move partitions between groups',
    section: 'Sharding',
    isCommandName: (word) => /^[a-z]/i.test(word),
    commands: [
      {
        usage: 'partitions <partitions> <group>',
        description: 'move partitions (0-255, as in 0-15,32) to a group',
        isDefault: true,
        kind: 'write',
        options: [previewOption, yesOption],
        examples: ['move partitions 0-15 payments'],
        load: async () => (await import('./shards.ts')).move,
      },
      {
        usage: 'abort <move>',
        description: 'cancel a move',
        kind: 'write',
        options: [yesOption],
        examples: ['move abort m7'],
        load: async () => (await import('./shards.ts')).abortMove,
      },
    ],
  },
  {
    usage: 'rebalance',
    description: 'spread the partitions evenly over the groups',
    section: 'Sharding',
    kind: 'write',
    options: [previewOption, yesOption],
    examples: ['rebalance --dry-run'],
    load: async () => (await import('./shards.ts')).rebalance,
  },
  {
    usage: 'where [namespace]',
    description: 'show which group stores a namespace, or which entry a path means',
    section: 'Sharding',
    kind: 'read',
    options: [['--path <path>', 'a path of Consul’s protocol: namespace, "/" and key']],
    examples: ['where --path shop/prod/db/pool', 'where shop/prod'],
    load: async () => (await import('./shards.ts')).where,
  },
];
