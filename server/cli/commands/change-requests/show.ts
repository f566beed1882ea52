/** `requests show`: a change request with its diff and its discussion. */
import { policyInForce } from '../../../../lib/contract/policy.ts';
import { masksAmong, secrecyOf } from '../../../../lib/contract/secrets.ts';
import { type MaskedPair, maskFields } from '../../../../lib/values/mask-fields.ts';
import type { ChangeRequest } from '../../../../lib/contract/schemas/change-requests.ts';
import { flagOption } from '../../arguments.ts';
import { withClient } from '../../with-client.ts';
import { unifiedDiff } from '../../line-diff.ts';
import { print } from '../../print.ts';
import type { Run } from '../../declaration.ts';
import { readPolicies } from '../../read-policies.ts';
import { printable } from '../../text-table.ts';
import { readNamespace } from '../../plan/plan.ts';
import { isRefusal } from '../../../../lib/changes/validate-batches.ts';
import type { Connection } from '../../connect.ts';
import { type Pending, type Written, readPreview } from '../../plan/preview.ts';
import { previewLines, resolvedData } from '../../plan/show-preview.ts';
import { requestArguments } from './requests.ts';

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
  const { op, key, type, revision, base, description } = change;
  const types = type === null ? '' : ` (${base === null || base.type === type ? '' : `${base.type} -> `}${type})`;
  const sign = op === 'delete' ? '-' : revision === 0 ? '+' : '~';
  return [`${sign} ${key}${types}`, ...indented(description === null ? '' : `description: ${description}`), ...indented(diffOf(change))];
}

function textOf(request: ChangeRequest, reach: readonly string[]): string {
  const { namespace, number, title, author, iteration, whenApproved, publishedVersion } = request;
  const lines = [
    `${namespace} #${number}: ${title}`,
    `By ${author.name}, iteration ${iteration}. ${request.status}`,
    ...(whenApproved === null ? [] : [`It will be published when approved, as set by ${whenApproved.name}.`]),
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

/** The changes of a request, after those of the requests that it waits for, as far as the caller may see them. */
async function pendingOf({ client, read }: Connection, request: ChangeRequest): Promise<Pending> {
  const writtenBy = ({ namespace, changes }: ChangeRequest): readonly Written[] => changes.map((operation) => ({ namespace, operation }));
  const earlier: Written[] = [];
  for (const name of request.waitsFor ?? []) {
    const first = await client.changeRequests.get(name, { ...read, restricted: 'omit' }).catch((error: unknown) => {
      if (isRefusal(error)) return null;
      throw error;
    });
    earlier.push(...(first === null ? [] : writtenBy(first.data)));
  }
  return { namespace: request.namespace, operations: request.changes, earlier };
}

export async function show(run: Run, args: readonly string[]): Promise<undefined> {
  const name = requestArguments(args);
  await withClient(run, async (connection) => {
    const { client, read, output } = connection;
    const restricted = flagOption(run, 'reveal') ? undefined : 'omit';
    const [{ data }, policyOf, stored] = await Promise.all([
      client.changeRequests.get(name, { ...read, restricted }),
      readPolicies(client, read),
      readNamespace({ ...connection, read: { ...read, consistency: read.consistency ?? 'eventual' } }, name.namespace, 'omit'),
    ]);
    const bases = data.changes.map(({ key, base }) => ({ key, value: base?.value }));
    const masks = masksAmong(policyInForce(name.namespace, policyOf), [...stored.values(), ...data.changes, ...bases]);
    const mask = (change: Change): Change => {
      const { key, type, value, base } = change;
      const secrecy = secrecyOf(masks, key, value, base?.value);
      if (secrecy === 'none') return change;
      const maskedFields = secrecy === 'fields' ? maskFields(base, type === null ? null : { type, value }) : null;
      return { ...change, value: null, base: null, masked: true, maskedFields: maskedFields ?? undefined };
    };
    const shown = flagOption(run, 'reveal') ? data : { ...data, changes: data.changes.map(mask) };
    const isPending = data.state === 'open' || data.state === 'draft';
    const preview = await readPreview(client, read, isPending ? policyOf : () => undefined, await pendingOf(connection, data));
    await print(run.io, output, { ...shown, resolved: resolvedData(preview.rows) }, () => textOf(shown, previewLines(preview)));
  });
}
