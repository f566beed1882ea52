/** Shows instances that do not run the current values. */
import { CONDITION_LABELS, conditionLine, unavailableLine } from '../../../../lib/changes/restart-text.ts';
import { isConfmanError, isNotFound } from '../../../../lib/client/errors.ts';
import { detailsText, rolloutText, runningText, statusText } from '../../../../lib/changes/client-text.ts';
import { countIn } from '../../../../lib/contract/client-status.ts';
import { CONDITIONS } from '../../../../lib/contract/restarts.ts';
import type { Restarts } from '../../../../lib/contract/schemas/restarts.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import { keyArgument, namespaceArgument } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { ago } from '../../text-table.ts';
import { hint } from '../../hints.ts';

const NAMES_SHOWN_MAX = 3;
/** A short timeout, because the status of a cluster is needed most when it responds slowly. */
const STATUS_TIMEOUT_MS = 3000;

/** Undefined if the nodes are of a release without pacing, and null if they do not respond. */
export async function restartsOf({ client, read }: Connection, namespace?: string): Promise<Restarts | null | undefined> {
  try {
    return (await client.restarts.status({ ...read, namespace, session: false, timeoutMs: STATUS_TIMEOUT_MS })).data;
  } catch (error) {
    if (!isConfmanError(error) || error.code === 'aborted') throw error;
    return isNotFound(error) ? undefined : null;
  }
}

/**
 * Names the sources that have a rollout, or for whose values the instances of a consumer wait.
 *
 * @param action the command to suggest for a rollout
 */
export function sourceLines(restarts: Restarts | null | undefined, action = 'status'): readonly string[] {
  return (restarts?.sources ?? []).flatMap(({ namespace, rollout, instances }) => [
    ...(rollout === null ? [] : [`the source ${namespace} is rolling out #${rollout}: ${hint(`rollout ${action}`, namespace)}`]),
    ...CONDITIONS.flatMap((condition) => {
      const names = instances.filter((one) => one.condition === condition).map(({ name }) => name);
      return names.length === 0
        ? []
        : `${CONDITION_LABELS[condition]} in the source ${namespace}: ${joinTruncated(names, NAMES_SHOWN_MAX)}`;
    }),
  ]);
}

export async function printNotes({ io }: Run, lines: readonly string[]): Promise<void> {
  for (const line of lines) await io.stderr.write(`confman: ${line}\n`);
}

/** No lines if all instances are up to date. @param showsNamespace whether the instances are of several namespaces */
export function restartLines(restarts: Restarts | null | undefined, showsNamespace = false): readonly string[] {
  if (restarts === undefined) return [];
  if (restarts === null) return ['it is unknown whether instances wait, are down or run on last known good values'];
  const lines = [
    unavailableLine(restarts.unavailable, showsNamespace) ?? [],
    ...CONDITIONS.flatMap((condition) => conditionLine(restarts, condition, showsNamespace) ?? []),
    ...sourceLines(restarts),
  ].flat();
  return lines.length === 0 || restarts.missing.length === 0
    ? lines
    : [...lines, `instances of ${restarts.missing.join(', ')} are not counted`];
}

export async function clients(run: Run, [namespaceText, keyText]: readonly string[]): Promise<undefined> {
  const [namespace, key] = [namespaceArgument(namespaceText), keyText === undefined ? undefined : keyArgument(keyText)];
  const connection = await run.connect();
  const { client, read, print } = connection;
  const [{ data }, restarts] = await Promise.all([client.readers.list(namespace, { ...read, key }), restartsOf(connection, namespace)]);
  const { readers, statuses, missing, rollouts = [] } = data;
  await print({ ...data, sources: restarts?.sources, unavailable: restarts?.unavailable }, () => ({
    header: ['CLIENT', 'STATUS', 'IN USE', 'LAST REPORT'],
    rows: readers.map((row) => [
      row.name,
      statusText(row, namespace) + detailsText(row),
      runningText(row, namespace),
      row.reportedAt === null ? '-' : ago(row.reportedAt, Date.now()),
    ]),
  }));
  const unlistedCount = countIn({ ...statuses }) - readers.length;
  if (unlistedCount > 0) await run.io.stderr.write(`confman: ${unlistedCount} more are not listed\n`);
  if (missing.length > 0) await run.io.stderr.write(`confman: clients of ${missing.join(', ')} are not listed: no response\n`);
  const own = rollouts.filter((one) => one.namespace === namespace);
  await printNotes(run, [...own.map((one) => rolloutText(one, namespace)), ...sourceLines(restarts)]);
}
