/** Creates, edits and reverts change requests. Every change is stored with its type and its base revision. */
import type { NewChangeRequest, ProposedOperation, RequestEdit } from '../../../lib/contract/schemas/change-requests.ts';
import { TITLE_CHARS_MAX } from '../../../lib/contract/change-requests.ts';
import type { QueryResult, ProposedChange } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { versionPosition } from '../../services/routing/version-position.ts';
import type { WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { checkKeptType, validatePut } from '../entries/validate-put.ts';
import { checkBytes, checkKeys } from '../entries/write-batch.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireDescription } from '../entries/require-description.ts';
import { requireNamespace } from '../../services/guards.ts';
import { overriddenEntries } from '../../services/rules/resolve-write.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { dependsOnOf, editedContent } from './facts.ts';
import { verifyUndos } from '../stops/undone.ts';
import { planUndo } from '../undo/plan-undo.ts';
import type { Step } from '../undo/planner.ts';
import { liftedReason } from '../../../lib/contract/restricted.ts';
import { cliCommand, sentence } from '../../../lib/contract/sentence.ts';
import { shellWord } from '../../../lib/kernel/shell-word.ts';
import { waitingCheck } from './queue.ts';
import { Approvals } from './approvals.ts';
import { requireVisibleDependencies } from './dependencies.ts';
import { type RequestName, outOfDateError } from './errors.ts';
import { findRequest } from './read.ts';
import { type SubmitResult, stepBody, submit } from './submit.ts';
import { canReveal, withRestricted } from '../../services/reveal-permission.ts';
import { hasLevel } from '../../services/levels.ts';
import { MANAGED_LEVEL } from '../../../lib/contract/command-levels.ts';

type LiveEntry = QueryResult<'entryHeads'>[number];

const NAMED_MAX = 10;
const NO_VALUE = { type: null, value: null, description: null } as const;

/** Whether the entry is at the base that an operation names; null if it names none. */
async function isAtBase(
  services: Services,
  call: WriteCall,
  operation: ProposedOperation,
  at: number,
  live: LiveEntry | undefined,
): Promise<boolean | null> {
  const checks: boolean[] = [];
  if (operation.revision !== undefined) checks.push(operation.revision === (live?.revision ?? 0));
  if (operation.op === 'put' && operation.ifNoneMatch !== undefined) checks.push(live === undefined);
  if (operation.ifMatch !== undefined) {
    const { group, term, index } = await versionPosition(services, call, operation.ifMatch, { pointer: `/operations/${at}/ifMatch` });
    checks.push(live?.at.term === term && live.at.index === index && live.at.group === group);
  }
  return checks.length === 0 ? null : checks.every(Boolean);
}

/** @param existingChanges the changes that the request has so far */
async function changesOf(
  services: Services,
  call: WriteCall,
  namespace: string,
  operations: NonNullable<RequestEdit['operations']>,
  existingChanges: readonly ProposedChange[],
): Promise<readonly ProposedChange[]> {
  checkKeys(operations);
  if (operations.length > 1) checkBytes(operations);
  const read = await services.reads.read(
    namespace,
    { type: 'entryHeads', namespace, keys: operations.map(({ key }) => key) },
    linearizable(call),
  );
  const untypedPuts = operations.filter((one) => one.op === 'put' && one.type === undefined);
  const overridden = await overriddenEntries(services, call, { namespace, operations: untypedPuts });
  const undone = await verifyUndos(services, call, namespace, operations);
  const changes: ProposedChange[] = [];
  const liveByKey = new Map(read.data.map((one) => [one.key, one]));
  const oldByKey = new Map(existingChanges.map((one) => [one.key, one]));
  const staleKeys: string[] = [];
  for (const [at, operation] of operations.entries()) {
    const { op, key } = operation;
    if (op === 'drop') {
      changes.push({ ...NO_VALUE, op, key, revision: 0 });
      continue;
    }
    const live = liveByKey.get(key);
    const oldChange = oldByKey.get(key);
    const isCurrent = await isAtBase(services, call, operation, at, live);
    // An edit moves a change to a newer base only if it names that base.
    const revision = (isCurrent === null ? (oldChange ?? live) : live)?.revision ?? 0;
    if (isCurrent === false && (oldChange === undefined || operation.revision !== oldChange.revision)) staleKeys.push(key);
    else
      changes.push(
        await changeOf(services, call, namespace, operation, at, {
          revision: operation.revision ?? revision,
          type: oldChange?.type ?? live?.type ?? overridden.get(key)?.type ?? null,
          typeOrigin: oldChange?.typeOrigin,
          keepResolvedAt: oldChange?.keepResolvedAt,
          ifRestricted: oldChange?.ifRestricted,
          ifChanged: oldChange?.ifChanged,
          ...undone.get(key),
        }),
      );
  }
  if (staleKeys.length > 0) throw outOfDateError(staleKeys, { read });
  return changes;
}

async function changeOf(
  services: Services,
  call: WriteCall,
  namespace: string,
  operation: ProposedOperation,
  at: number,
  base: Pick<ProposedChange, 'revision' | 'type' | 'typeOrigin' | 'keepResolvedAt' | 'ifRestricted' | 'ifChanged' | 'undoes'>,
): Promise<ProposedChange> {
  const { op, key } = operation;
  const { revision, undoes } = base;
  if (op !== 'put') {
    if (revision === 0) throw new ServiceError('entry-not-found', `there is no entry ${key} in ${namespace}`, { operation: at });
    if (op === 'describe') {
      await requireDescription(services, call, namespace, operation);
      return { ...NO_VALUE, op, key, revision, description: operation.description };
    }
    return { ...NO_VALUE, op, key, revision, keepResolvedAt: operation.keepResolvedAt ?? base.keepResolvedAt, undoes };
  }
  const { value, ifRestricted = base.ifRestricted, ifChanged = base.ifChanged } = operation;
  const put = { key, value, type: operation.type ?? base.type ?? 'text', ifRestricted, ifChanged };
  await validatePut(services, call, namespace, { ...put, undoes }, `/operations/${at}/value`, false);
  if (operation.type === undefined) checkKeptType(put.type, put, `/operations/${at}/value`);
  const typeOrigin = operation.typeOrigin ?? (put.type === base.type ? base.typeOrigin : undefined);
  return { op, ...put, revision, typeOrigin, description: operation.description ?? null, undoes };
}

export async function createRequest(services: Services, call: WriteCall, namespace: string, input: NewChangeRequest): SubmitResult {
  const { forEmergency } = input;
  requireNamespace(call.principal, forEmergency === true ? 'admin' : 'write', namespace);
  if (services.settings.strictNamespaces) {
    const read = await services.reads.read(namespace, { type: 'namespace', namespace }, linearizable(call));
    if (read.data === null) throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}`, {}, { read });
  }
  const { title, description = '', draft = false, origin = 'manual', operations, dependsOn, publishMode } = input;
  requireVisibleDependencies(call, dependsOnOf({ description, dependsOn }));
  const changes = await changesOf(services, call, namespace, operations, []);
  const aliases = new Approvals(services).aliasesOf(call.principal);
  const part = input.part === undefined ? undefined : { ...input.part, follows: input.part.follows ?? null };
  const content = { title, description, dependsOn, changes };
  const reveals = (origin === 'apply' && hasLevel(services, namespace, MANAGED_LEVEL) && canReveal(call, namespace)) || undefined;
  const step = { kind: 'create', ...content, draft, reverts: null, aliases, origin, part, publishMode, forEmergency, reveals } as const;
  return submit(services, call, stepBody({ namespace, number: 0 }, 0, step), 'write');
}

export async function editRequest(services: Services, call: WriteCall, name: RequestName, input: RequestEdit): SubmitResult {
  requireNamespace(call.principal, 'write', name.namespace);
  const { iteration, title = null, description = null, operations = [], dependsOn } = input;
  const opens = input.draft === false;
  if (title === null && description === null && dependsOn === undefined && !opens && operations.length === 0)
    throw new ServiceError('invalid-body', 'an edit needs operations, a title, a description, dependsOn or "draft": false');
  const { data, approvals } = await findRequest(services, withRestricted(linearizable(call), 'omit'), name, 'changes');
  const changes = await changesOf(services, call, name.namespace, operations, data.changes);
  const next = { title: title ?? data.title, description: description ?? data.description, dependsOn, changes };
  const content = editedContent(next, data);
  requireVisibleDependencies(call, dependsOnOf(content), dependsOnOf(data));
  const step = {
    kind: 'edit',
    ...content,
    // Sending a stored text again could undo a redaction.
    title: content.title === data.title && title === null ? null : content.title,
    description: content.description === data.description && description === null ? null : content.description,
    opens,
    aliases: approvals.aliasesOf(call.principal),
  } as const;
  return submit(services, call, stepBody(name, iteration, step), 'write');
}

/**
 * Closes the rest of a reverted change. The revert is already open, so a part that cannot be closed is a warning. A retry plans again, so
 * these steps do not use the idempotency key of the call.
 */
async function closeParts(
  services: Services,
  call: WriteCall,
  revert: Awaited<SubmitResult>,
  parts: readonly (RequestName & { iteration: number })[],
): SubmitResult {
  const closing = { ...call, write: { ...call.write, idempotencyKey: null, resource: 'close-parts' } };
  const failures: string[] = [];
  let last = revert;
  for (const part of parts) {
    try {
      last = await submit(services, closing, stepBody(part, part.iteration, { kind: 'close', text: '' }), 'write');
    } catch (error) {
      if (!(error instanceof ServiceError)) throw error;
      failures.push(`#${part.number} (${error.code})`);
    }
  }
  const warning = `check these requests of the same change, which could not be closed: ${joinTruncated(failures, NAMED_MAX)}`;
  // The token of the response has to cover the closed parts too.
  return { ...revert, group: last.group, position: last.position, clock: last.clock, warnings: failures.length > 0 ? [warning] : [] };
}

