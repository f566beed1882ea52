/**
 * Erases a text from messages, change requests and descriptions. The text must not be stored, so nobody can finish a redaction that fails:
 * its caller repeats it.
 */
import type { GroupClient } from '../../jobs/group-client.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { REDACTION_PLACES_MAX } from '../../../lib/contract/redaction.ts';
import type { Redaction, RedactionRequest } from '../../../lib/contract/schemas/redaction.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { isMoving } from '../../shards/changes.ts';
import type { TextCursor, TextRow, TextTable } from '../../state/redaction/types.ts';
import type { QueryResult, Query, StateReadResult } from '../../state/types.ts';
import { markProposed } from '../../services/routing/lag.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Call, ReadResult, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { requireStillAuthorized } from '../../services/reauthorize.ts';
import { countOf } from '../../../lib/kernel/count-of.ts';

/**
 * Maximum number of searches of one group. A publication can copy a title while it is being masked, so the last search has to find nothing.
 */
const PASSES_MAX = 5;
/** A redaction goes on when its caller disconnects, so that it also finishes in a large cluster. */
const REDACTION_MS = 600_000;

type Location = Redaction['places'][number];
type Rows = QueryResult<'textRows'>['rows'];

const KINDS: Readonly<Record<TextTable, Location['kind'] | null>> = {
  idempotency: null,
  change_requests: 'change-request',
  request_steps: 'change-request',
  request_changes: 'change-request',
  descriptions: 'description',
  description_history: 'description',
  namespaces: 'description',
  documents: 'policy-or-rule',
  revisions: 'history',
  audit: 'audit',
  archived_events: 'audit',
};

class Tally {
  readonly #locations = new Map<string, Location>();
  total = 0;

  add(rows: Rows): void {
    for (const { table, namespace } of rows) {
      const kind = KINDS[table];
      if (kind === null) continue;
      const name = `${kind} ${namespace ?? ''}`;
      this.#locations.set(name, { kind, namespace, count: (this.#locations.get(name)?.count ?? 0) + 1 });
      this.total += 1;
    }
  }

  result(dryRun: boolean): Redaction {
    const places = [...this.#locations.values()].toSorted((a, b) => b.count - a.count);
    return { dryRun, total: this.total, places: places.slice(0, REDACTION_PLACES_MAX) };
  }
}

function unavailableError(group: string): ServiceError {
  return new ServiceError('no-leader', `the group ${group} is unavailable and may still have the text: retry when it is back`, {
    retryAfterMs: 1000,
  });
}

/** Reads the groups, with `default` last. A move could carry a text past the search, so none may run. */
async function readGroups(services: Services, call: Call): Promise<ReadResult<{ readonly epoch: number; readonly groups: string[] }>> {
  const read = await services.reads.readCluster({ type: 'registry' }, linearizable(call));
  const { epoch } = read.data;
  if (isMoving(read.data))
    throw new ServiceError('move-in-progress', 'a move or the removal of a group is in progress: retry when it has finished', { epoch });
  const others = read.data.groups.flatMap(({ id, state }) => (id === DEFAULT_GROUP || state === 'retired' ? [] : id));
  return { ...read, rendered: undefined, data: { epoch, groups: [...others, DEFAULT_GROUP] } };
}

async function prepareRedaction(services: Services, call: Call): ReturnType<typeof readGroups> {
  requireCluster(call.principal);
  await requireStillAuthorized(services, call);
  return readGroups(services, call);
}

/** Yields the pages of a group that have rows. */
async function* search(groupClient: GroupClient, group: string, text: string): AsyncGenerator<Rows> {
  let [from, index]: [TextCursor | null, number] = [null, 0];
  do {
    const query: Query<'textRows'> = { type: 'textRows', text, from };
    const page: StateReadResult<'textRows'> | null = await (from === null
      ? groupClient.readLatest(group, query)
      : groupClient.read(group, query, index));
    if (page === null) throw unavailableError(group);
    if (page.data.rows.length > 0) yield page.data.rows;
    [from, index] = [page.data.next, page.applied.index];
  } while (from !== null);
}

export async function dryRunRedaction(services: Services, call: Call, text: string): Promise<ReadResult<Redaction>> {
  const read = await prepareRedaction(services, call);
  const groupClient = services.groupClient(call.disconnectSignal());
  const tally = new Tally();
  for (const group of read.data.groups) for await (const rows of search(groupClient, group, text)) tally.add(rows);
  return { ...read, data: tally.result(true) };
}

export async function redact(
  services: Services,
  call: Call,
  { text, message = '' }: RedactionRequest,
  isConfirmed: boolean,
): Promise<WriteResult<Redaction>> {
  const { epoch, groups } = (await prepareRedaction(services, call)).data;
  if (!isConfirmed)
    throw new ServiceError('confirmation-needed', 'a redaction cannot be undone: it needs ?confirm=true; nothing was redacted', {
      confirm: 'true',
    });
  const groupClient = services.groupClient(AbortSignal.timeout(REDACTION_MS));
  const by = { keyId: call.principal.keyId, name: call.principal.name };
  const propose = async (group: string, rows: readonly TextRow[], note: string): Promise<LogPosition> => {
    markProposed(call, null);
    const outcome = await groupClient.propose(group, { type: 'redact', by, message: note, length: text.length, rows });
    if (outcome.kind !== 'applied') throw unavailableError(group);
    markProposed(call, { idempotencyKey: undefined });
    return outcome.applied.position;
  };
  const tally = new Tally();
  const also = [];
  for (const group of groups) {
    for (let pass = 1, isClean = false; !isClean; pass += 1) {
      if (pass > PASSES_MAX)
        throw new ServiceError('too-busy', `the text keeps being written to the group ${group}: stop its writer, and retry`);
      isClean = true;
      for await (const rows of search(groupClient, group, text)) {
        isClean = false;
        tally.add(rows);
        // Every change has an event, by which read caches learn of it.
        await propose(group, rows, `In group ${group}`);
      }
    }
    if (group !== DEFAULT_GROUP) also.push({ group, applied: await propose(group, [], ''), waitedMs: 0 });
  }
  const position = await propose(DEFAULT_GROUP, [], `Finished, ${countOf(tally.total, 'text')}${message === '' ? '' : `: ${message}`}`);
  const latest = (await readGroups(services, call)).data;
  if (latest.epoch !== epoch)
    throw new ServiceError('move-in-progress', 'the groups changed meanwhile, and may still have the text: retry', { epoch: latest.epoch });
  return { data: tally.result(false), group: DEFAULT_GROUP, position, also, replayed: false, clock: null, clockIgnored: false };
}
