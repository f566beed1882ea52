/** Names the writes that a plan overwrites, such as a fix by hand that the files do not have yet. Those of `apply` and the caller's own are left out. */
import { isConfmanError } from '../../../lib/client/errors.ts';
import { isApplyId } from '../../../lib/contract/stops.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import type { Connection } from '../connect.ts';
import { preview } from '../text-table.ts';
import { nullIfUnavailable } from './linked.ts';
import { type Plan, isUncompared, keepsValue, planReads } from './plan.ts';
import type { Note } from './source.ts';

const KEYS_NAMED_MAX = 5;
const MESSAGE_CHARS = 60;
const READS_AT_ONCE = 16;

type LastWrite = Readonly<Record<'namespace' | 'key' | 'version' | 'author' | 'message' | 'time', string>> & {
  readonly mayBeEqual?: boolean;
};

/** The audit log has the request id of a write, and for a publication that of the call which opened its request. */
async function isFromApply({ client, compare }: Connection, { namespace, key, version, time }: LastWrite): Promise<boolean> {
  try {
    const to = new Date(Date.parse(time) + 1).toISOString();
    const write = (await client.audit({ ...compare, namespace, key, from: time, to }).all()).find((event) => event.version === version);
    const { change, request } = write ?? {};
    const openings =
      change === undefined || request === undefined
        ? []
        : await client.audit({ ...compare, namespace, change, action: 'request.opened' }).all();
    return isApplyId((openings.find((event) => event.request === request) ?? write)?.requestId ?? '');
  } catch (error) {
    if (isConfmanError(error, 'forbidden')) return false;
    throw error;
  }
}

/** Returns the deletions of the keys that a plan adds again. */
async function undoneDeletions(connection: Connection, changes: Plan['changes']): Promise<readonly LastWrite[]> {
  const additions = groupBy(
    changes.filter(({ now }) => now === null),
    ({ namespace }) => namespace,
  );
  const deletions = await mapConcurrently([...additions], READS_AT_ONCE, async ([namespace, added]) => {
    const keys = new Set(added.map(({ operation }) => operation.key));
    const deleted = await connection.client.config.deleted(namespace, planReads(connection)).all().catch(nullIfUnavailable);
    return deleted?.filter(({ key }) => keys.has(key)) ?? [];
  });
  return deletions.flat();
}

/** Returns one note for each such write. */
export async function overwriteNotes(connection: Connection, { changes }: Plan): Promise<readonly Note[]> {
  const { client, read } = connection;
  const replaced = changes.flatMap((change): LastWrite | [] => {
    const { now } = change;
    return now === null || keepsValue(change)
      ? []
      : { ...now, mayBeEqual: isUncompared(change), author: now.updatedBy, time: now.updatedAt };
  });
  const overwritten = [...replaced, ...(await undoneDeletions(connection, changes))];
  if (overwritten.length === 0) return [];
  const { actor } = (await client.signIn.whoAmI({ ...read, session: false })).data;
  const foreign = overwritten.filter(({ author }) => author !== actor.name);
  const writes = await mapConcurrently(
    [...groupBy(foreign, ({ namespace, version }) => `${namespace} ${version}`).values()],
    READS_AT_ONCE,
    async (entries) => (entries[0] !== undefined && (await isFromApply(connection, entries[0])) ? [] : entries),
  );
  return writes.flatMap((entries) => {
    const keys = joinTruncated(
      entries.map(({ key, mayBeEqual }) => (mayBeEqual === true ? `${key} (if it differs)` : key)),
      KEYS_NAMED_MAX,
    );
    return entries.slice(0, 1).map(({ namespace, version, author, message }) => ({
      path: namespace,
      text: `this overwrites ${keys}, last changed by ${author} in ${version}${message === '' ? '' : `: ${preview(message, MESSAGE_CHARS)}`}`,
    }));
  });
}
