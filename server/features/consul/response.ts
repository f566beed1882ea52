/** Responses of Consul's protocol: JSON or plain text, with the headers that Consul's clients expect. */
import { ageMsOf } from '../../engine/staleness.ts';
import { PROBLEMS } from '../../../lib/contract/problems.ts';
import { ClientGone, type ReadFacts } from '../../services/errors.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { WriteFacts } from '../../http/response.ts';
import type { ApiReply, ApiRequest } from '../../http/exchange.ts';
import { toServiceError } from '../../http/problem-body.ts';
import { sendText } from '../../http/respond.ts';
import type { ApiRuntime } from '../../http/runtime.ts';
import { ConsulError } from './parameters.ts';

const JSON_TYPE = 'application/json';
const TEXT_TYPE = 'text/plain; charset=utf-8';

/** State that a read was answered from, for Consul's headers. */
export interface IndexFacts {
  readonly index: number;
  /** Null for a constant response. */
  readonly read: ReadFacts | null;
  readonly effective: 'leader' | 'consistent' | 'stale';
}

export interface ConsulResponse {
  readonly status: number;
  /** Body of the response; null for none. */
  readonly body: { readonly json: unknown } | { readonly text: string } | null;
  readonly facts?: IndexFacts | undefined;
  /** Position of a write in the log. */
  readonly wrote?: WriteFacts | undefined;
}

/** Age of a replica that has not been current since its start. It exceeds every `max_stale`, and fits a duration in Go. */
const UNKNOWN_AGE_MS = 2 ** 42;

export function sendConsul(api: ApiRuntime, request: ApiRequest, reply: ApiReply, { status, body, facts, wrote }: ConsulResponse): void {
  const headers = ['cache-control', 'private, no-store'];
  if (facts !== undefined) {
    const view = api.services.engine.view(facts.read?.group ?? CLUSTER_GROUP);
    headers.push('x-consul-index', String(facts.index), 'x-consul-knownleader', String(view.leader !== null && !view.stale));
    headers.push('x-consul-lastcontact', String(Math.round(ageMsOf(view) ?? (view.stale ? UNKNOWN_AGE_MS : 0))));
    headers.push('x-consul-effective-consistency', facts.effective);
    headers.push('x-consul-default-acl-policy', 'deny');
  }
  const text = body === null ? '' : 'text' in body ? body.text : JSON.stringify(body.json);
  if (body !== null) headers.push('content-type', 'text' in body ? TEXT_TYPE : JSON_TYPE);
  sendText(api, request, reply, { status, headers, text, read: facts?.read ?? null, wrote: wrote ?? null });
}

/** Responds with one sentence of plain text. Temporary errors get a 5xx status, because clients end their watch for good after a 400. */
export function sendConsulFailure(api: ApiRuntime, request: ApiRequest, reply: ApiReply, failure: unknown): void {
  if (failure instanceof ClientGone || reply.raw.destroyed || reply.raw.headersSent) {
    reply.hijack();
    reply.raw.destroy();
    return;
  }
  const { status, text } =
    failure instanceof ConsulError ? { status: failure.status, text: failure.message } : describeFailure(api, request, failure);
  // OpenTofu and Terraform split a state into chunks only if the error contains "too large".
  sendConsul(api, request, reply, {
    status,
    body: { text: status === 413 && !text.includes('too large') ? `Request too large: ${text}` : text },
  });
}

function describeFailure(api: ApiRuntime, request: ApiRequest, failure: unknown): { readonly status: number; readonly text: string } {
  const error = toServiceError(failure);
  const { status, retryable } = PROBLEMS[error.code];
  if (error.code === 'internal-error') api.logger.error({ requestId: request.id, err: error.cause ?? error }, 'a request failed');
  if (status === 401 || status === 403) return { status: 403, text: `Permission denied: ${error.message}` };
  if (error.code === 'no-leader' || error.code === 'read-index-timeout') return { status: 500, text: 'No cluster leader' };
  if (retryable || status >= 500 || status === 409) return { status: 500, text: error.message };
  return { status: status === 422 ? 400 : status, text: error.message };
}
