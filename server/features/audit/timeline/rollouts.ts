/** Rollouts in a timeline. An unpublished one stands as the command that started it, with its present state. */
import type { TimelinePart } from '../../../../lib/contract/schemas/timeline.ts';
import { formatVersion } from '../../../../lib/contract/token.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { hasRightIn } from '../../../auth/principal.ts';
import type { RequestChangeRow } from '../../../state/types.ts';
import { gapsOf } from '../../change-requests/waits.ts';
import { type Subject, msOf } from './subject.ts';
import { type Write, readRequest } from './writes.ts';

export const CONCURRENCY = 8;

export function isEditor({ call }: Subject, namespace: string): boolean {
  return hasRightIn(call.principal.grants, 'write', namespace);
}

export function proposedKeys(changes: readonly Pick<RequestChangeRow, 'op' | 'key' | 'revision'>[]): TimelinePart['keys'] {
  return changes.map(({ op, key, revision }) => {
    const action = ({ put: revision === 0 ? 'created' : 'updated', delete: 'deleted', describe: 'described' } as const)[op];
    return { key, action, oldRevision: revision === 0 ? null : revision, newRevision: null };
  });
}

async function describeRollout(subject: Subject, write: Write): Promise<Write | null> {
  const { services, call } = subject;
  const request = await readRequest(subject, write.part);
  if (request?.rollout === undefined) return null;
  const { namespace, number, title } = request;
  const startedMs = msOf(write.event.hlc);
  const latest = request.rollout.startedMs === startedMs ? request.rollout : null;
  const state = latest?.state ?? 'rolled-back';
  if (state === 'published') return null;
  const { data: attempt } = await services.reads.scan(namespace, { type: 'rolloutAttempt', namespace, number, startedMs }, call);
  const keys = proposedKeys(attempt?.changes ?? []);
  const reason = latest?.cause?.text ?? attempt?.rollbackReason ?? '';
  const publication = request.published && { publishedVersion: formatVersion(request.published.at.group, request.published.at) };
  const rollout = { state, id: latest?.id ?? null, iteration: attempt?.iteration ?? null, reason, ...publication };
  return { ...write, message: isEditor(subject, namespace) ? title : '', part: { ...write.part, keys, rollout } };
}

async function withGaps(subject: Subject, write: Write): Promise<Write> {
  const { part } = write;
  const request = isEditor(subject, part.namespace) ? await readRequest(subject, part) : null;
  const gaps = request === null ? undefined : gapsOf(subject.call.principal, request);
  return gaps === undefined ? write : { ...write, part: { ...part, gaps } };
}

/** Completes the rollouts among some writes. The start of a published one is left out, because its publication is a write. */
export async function describeRollouts(subject: Subject, writes: readonly Write[]): Promise<readonly Write[]> {
  if (!subject.include.includes('rollouts')) return writes.filter(({ part }) => part.kind !== 'rollout');
  const described = await mapConcurrently(writes, CONCURRENCY, async (write) =>
    write.part.kind === 'rollout' ? describeRollout(subject, write) : withGaps(subject, write),
  );
  return described.filter((write) => write !== null);
}

/** A viewer learns that there is a rollout, as from the audit log, but not what its request proposes. */
export function visiblePart(subject: Subject, part: TimelinePart): TimelinePart {
  if (part.rollout === undefined || isEditor(subject, part.namespace)) return part;
  return { ...part, keys: [], rollout: { ...part.rollout, iteration: null, reason: '' } };
}
