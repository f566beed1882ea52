/** The client of the API suite. It uses plain `fetch`, and checks every JSON response against the schema that its route declares. */
import { randomBytes } from 'node:crypto';
import { expect } from 'vitest';
import type * as z from 'zod';
import { Problem } from '../../../lib/contract/schemas/problem.ts';
import type { AnyRoute } from '../route.ts';
import { routeTable } from '../../features/route-table.ts';
import { openapiViolations } from '../../features/api-reference/testing/openapi-violations.ts';

/** A cluster that the suite tests. */
export interface SuiteTarget {
  readonly name: string;
  /** Base URL of the node that gets the requests. */
  readonly baseUrl: () => string;
  readonly adminKey: () => string;
  /** A follower with routes of the laboratory, so that the suite can pause its applying; undefined if there is none. */
  readonly follower?: (() => { readonly node: string; readonly url: string }) | undefined;
  /** Returns the URL of an agent if one is to serve this read instead of the node. */
  readonly agentUrl?: ((path: string, headers: Readonly<Record<string, string>>) => Promise<string | null>) | undefined;
  /** Size of the largest value that the node accepts. */
  readonly valueBytesMax?: number | undefined;
  /** Size of the largest batch that the log of the cluster takes, where that is less than 4 MiB. */
  readonly batchBytesMax?: number | undefined;
  /** Whether requests pass through Next.js, which sends bodies chunked and serves some paths itself. */
  readonly behindNext?: boolean | undefined;
}

export interface SuiteResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  /** Body of the response as JSON; undefined if it is not JSON. */
  readonly json: Record<string, unknown>;
  readonly version: string;
  readonly token: string;
}

export interface SuiteRequest {
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Body of the request: a string is sent as it is, anything else as JSON. */
  readonly body?: unknown;
  /** API key of the request; null for none. */
  readonly key?: string | null | undefined;
  readonly url?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

const ROUTES: readonly { readonly route: AnyRoute; readonly pattern: RegExp }[] = routeTable(true).map((route) => ({
  route,
  pattern: new RegExp(`^${route.path.replaceAll('.', '\\.').replaceAll(/:[a-z]+/g, '[^/]+')}$`),
}));

function schemaOf(method: string, path: string, status: number): z.ZodType | null {
  if (status >= 400 && !path.startsWith('/health')) return Problem;
  const routeMethod = method === 'HEAD' ? 'GET' : method;
  const found = ROUTES.find(({ route, pattern }) => route.method === routeMethod && pattern.test(path.split('?')[0] ?? ''));
  return found?.route.responses[status]?.schema ?? null;
}

/** Expects that a response has all declared fields with their types, and no others. */
function checkDeclared(method: string, path: string, status: number, json: unknown): void {
  expect(openapiViolations(method, path, status, json), `${method} ${path} ${status} in the OpenAPI document`).toEqual([]);
  const schema = schemaOf(method, path, status);
  if (schema === null) return;
  const parsed = schema.safeParse(json);
  expect(parsed.error?.issues ?? [], `${method} ${path} ${status}`).toEqual([]);
  expect(parsed.data).toEqual(json);
}

let names = 0;

/** A name that no other test uses. */
export function uniqueName(prefix: string): string {
  names += 1;
  return `${prefix}-${randomBytes(4).toString('hex')}-${names}`;
}

export class SuiteApi {
  readonly #target: SuiteTarget;

  constructor(target: SuiteTarget) {
    this.#target = target;
  }

  async send(method: string, path: string, { headers = {}, body, key, url, signal }: SuiteRequest = {}): Promise<SuiteResponse> {
    const secret = key === undefined ? this.#target.adminKey() : key;
    const isRead = (method === 'GET' || method === 'HEAD') && url === undefined && key === undefined;
    const agent = isRead ? await this.#target.agentUrl?.(path, headers) : null;
    const response = await fetch(`${agent ?? url ?? this.#target.baseUrl()}${path}`, {
      method,
      redirect: 'manual',
      headers: {
        ...(secret === null ? {} : { authorization: `Bearer ${secret}` }),
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
      ...(body === undefined
        ? {}
        : { body: typeof body === 'string' || body instanceof Uint8Array ? (body as string) : JSON.stringify(body) }),
      ...(signal === undefined ? {} : { signal }),
    });
    const text = await response.text();
    const isJson = /[/+]json/.test(response.headers.get('content-type') ?? '') && text !== '';
    const json = (isJson ? JSON.parse(text) : undefined) as Record<string, unknown>;
    // An exported document has the form of its format.
    if (isJson && !(response.ok && path.includes('format=json'))) checkDeclared(method, path, response.status, json);
    return {
      status: response.status,
      headers: response.headers,
      text,
      json,
      version: response.headers.get('x-confman-version') ?? '',
      token: response.headers.get('x-confman-token') ?? '',
    };
  }

  async get(path: string, request: SuiteRequest = {}): Promise<SuiteResponse> {
    return this.send('GET', path, request);
  }

  async put(path: string, body: unknown, request: SuiteRequest = {}): Promise<SuiteResponse> {
    return this.send('PUT', path, { ...request, body });
  }

  async post(path: string, body: unknown, request: SuiteRequest = {}): Promise<SuiteResponse> {
    return this.send('POST', path, { ...request, body });
  }

  async delete(path: string, request: SuiteRequest = {}): Promise<SuiteResponse> {
    return this.send('DELETE', path, request);
  }

  /** Creates an API key and returns its secret. */
  async key(
    role: 'viewer' | 'editor' | 'admin',
    scope: readonly string[] | null = null,
  ): Promise<{ readonly id: string; readonly secret: string }> {
    const created = await this.post('/api/v1/keys', { name: uniqueName('suite'), role, ...(scope === null ? {} : { scope }) });
    expect(created.status).toBe(201);
    return { id: String(created.json['id']), secret: String(created.json['secret']) };
  }
}

/** Expects a problem with this code, and returns its body. */
export function expectProblem(response: SuiteResponse, code: string): Record<string, unknown> {
  expect({ code: response.json?.['code'], status: response.json?.['status'] ?? response.status }).toEqual({
    code,
    status: response.status,
  });
  expect(response.headers.get('content-type')).toContain('application/problem+json');
  expect(response.json['type']).toMatch(new RegExp(`${code}$`));
  expect(response.json['instance']).toBe(response.headers.get('x-request-id'));
  return response.json;
}

/** The first error in a problem's list. */
export function firstError(response: SuiteResponse): Record<string, unknown> {
  const errors = response.json['errors'] as readonly Record<string, unknown>[] | undefined;
  expect(errors?.length).toBeGreaterThan(0);
  return errors?.[0] ?? {};
}
