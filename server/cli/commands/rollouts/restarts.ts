/** Shows instances that do not run the current values, and releases those that are held back. */
import { CONDITION_LABELS, IDLE_TEXT, conditionLine, downOnHold, fixText, unavailableLine } from '../../../../lib/changes/restart-text.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { isConfmanError, isNotFound } from '../../../../lib/client/errors.ts';
import { detailsText, rolloutText, runningText, statusText } from '../../../../lib/changes/client-text.ts';
import { countIn } from '../../../../lib/contract/client-status.ts';
import { CONDITIONS } from '../../../../lib/contract/restarts.ts';
import type { RestartHold, Restarts } from '../../../../lib/contract/schemas/restarts.ts';
import { joinTruncated, truncateList } from '../../../../lib/kernel/truncate.ts';
import { keyArgument, namespaceArgument, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { ago, printable } from '../../text-table.ts';
import { hint, nodeText } from '../../hints.ts';

const HOLDS_SHOWN_MAX = 10;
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

function adviceLines(
  namespace: string,
  { service, keys, undo, idle }: Pick<RestartHold, 'service' | 'keys' | 'undo' | 'idle'>,
): readonly string[] {
  const command = hint('rollout release', namespace, '--service', service);
  if (idle === true) return [`  ${IDLE_TEXT}: ${command}`];
  return [
    undo === undefined ? `  Find the write: ${hint('history', namespace)}` : `  Undo the write: ${nodeText(undo, [undo])}`,
    `  ${fixText(keys)}: ${command}`,
  ];
}

export function holdLines(restarts: Restarts | null | undefined): readonly string[] {
  const holds = restarts?.holds ?? [];
  const titles = truncateList(
    holds.map(({ namespace, status }) => `${namespace}: ${status}`),
    HOLDS_SHOWN_MAX,
  );
  const advice = holds.slice(0, HOLDS_SHOWN_MAX).map((hold) => adviceLines(hold.namespace, hold));
  return titles.flatMap((title, at) => [title, ...(advice[at] ?? [])]);
}

/**
 * Names the sources that have a rollout or a hold for the instances of a consumer.
 *
 * @param action the command to suggest for a rollout
 */
export function sourceLines(restarts: Restarts | null | undefined, action = 'status'): readonly string[] {
  return (restarts?.sources ?? []).flatMap(({ namespace, rollout, heldServices, holds, instances }) => [
    ...(rollout === null ? [] : [`the source ${namespace} is rolling out #${rollout}: ${hint(`rollout ${action}`, namespace)}`]),
    ...(heldServices.length === 0 ? [] : [`the source ${namespace} has a hold on ${joinTruncated(heldServices, HOLDS_SHOWN_MAX)}`]),
    ...(holds ?? heldServices.map((service) => ({ service }))).slice(0, HOLDS_SHOWN_MAX).flatMap((hold) => adviceLines(namespace, hold)),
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
  if (restarts === null) return ['it is unknown whether instances are held back or on last known good values'];
  const lines = [
    ...holdLines(restarts),
    unavailableLine(restarts.unavailable, showsNamespace) ?? [],
    ...CONDITIONS.flatMap((condition) => conditionLine(restarts, condition, showsNamespace) ?? []),
    ...sourceLines(restarts),
  ].flat();
  return lines.length === 0 || restarts.missing.length === 0
    ? lines
    : [...lines, `instances of ${restarts.missing.join(', ')} are not counted`];
}

/** @param restarts the state before the release */
function releaseEffect(restarts: Restarts | null | undefined, service: string | undefined): string {
  const downText = printable(unavailableLine(downOnHold(restarts, service)) ?? '');
  return downText === ''
    ? '; one instance per service tries the values again, and another failure holds back the rest'
    : `, but no instance tries the values while those that are down use up maxUnavailable\n${downText}. Repair or stop them, or write a fix`;
}

export async function release(run: Run, [namespaceText]: readonly string[]): Promise<undefined> {
  const [namespace, service] = [namespaceArgument(namespaceText), textOption(run, 'service')];
  const connection = await run.connect();
  const { client, write, print } = connection;
  const before = await restartsOf(connection, namespace);
  const { data } = await client.restarts.release(namespace, { ...write, service });
  await print(data, () =>
    data.released === 0
      ? `${namespace}: nothing was released, because ${service === undefined ? 'no service is' : 'that service is not'} on hold\n`
      : `${namespace}: released ${countOf(data.released, 'hold')}${releaseEffect(before, service)}\n`,
  );
  // The release may have freed the instances, but no hold of a source.
  await printNotes(run, sourceLines(before && { ...before, sources: before.sources?.map((source) => ({ ...source, instances: [] })) }));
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
