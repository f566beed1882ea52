/** An API over a test cluster that is closed after each test, and a function that sends it requests. */
import type { FastifyInstance, LightMyRequestResponse } from 'fastify';
import { afterEach } from 'vitest';
import { TEST_ADMIN_SECRET } from '../../engine/testing/test-cluster.ts';
import { type TestApiOptions, type TestApis, startTestApis } from './test-api.ts';

export const ENTRY = '/api/v1/namespaces/a/config/k';

type Start = (options?: TestApiOptions) => { readonly app: FastifyInstance; readonly apis: TestApis };

/** Prepares the fixture. Has to be called at the top of a test file. */
export function apiFixture(): Start {
  let apis: TestApis | null = null;
  afterEach(async () => {
    await apis?.close();
    apis = null;
  });
  return (options = {}) => {
    apis = startTestApis(options);
    return { app: apis.apps[0]!, apis };
  };
}

/** Sends a request with the first administrator's key. */
export async function sendRequest(
  app: FastifyInstance,
  method: 'GET' | 'PUT' | 'POST' | 'DELETE',
  url: string,
  body?: unknown,
  headers: Record<string, string> = {},
): Promise<LightMyRequestResponse> {
  const authorization = `Bearer ${TEST_ADMIN_SECRET}`;
  const payload = body === undefined ? {} : { payload: JSON.stringify(body) };
  return app.inject({
    method,
    url,
    headers: { authorization, ...(body === undefined ? {} : { 'content-type': 'application/json' }), ...headers },
    ...payload,
  });
}

export function codeOf(response: LightMyRequestResponse): unknown {
  return response.json<Record<string, unknown>>()['code'];
}
