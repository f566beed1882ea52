/** Defines the commands that manage members, groups and routes. */
import { type Command, Option } from 'commander';
import { refuseSubcommand } from '../../cli-command.ts';
import type { Register } from '../../declaration.ts';
import { yesOption } from '../../shared-options.ts';

export function addShardCommands(command: Register, program: Command): void {
  const dryRun = ['--dry-run', 'only show what would move'] as const;
  const groups = program.command('groups').description('list and manage Raft groups');
  command('list', 'list the Raft groups and their replicas', async () => (await import('../cluster/status.ts')).groups, [], groups, {
    isDefault: true,
  });
  command(
    'create <group>',
    'create a Raft group',
    async () => (await import('./shards.ts')).createGroup,
    [['--nodes <ids>', 'only on these nodes, separated by commas'], dryRun, yesOption],
    groups,
  );
  command(
    'rm <group>',
    'retire a group that nothing routes to',
    async () => (await import('./shards.ts')).removeGroup,
    [dryRun, yesOption],
    groups,
  );
  const routes = program.command('routes').description('list and manage the routes from namespaces to groups');
  command('list', 'list the routes and the moves in progress', async () => (await import('./shards.ts')).routes, [], routes, {
    isDefault: true,
  });
  command(
    'set <prefix> <group>',
    'route a prefix to a group; what it covers moves there',
    async () => (await import('./shards.ts')).putRoute,
    [dryRun, yesOption],
    routes,
  );
  command('rm <prefix>', 'remove a route', async () => (await import('./shards.ts')).removeRoute, [dryRun, yesOption], routes);
  const move = program.command('move').description('move partitions between groups');
  move.hook('preSubcommand', (_, chosen) => {
    const [word = ''] = move.args;
    if (word !== chosen.name() && /^[a-z]/i.test(word)) refuseSubcommand(move);
  });
  command(
    'partitions <partitions> <group>',
    'move partitions (0-255, as in 0-15,32) to a group',
    async () => (await import('./shards.ts')).move,
    [dryRun, yesOption],
    move,
    { isDefault: true },
  );
  command('abort <move>', 'cancel a move', async () => (await import('./shards.ts')).abortMove, [yesOption], move);
  command('rebalance', 'spread the partitions evenly over the groups', async () => (await import('./shards.ts')).rebalance, [
    dryRun,
    yesOption,
  ]);
  command(
    'where [namespace]',
    'show which group stores a namespace, or which entry a path means',
    async () => (await import('./shards.ts')).where,
    [['--path <path>', 'a path of Consul’s protocol: namespace, "/" and key']],
  );
}

export function addMemberCommands(command: Register, program: Command): void {
  const peer = ['--peer <host:port>', 'address of its peer port, as the other nodes reach it'] as const;
  const url = ['--url <url>', 'base URL of its public port, as clients reach it'] as const;
  const members = program.command('members').description('list and manage the nodes of the cluster');
  command('list', 'list the nodes with their roles and lag', async () => (await import('../cluster/members.ts')).listMembers, [], members, {
    isDefault: true,
  });
  command(
    'add <id>',
    'add a node, and show how to start it',
    async () => (await import('../cluster/members.ts')).addMember,
    [
      new Option(...peer).makeOptionMandatory(),
      new Option(...url).makeOptionMandatory(),
      ['--replaces <id>', 'take the place of this member once it has caught up'],
    ],
    members,
  );
  command('rm <id>', 'remove a node permanently', async () => (await import('../cluster/members.ts')).removeMember, [yesOption], members);
  command(
    'replace <id>',
    'give a node whose disk is lost a new one, or let another node take its place',
    async () => (await import('../cluster/members.ts')).replaceMember,
    [['--by <id>', 'another node; without it the same one, with an empty disk'], peer, url, yesOption],
    members,
  );
}