/** Other undos ask for consent to this, for which a request has no field. @throws ServiceError `not-restricted` */
function requireNoLiftedRestriction(steps: readonly Step[], namespace: string, version: string): void {
  const exposed = steps.filter(({ wasRestricted }) => wasRestricted === true);
  if (exposed.length === 0) return;
  const command =
    exposed.length > NAMED_MAX
      ? cliCommand(`revert ${namespace} ${version} --when-approved --allow-unrestricted`)
      : cliCommand(
          `revert ${namespace} ${version} --when-approved ${exposed.map(({ key }) => `--allow-unrestricted-key=${shellWord(key)}`).join(' ')}`,
        );
  throw new ServiceError(
    'not-restricted',
    sentence`${joinTruncated(exposed.map(liftedReason), NAMED_MAX)}. If it is no secret, run "${command}"`,
  );
}

/** The new request is based on what the old one published. If an entry has changed since, it is out of date instead of undoing that too. */
export async function revertRequest(services: Services, call: WriteCall, name: RequestName): SubmitResult {
  const { namespace, number } = name;
  requireNamespace(call.principal, 'write', namespace);
  const { data, approvals } = await findRequest(services, withRestricted(linearizable(call), 'omit'), name, 'changes');
  const { published } = data;
  if (published === null) throw new ServiceError('request-state', `change request ${number} is not published: there is nothing to revert`);
  const version = formatVersion(published.at.group, published.at);
  const { steps, obstacles, requests } = (await planUndo(services, linearizable(call), { writes: [{ namespace, version }] }, waitingCheck))
    .data;
  const blocking = obstacles.filter(({ reason }) => reason !== 'changed');
  const code = blocking.some(({ reason }) => reason === 'consumer') ? 'link-conflict' : 'revision-not-found';
  if (blocking.length > 0) throw new ServiceError(code, joinTruncated([...new Set(blocking.map(({ detail }) => detail))], NAMED_MAX));
  const needed = steps.flatMap((one) => (one.namespace === namespace ? [] : `${one.key} in ${one.namespace}`));
  const advice = sentence`"${cliCommand(`revert ${namespace} ${version} --when-approved`)}" opens all requests in order`;
  if (needed.length > 0)
    throw new ServiceError('link-conflict', sentence`${joinTruncated(needed, NAMED_MAX)} must be restored first: ${advice}`);
  // A later description leaves the revision as it is, so it would not make the new request out of date.
  const redescribed = steps.find(({ state, described }) => state === 'changed' && (described?.replaced.length ?? 0) > 1);
  if (redescribed !== undefined)
    throw new ServiceError(
      'out-of-date',
      sentence`the description of ${redescribed.key} has changed since: see ${cliCommand(`revert ${namespace} ${version} --keep=${shellWord(redescribed.key)}`)}`,
    );
  const reverted = steps.filter(({ state }) => state !== 'done');
  requireNoLiftedRestriction(reverted, namespace, version);
  const changes = reverted.map((one): ProposedChange => {
    const { key, before, after, state, written, description = null } = one;
    const revision = (state === 'ready' ? before?.revision : written) ?? 0;
    if (one.revision === undefined)
      return {
        ...NO_VALUE,
        op: 'describe',
        key,
        revision: before?.revision ?? 1,
        description: description ?? one.described?.current ?? '',
      };
    if (after === null) return { ...NO_VALUE, op: 'delete', key, revision, keepResolvedAt: one.keepResolvedAt };
    if (after.value === null) throw services.readAudit.refuse(call, 'reverting', namespace, key);
    const ifRestricted = after.restricted === true ? true : undefined;
    return { op: 'put', key, revision, type: after.type, value: after.value, description, ifRestricted };
  });
  if (changes.length > 1) checkBytes(changes.map(({ key, value }) => ({ op: 'put', key, value: value ?? '' })));
  if (steps.length === 0)
    throw new ServiceError(
      'nothing-to-change',
      `change request ${number} changed no value, and no description whose earlier text is retained`,
    );
  const title = Array.from(`Revert "${data.title}"`).slice(0, TITLE_CHARS_MAX).join('');
  const aliases = approvals.aliasesOf(call.principal);
  const undos = changes.map((change, at) => ({ ...change, revertsTo: change.op === 'describe' ? undefined : reverted[at]?.revertsTo }));
  const undone = await verifyUndos(services, call, namespace, undos);
  const marked = changes.map((change) => ({ ...change, undoes: undone.get(change.key)?.undoes }));
  const content = { title, description: `Reverts #${number}.`, dependsOn: [], changes: marked };
  const step = { kind: 'create', ...content, draft: false, reverts: number, aliases } as const;
  // A retry has to reach its stored response even if the revert is published by now. Any other command without changes is refused.
  const revert = await submit(services, call, stepBody({ namespace, number: 0 }, 0, step), 'write').catch((error: unknown) => {
    if (changes.length > 0 || !(error instanceof ServiceError) || error.code !== 'request-limit') throw error;
    throw new ServiceError('nothing-to-change', `change request ${number} is undone already`);
  });
  const isOutOfDate = changes.some(({ revision }, at) => revision !== (reverted[at]?.before?.revision ?? 0));
  // The plan of a retry lists the revert itself if the caller has made it part of the same change.
  const parts = requests.filter((one) => one.closes && one.namespace === namespace && one.number !== revert.data.number);
  return isOutOfDate ? revert : closeParts(services, call, revert, parts);
}
