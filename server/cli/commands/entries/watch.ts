import { isConfmanError } from '../../../../lib/client/errors.ts';
import { flagOption, namespaceArgument, textOption, versionOption, warnOfOptions } from '../../arguments.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { changeMasker } from '../../masking.ts';
import { streamClient } from '../../named-node.ts';
import { preview } from '../../text-table.ts';
import type { WatchChange, WatchEvent } from '../../../../lib/contract/schemas/audit.ts';
import type { OutputFormat } from '../../../libraries/config/client-table.ts';
import type { Output } from '../../output.ts';
import type { Run } from '../../declaration.ts';

/** Prints one line per change, or one JSON document per line, until interrupted. */
export async function watch(run: Run, [namespaceText]: readonly string[]): Promise<undefined> {
  const namespace = namespaceText === undefined ? undefined : namespaceArgument(namespaceText);
  if (!flagOption(run, 'values')) await warnOfOptions(run, ['reveal'], 'without --values');
  const connection = await run.connect();
  const { read, output } = connection;
  const mask = (output ?? 'table') === 'table' && !flagOption(run, 'reveal') ? changeMasker(connection) : undefined;
  try {
    const client = await streamClient(run, connection);
    for await (const item of client.watch({
      ...read,
      restricted: 'omit',
      namespace,
      subtree: flagOption(run, 'subtree'),
      prefix: textOption(run, 'prefix'),
      since: versionOption(run, 'since'),
      values: flagOption(run, 'values'),
    })) {
      if (item.type === 'compacted') throw new CommandError(`${item.message}; list again and watch from there`, EXIT.conflict);
      if (item.type !== 'change') continue;
      const changes = (await mask?.(item.change.changes)) ?? item.change.changes;
      await printChange(run.io.stdout, { ...item.change, changes: [...changes] }, item.token, output);
    }
  } catch (error) {
    // An interruption is the normal end of a watch.
    if (!isConfmanError(error, 'aborted')) throw error;
  }
}

async function printChange(stdout: Output, change: WatchEvent, token: string, output: OutputFormat | null): Promise<void> {
  if (output === 'json') return stdout.writeJson(`${JSON.stringify({ token, ...change })}\n`);
  if (output === 'yaml') return stdout.write(`---\n${(await import('../../yaml.ts')).stringify({ token, ...change })}`);
  const message = change.message === '' ? '' : `: ${preview(change.message, 80)}`;
  return stdout.write(change.changes.map((one) => `${change.version}  ${describe(one)}  by ${change.actor}${message}\n`).join(''));
}

function describe({ op, namespace, key, value, revision, count }: WatchChange): string {
  switch (op) {
    case 'put':
      return `put ${namespace} ${key ?? ''} revision ${revision ?? ''}${value === undefined || value === null ? '' : ` = ${preview(value, 60)}`}`;
    case 'delete':
      return `delete ${namespace} ${key ?? ''}`;
    case 'delete-namespace':
      return `delete ${namespace} with ${count ?? 0} entries`;
  }
}
