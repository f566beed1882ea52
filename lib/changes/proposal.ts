/** Opens change requests, and starts their publication or rollout. */
import type { CoreClient } from '../client/core-client.ts';
import { isConfmanError } from '../client/errors.ts';
import type { ConfirmedWriteOptions, WriteOptions } from '../client/types.ts';
import { type Dependency, TITLE_CHARS_MAX, dependencyLine } from '../contract/change-requests.ts';
import type { NewChangeRequest, RequestPublication, RequestReceipt } from '../contract/schemas/change-requests.ts';
import type { BatchOperation } from '../contract/schemas/entries.ts';

export interface RequestProposal extends Pick<NewChangeRequest, 'draft' | 'origin' | 'part'> {
  readonly namespace: string;
  readonly operations: readonly BatchOperation[];
  /** Its first line is the title. Without a message, the title describes the operations. */
  readonly message?: string | undefined;
  /** Requests in other namespaces that have to be published first. */
  readonly dependsOn?: readonly Dependency[] | undefined;
  /** An open request with these operations, which is used instead of a new one. */
  readonly existing?: RequestReceipt | undefined;
  /** How to publish the request; by default it only stays open. A draft is never published. */
  readonly publication?: Omit<RequestPublication, 'iteration'> | undefined;
}

export interface OpenedRequest {
  readonly receipt: RequestReceipt;
  /** Whether an earlier attempt with the same idempotency key had already opened it. */
  readonly replayed: boolean;
  /** Whether it was opened without its `part`, because the cluster is being upgraded. */
  readonly unordered: boolean;
  /** Why the publication failed. The request exists nevertheless. */
  readonly failure?: { readonly cause: unknown } | undefined;
}

const VERBS = { put: 'Set', delete: 'Delete', describe: 'Describe' } as const;

/**
 * Opens a change request and asks for its publication. The idempotency key applies to the first step, and `confirm` to the second.
 *
 * @throws ConfmanError only if opening fails
 */
export async function openChangeRequest(
  client: CoreClient,
  proposal: RequestProposal,
  { idempotencyKey, confirm, ...options }: ConfirmedWriteOptions = {},
): Promise<OpenedRequest> {
  const { existing, publication, draft } = proposal;
  const opened =
    existing === undefined
      ? await create(client, proposal, { ...options, idempotencyKey })
      : { receipt: existing, replayed: false, unordered: false };
  if (publication === undefined || draft === true) return opened;
  try {
    const body = { iteration: opened.receipt.iteration, ...publication };
    return { ...opened, receipt: (await client.changeRequests.publish(opened.receipt, body, { ...options, confirm })).data };
  } catch (cause) {
    return { ...opened, failure: { cause } };
  }
}

/** While the cluster is being upgraded it may know neither origins nor parts, and then the request has none. */
async function create(client: CoreClient, proposal: RequestProposal, options: WriteOptions): Promise<OpenedRequest> {
  const { namespace, operations, draft, origin, part } = proposal;
  const body = { ...titleAndDescription(proposal), draft, operations: [...operations] };
  const send = async (request: NewChangeRequest, unordered: boolean): Promise<OpenedRequest> => {
    const { data, meta } = await client.changeRequests.create(namespace, request, options);
    return { receipt: data, replayed: meta.replayed, unordered };
  };
  try {
    return await send({ ...body, origin, part }, false);
  } catch (error) {
    if (!(origin !== undefined && refusesOrigin(error)) && !(part !== undefined && refusesPart(error))) throw error;
    return send(body, part !== undefined);
  }
}

function refusesOrigin(error: unknown): boolean {
  if (!isConfmanError(error, 'invalid-body')) return false;
  const details = (error.problem?.errors ?? []).flatMap(({ pointer, detail }) => [pointer, detail]);
  return /\borigin\b/.test([error.message, ...details].join(' '));
}

function refusesPart(error: unknown): boolean {
  return isConfmanError(error, 'level-too-low') || isConfmanError(error, 'request-state');
}

/** A message that does not fit in the title becomes the description. */
function titleAndDescription({
  message,
  operations,
  part,
  dependsOn = [],
}: RequestProposal): Pick<NewChangeRequest, 'title' | 'description'> {
  const fullText = message || defaultTitle(operations);
  const label = part === undefined ? '' : ` (part ${part.index} of ${part.count})`;
  const title = Array.from(fullText.split(/\r?\n/)[0] ?? '')
    .slice(0, TITLE_CHARS_MAX - label.length)
    .join('');
  const description = [title === fullText ? '' : fullText, dependsOn.map(dependencyLine).join('\n')]
    .filter((text) => text !== '')
    .join('\n\n');
  return { title: title + label, ...(description === '' ? {} : { description }) };
}

export function defaultTitle([first, ...others]: readonly BatchOperation[]): string {
  return first !== undefined && others.length === 0 ? `${VERBS[first.op]} ${first.key}` : `Change ${others.length + 1} entries`;
}
