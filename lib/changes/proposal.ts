/** Opens change requests, and starts their publication or rollout. */
import type { CoreClient } from '../client/core-client.ts';
import { isConfmanError } from '../client/errors.ts';
import type { AnswerMeta, ConfirmedWriteOptions, WriteOptions } from '../client/types.ts';
import { type Dependency, TITLE_CHARS_MAX } from '../contract/change-requests.ts';
import type { NewChangeRequest, RequestPublication, RequestReceipt } from '../contract/schemas/change-requests.ts';
import type { BatchOperation } from '../contract/schemas/entries.ts';

export interface RequestProposal extends Pick<NewChangeRequest, 'draft' | 'origin' | 'part' | 'publishMode' | 'forEmergency'> {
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
  /** Id of its change, if this call has opened it. */
  readonly change?: string | undefined;
  /** Whether an earlier attempt with the same idempotency key had already opened it. */
  readonly replayed: boolean;
  /** Whether it is published through a rollout that only the policy has asked for. */
  readonly requiresRollout?: boolean | undefined;
  /** Of the response to its publication. */
  readonly meta?: AnswerMeta | undefined;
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
    existing === undefined ? await create(client, proposal, { ...options, idempotencyKey }) : { receipt: existing, replayed: false };
  if (publication === undefined || draft === true) return opened;
  const publish = async (rollout: RequestPublication['rollout']): Promise<OpenedRequest> => {
    const body = { iteration: opened.receipt.iteration, ...publication, rollout };
    const { data, meta } = await client.changeRequests.publish(opened.receipt, body, { ...options, confirm });
    return { ...opened, receipt: data, meta };
  };
  const mayStartRollout = publication.whenApproved === true && publication.rollout === undefined;
  try {
    return await publish(publication.rollout).catch(async (error: unknown) => {
      if (!mayStartRollout || !isConfmanError(error, 'rollout-required')) throw error;
      return { ...(await publish({})), requiresRollout: true };
    });
  } catch (cause) {
    return { ...opened, failure: { cause } };
  }
}

async function create(client: CoreClient, proposal: RequestProposal, options: WriteOptions): Promise<OpenedRequest> {
  const { data, meta } = await client.changeRequests.create(proposal.namespace, bodyOf(proposal), options);
  return { receipt: data, change: meta.change, replayed: meta.replayed };
}

/** An empty `dependsOn` is sent too: only without the field does the server look for dependencies in the description. */
function bodyOf({
  message,
  operations,
  draft,
  origin,
  part,
  publishMode,
  forEmergency,
  dependsOn = [],
}: RequestProposal): NewChangeRequest {
  const texts = titleAndDescription(message || defaultTitle(operations));
  return { ...texts, operations: [...operations], draft, origin, part, publishMode, forEmergency, dependsOn: [...dependsOn] };
}

/** A message that does not fit in the title becomes the description. */
function titleAndDescription(fullText: string): Pick<NewChangeRequest, 'title' | 'description'> {
  const title = Array.from(fullText.split(/\r?\n/)[0] ?? '')
    .slice(0, TITLE_CHARS_MAX)
    .join('');
  return title === fullText ? { title } : { title, description: fullText };
}

export function defaultTitle([first, ...others]: readonly BatchOperation[]): string {
  return first !== undefined && others.length === 0 ? `${VERBS[first.op]} ${first.key}` : `Change ${others.length + 1} entries`;
}
