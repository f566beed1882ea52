/** Commands for the groups in which namespaces are stored: routes and moves. Every change shows its plan first. */
import type { Registry } from '../../../../lib/contract/schemas/shards.ts';
import { isGroupId } from '../../../../lib/contract/token.ts';
import type { ShardOptions, ShardOutcome } from '../../../../lib/client/resources/shards.ts';
import type { Answer } from '../../../../lib/client/types.ts';
import { flagOption, namespaceArgument, numberArgument, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, UsageError } from '../../exit.ts';
import { confirm } from '../../confirm.ts';
import type { Run } from '../../declaration.ts';
import { textTable } from '../../text-table.ts';
import { wherePath } from './consul-path.ts';
import { hint } from '../../hints.ts';

function groupArgument(text: string | undefined): string {
  if (text === undefined || !isGroupId(text)) throw new UsageError('a group is a lower-case letter, then at most 31 of a-z, 0-9 and "-"');
  return text;
}

function prefixArgument(text: string | undefined): string {
  return namespaceArgument(text?.replace(/^\//, '').replace(/\/\*$/, ''));
}

/** Prints the group that stores a namespace, or with `--path` the entry that a path names. */
export async function where(run: Run, [name]: readonly string[]): Promise<void> {
  const path = textOption(run, 'path');
  if (path !== undefined && name !== undefined) throw new UsageError('give a namespace or --path, not both');
  if (path !== undefined) return wherePath(run, path);
  const namespace = namespaceArgument(name);
  const { client, read, print } = await run.connect();
  const { data } = await client.shards.placement(namespace, read);
  await print(data, () => {
    const why =
      data.by === 'prefix'
        ? `by the route ${data.prefix ?? ''}`
        : data.by === 'move'
          ? `until the move ${data.move ?? ''} is done`
          : `by partition ${data.partition}`;
    return `${data.namespace} is in the group ${data.group}, ${why}.\n`;
  });
}

export async function routes(run: Run): Promise<undefined> {
  const { client, read, print } = await run.connect();
  const { data } = await client.shards.registry(read);
  await print(data, () => registryText(data));
}

function registryText({ epoch, groups, routes: prefixes, moves }: Registry): string {
  const parts = [`The registry is at epoch ${epoch}.`];
  const shares = groups.map(({ id, state, members, partitions, routes: count }) => [
    id,
    state,
    members === null ? 'all' : members.join(','),
    String(partitions),
    String(count),
  ]);
  parts.push(textTable(['GROUP', 'STATE', 'NODES', 'PARTITIONS', 'ROUTES'], shares));
  if (prefixes.length > 0)
    parts.push(
      textTable(
        ['PREFIX', 'GROUP'],
        prefixes.map(({ prefix, group }) => [prefix, group]),
      ),
    );
  if (moves.length > 0)
    parts.push(
      textTable(
        ['MOVE', 'FROM', 'TO', 'STEP', 'ROWS', 'BYTES'],
        moves.map(({ id, from, to, step, rows, bytes }) => [
          id,
          from,
          to,
          step ?? 'unknown',
          rows === null ? '-' : String(rows),
          bytes === null ? '-' : String(bytes),
        ]),
      ),
    );
  return parts.join('\n');
}

type SendChange = (connection: Connection, options: ShardOptions) => Promise<Answer<ShardOutcome>>;

/** Shows the plan of a change, asks for confirmation, and makes the change. */
async function runChange(run: Run, send: SendChange, prompt: string): Promise<undefined> {
  const connection = await run.connect();
  const { write, print } = connection;
  const dryRun = flagOption(run, 'dryRun');
  const shouldPrompt = !dryRun && !flagOption(run, 'yes') && run.io.stdin.isTerminal;
  if (shouldPrompt) {
    const { data: plan } = await send(connection, { ...write, dryRun: true });
    if (!(await confirm(run, `${outcomeText(plan)}${prompt}?`))) throw new CommandError('nothing was changed');
  }
  const { data } = await send(connection, { ...write, dryRun });
  await print(data, () => outcomeText(data));
}

function outcomeText(outcome: ShardOutcome): string {
  const moves = outcome.plan
    ? outcome.moves.map(({ from, to, entries, rows, bytes }) => `${from} to ${to}: ${entries} entries, ${rows} revisions, ${bytes} bytes`)
    : outcome.moves.map(({ id, from, to }) => `${id}: ${from} to ${to}`);
  const heading = outcome.plan
    ? moves.length === 0
      ? 'No data would move.'
      : 'This would move'
    : moves.length === 0
      ? `Done, version ${outcome.version}.`
      : `Announced, version ${outcome.version}. The data follows; see ${hint('routes')}`;
  return `${[heading, ...moves.map((line) => `  ${line}`)].join('\n')}\n`;
}

export async function createGroup(run: Run, [name]: readonly string[]): Promise<undefined> {
  const id = groupArgument(name);
  const members = textOption(run, 'nodes')?.split(',');
  if (members === undefined && run.flags['node'] !== undefined)
    await run.io.stderr.write('confman: --node only selects the node that responds; --nodes puts the group on chosen ones\n');
  const body = { id, ...(members === undefined ? {} : { members }) };
  return runChange(run, ({ client }, options) => client.shards.createGroup(body, options), `Start the group ${id}`);
}

export async function removeGroup(run: Run, [name]: readonly string[]): Promise<undefined> {
  const id = groupArgument(name);
  return runChange(run, ({ client }, options) => client.shards.deleteGroup(id, options), `Retire the group ${id} permanently`);
}

export async function putRoute(run: Run, [name, to]: readonly string[]): Promise<undefined> {
  const [prefix, group] = [prefixArgument(name), groupArgument(to)];
  return runChange(run, ({ client }, options) => client.shards.putRoute({ prefix, group }, options), `Route ${prefix} to ${group}`);
}

export async function removeRoute(run: Run, [name]: readonly string[]): Promise<undefined> {
  const prefix = prefixArgument(name);
  return runChange(run, ({ client }, options) => client.shards.deleteRoute(prefix, options), `Remove the route ${prefix}`);
}

/** Parses partitions such as `0-15,32`: numbers and ranges. */
function partitionsArgument(text: string): number[] {
  return text.split(',').flatMap((part) => {
    const [first = '', last = first] = part.split('-');
    const [from, to] = [numberArgument(first, 'a partition', 0, 255), numberArgument(last, 'a partition', 0, 255)];
    if (to < from) throw new UsageError(`${part} ends before it begins`);
    return Array.from({ length: to - from + 1 }, (_, at) => from + at);
  });
}

export async function move(run: Run, [numbers = '', group]: readonly string[]): Promise<undefined> {
  const [partitions, to] = [partitionsArgument(numbers), groupArgument(group)];
  return runChange(run, ({ client }, options) => client.shards.movePartitions({ partitions, to }, options), `Move them to ${to}`);
}

export async function abortMove(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  return runChange(run, ({ client }, options) => client.shards.abortMove(id, options), `Cancel the move ${id}`);
}

export async function rebalance(run: Run): Promise<undefined> {
  return runChange(run, ({ client }, options) => client.shards.rebalance(options), 'Rebalance');
}
