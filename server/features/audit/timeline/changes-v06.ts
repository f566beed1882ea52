/**
 * Joins writes without a change id by author, text and time. They were stored up to 0.6.0, or come from plain HTTP.
 * No write with an id gets here.
 */
import { BATCH_OPERATIONS_MAX_V06 } from '../../../../lib/contract/batch-limits.ts';
import { dependenciesOf, parsePublishedMessage } from '../../../../lib/contract/text-v06.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import type { RequestHead } from '../../../state/types.ts';
import { shownOf } from './inherited.ts';
import type { Subject } from './subject.ts';
import { type Change, type Write, readRequest } from './writes.ts';

/** Longest pause between the submissions of writes that only resemble each other, and of those with one request id or numbered titles. */
const SIMILAR_MS = 10_000;
const REQUEST_MS = 24 * 3_600_000;
/** Number of other changes that may lie between the writes of one. */
const BETWEEN_MAX = 50;

interface WriteV06 extends Write {
  /** The change request that it published. */
  readonly head: RequestHead | null;
  /** The numbers in that request's title. */
  readonly label: ReturnType<typeof parsePublishedMessage>['part'];
}

interface Joined {
  /** Newest first. */
  readonly writes: [WriteV06, ...WriteV06[]];
  /** By key, the namespaces in which it was written. */
  readonly written: Map<string, Set<string>>;
}

const authorOf = ({ head, event }: WriteV06): unknown => head?.author.id ?? event.actorId;
const submittedMs = ({ head, event }: WriteV06): number => head?.createdMs ?? Date.parse(event.time);
const pauseBetween = (a: WriteV06, b: WriteV06): number => Math.abs(submittedMs(a) - submittedMs(b));

/** Whether the request of a write had to wait for that of `older`. */
function follows(write: WriteV06, older: WriteV06): boolean {
  const { head, part, label } = write;
  const { namespace, request } = older.part;
  if (request === null) return false;
  if (part.namespace !== namespace) {
    const dependencies = head?.dependsOn ?? dependenciesOf(head?.description ?? '');
    return dependencies.some((one) => one.namespace === namespace && one.number === request.number);
  }
  if (head?.part !== undefined) return head.part.follows === request.number;
  if (label === undefined || older.label === undefined) return false;
  return label.index === older.label.index + 1 && label.count === older.label.count && pauseBetween(write, older) <= REQUEST_MS;
}

function belongsTo(older: WriteV06, { writes, written }: Joined): boolean {
  const { kind, namespace, keys, request } = older.part;
  const newer = writes.at(-1) ?? writes[0];
  if (kind !== 'entries' || newer.part.kind !== 'entries' || authorOf(older) !== authorOf(newer)) return false;
  if (keys.some(({ key }) => written.get(key)?.has(namespace) === true)) return false;
  if (writes.some((one) => follows(one, older))) return true;
  const pauseMs = pauseBetween(newer, older);
  if (older.message !== newer.message || pauseMs > REQUEST_MS) return false;
  const isDirect = request === null && newer.part.request === null;
  if (isDirect && older.event.requestId === newer.event.requestId) return true;
  // In events that were stored up to 0.5.0, each batch of an import has its own request id.
  const isContinued = keys.length === BATCH_OPERATIONS_MAX_V06 && newer.part.keys.length > 1 && newer.part.namespace === namespace;
  if (isDirect && isContinued) return pauseMs <= SIMILAR_MS;
  if (older.message === '' || pauseMs > SIMILAR_MS || writes.some(({ part }) => part.namespace === namespace)) return false;
  return !isDirect || keys.some(({ key }) => written.has(key));
}

/** Keeps the numbers of a title unless the change has all parts. */
function messageOf(writes: Joined['writes']): string {
  const [{ event, message, label, part }] = writes;
  return writes.filter((one) => one.part.namespace === part.namespace).length < (label?.count ?? 0) ? event.message : message;
}

async function withRequest(subject: Subject, write: Write): Promise<WriteV06> {
  if (write.part.request === null || write.part.kind === 'rollout') return { ...write, head: null, label: undefined };
  const { title, part } = parsePublishedMessage(write.message);
  return { ...write, message: title, label: part, head: await readRequest(subject, write.part) };
}

export class ChangesV06 {
  readonly #subject: Subject;
  readonly #joined: Joined[] = [];

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  /** @param unrecorded newest first, and older than those that were added before */
  async add(unrecorded: readonly Write[]): Promise<void> {
    for (const write of await mapConcurrently(unrecorded, 16, async (one) => withRequest(this.#subject, one))) {
      const joined = this.#joined.slice(-BETWEEN_MAX - 1).findLast((change) => belongsTo(write, change));
      const written = joined?.written ?? new Map<string, Set<string>>();
      const shown = shownOf(write, written);
      if (shown === null) continue;
      if (joined === undefined) this.#joined.push({ writes: [shown], written });
      else joined.writes.push(shown);
      for (const { key } of shown.part.keys) written.set(key, (written.get(key) ?? new Set<string>()).add(shown.part.namespace));
    }
  }

  changes(): readonly Change[] {
    return this.#joined.map(({ writes }) => ({ writes, message: messageOf(writes) }));
  }
}
