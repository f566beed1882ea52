/** `requests show`: a change request with its diff and its discussion. */
import { assumedChanges } from '../../../../lib/contract/change-requests.ts';
import type { PolicyOf } from '../../../../lib/contract/policy.ts';
import { masksAmong, secrecyOf } from '../../../../lib/contract/secrets.ts';
import { type MaskedPair, maskFields } from '../../../../lib/values/mask-fields.ts';
import type { ChangeRequest } from '../../../../lib/contract/schemas/change-requests.ts';
import { flagOption } from '../../arguments.ts';
import { unifiedDiff } from '../../line-diff.ts';
import { readMasks } from '../../masking.ts';
import type { Run } from '../../declaration.ts';
import { readPolicies } from '../../read-policies.ts';
import { printable } from '../../text-table.ts';
import { NAMESPACES_AT_ONCE } from '../../plan/plan.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import { awaitsRollout } from '../../../../lib/contract/queue.ts';
import { nameOf } from '../rollouts/attempt.ts';
import type { Connection } from '../../connect.ts';
import { type Preview, readPreview } from '../../plan/preview.ts';
import { previewLines, resolvedData } from '../../plan/show-preview.ts';
import { choiceLines, requestArguments } from './requests.ts';
import { requestHint } from '../../hints.ts';

type Change = ChangeRequest['changes'][number] & { readonly masked?: boolean; readonly maskedFields?: MaskedPair | undefined };

function indented(text: string): readonly string[] {
  return text === ''
    ? []
    : text
        .replace(/\n$/, '')
        .split('\n')
        .map((line) => `    ${line}`);
}

function diffOf({ op, value, revision, base, masked, maskedFields, restricted, purged }: Change): string {
  if (op === 'describe') return '';
  if (purged === true) return '(purged)';
  if (restricted === true) return '(restricted: --reveal shows it, with the reveal permission)';
  const lines = (text: string | null): string => (text === null ? '' : `${text}\n`);
  if (maskedFields !== undefined) return unifiedDiff(lines(maskedFields.before), lines(maskedFields.after));
  if (masked === true) return '(secret: --reveal shows it)';
  return (
    (base === null && revision > 0 ? '(the previous value is not available)\n' : '') + unifiedDiff(lines(base?.value ?? null), lines(value))
  );
}

function changeLines(change: Change): readonly string[] {
  const { op, key, type, revision, base, description, laterDescription } = change;
  const types = type === null ? '' : ` (${base === null || base.type === type ? '' : `${base.type} -> `}${type})`;
  const sign = op === 'delete' ? '-' : revision === 0 ? '+' : '~';
  return [
    `${sign} ${key}${types}`,
    ...indented(description === null ? '' : `description: ${description}`),
    ...indented(laterDescription === undefined ? '' : `description saved since: ${JSON.stringify(laterDescription)}`),
    ...indented(diffOf(change)),
  ];
}

function scheduleLines(request: ChangeRequest): readonly string[] {
  const { namespace, number, whenApproved, waiting } = request;
  if (whenApproved === null) return [];
  const cancel = requestHint('rollout rollback', { namespace, number });
  if (waiting !== undefined)
    return [`Its rollout has waited since ${waiting.since}, as set by ${whenApproved.name}. To cancel it: ${cancel}`];
  return [`It will be ${awaitsRollout(request) ? 'rolled out' : 'published'} when approved, as set by ${whenApproved.name}.`];
}

function requestText(request: ChangeRequest, reach: readonly string[]): string {
  const { namespace, number, title, author, iteration, publishedVersion } = request;
  const lines = [
    `${namespace} #${number}: ${title}`,
    `By ${author.name}, iteration ${iteration}. ${request.status}`,
    ...choiceLines(request),
    ...scheduleLines(request),
    ...(publishedVersion === null ? [] : [`Version ${publishedVersion}`]),
    ...request.schemaErrors.map(({ key = '', valuePointer = '', detail }) => `Schema: ${key}${valuePointer} ${detail}`),
    ...indented(request.description),
    '',
    ...request.changes.flatMap(changeLines),
    '',
    ...(reach.length === 0 ? [] : [...reach, '']),
    ...request.steps.flatMap(({ time, actor, kind, subject, text }) => [
      `${time}  ${actor.name}  ${kind}  ${subject ?? ''}`.trimEnd(),
      ...indented(text),
    ]),
  ];
  return `${lines.map(printable).join('\n')}\n`;
}

/** Previews a request together with those that it waits for, and those that wait for it, as far as the caller may see them. */
async function previewOf(connection: Connection, policyOf: PolicyOf, request: ChangeRequest): Promise<Preview> {
  const { client, read } = connection;
  const { namespace, state, changes, waitsFor = [] } = request;
  const { inherits, sharedWith } = policyOf(namespace) ?? {};
  if ((inherits ?? sharedWith) === undefined || (state !== 'open' && state !== 'draft')) return { rows: [], notes: [] };
  const openRequests = await client.changeRequests.list({ ...read, state: 'open' }).all();
  const isAmong = (one: RequestName, names: readonly RequestName[] = []): boolean => names.map(nameOf).includes(nameOf(one));
  const dependents = openRequests.filter((one) => isAmong(request, one.waitsFor));
  const others = await mapConcurrently(
    [...openRequests.filter((one) => isAmong(one, waitsFor)), ...dependents],
    NAMESPACES_AT_ONCE,
    async (name) => {
      const { data } = await client.changeRequests.get(name, { ...read, restricted: 'omit' });
      return assumedChanges(request, data).map((operation) => ({ namespace: name.namespace, operation }));
    },
  );
  const { rows, notes } = await readPreview(client, read, policyOf, { namespace, operations: changes, others: others.flat() });
  const text = `This includes the deletions of the requests that wait for it: ${joinTruncated(dependents.map(nameOf), 5)}`;
  return { rows, notes: dependents.length === 0 ? notes : [{ path: namespace, text }, ...notes] };
}

export async function show(run: Run, args: readonly string[]): Promise<void> {
  const name = requestArguments(args);
  const connection = await run.connect();
  const { client, read, print } = connection;
  const restricted = flagOption(run, 'reveal') ? undefined : 'omit';
  const [{ data }, policyOf] = await Promise.all([client.changeRequests.get(name, { ...read, restricted }), readPolicies(client, read)]);
  const bases = data.changes.map(({ key, base }) => ({ key, value: base?.value }));
  const masks = masksAmong(await readMasks(connection, policyOf, name.namespace), [...data.changes, ...bases]);
  const mask = (change: Change): Change => {
    const { key, type, value, base } = change;
    const secrecy = secrecyOf(masks, key, value, base?.value);
    if (secrecy === 'none') return change;
    const maskedFields = secrecy === 'fields' ? maskFields(base, type === null ? null : { type, value }) : null;
    return { ...change, value: null, base: null, masked: true, maskedFields: maskedFields ?? undefined };
  };
  const shown = flagOption(run, 'reveal') ? data : { ...data, changes: data.changes.map(mask) };
  const preview = await previewOf(connection, policyOf, data);
  await print({ ...shown, resolved: resolvedData(preview.rows) }, () => requestText(shown, previewLines(preview)));
}
