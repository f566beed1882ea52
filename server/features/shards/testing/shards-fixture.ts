/** Three nodes in one process with a driver of moves, for tests of groups. Each test gets new ones. */
import { afterEach, beforeEach, expect } from 'vitest';
import { ManualMover } from './manual-mover.ts';
import type { Received } from '../../../http/testing/sse.ts';
import { SuiteApi, type SuiteResponse } from '../../../http/testing/suite-api.ts';
import { type TestApiOptions, type TestApis, startTestApis } from '../../testing/test-api.ts';

export class ShardsFixture {
  readonly apis: TestApis;
  readonly urls: readonly string[];
  readonly api: SuiteApi;
  readonly driver: ManualMover;

  private constructor(apis: TestApis, urls: readonly string[]) {
    this.apis = apis;
    this.urls = urls;
    this.api = new SuiteApi({ name: 'shards', baseUrl: () => urls[0]!, adminKey: () => apis.adminKey });
    this.driver = new ManualMover(apis.cluster);
  }

  static async start(options: TestApiOptions = {}): Promise<ShardsFixture> {
    const apis = startTestApis({ nodes: ['n1', 'n2', 'n3'], ...options });
    return new ShardsFixture(apis, await apis.listen());
  }

  async group(id: string): Promise<SuiteResponse> {
    const created = await this.api.post('/api/v1/cluster/groups', { id });
    expect(created.status).toBe(201);
    return created;
  }

  /** Routes a prefix to a group and completes the moves that follow. */
  async routed(prefix: string, to: string): Promise<SuiteResponse> {
    const response = await this.api.put('/api/v1/cluster/routes', { prefix, group: to });
    expect(response.status, response.text).toBeLessThan(300);
    await this.driver.driveAll();
    return response;
  }
}

/**
 * Prepares the nodes. Has to be called at the top of a test file.
 *
 * @param options makes the options of each test
 * @returns a function for the nodes of the running test
 */
export function shardsFixture(options?: () => TestApiOptions): () => ShardsFixture {
  let fixture: ShardsFixture | null = null;
  beforeEach(async () => {
    fixture = await ShardsFixture.start(options?.());
  });
  afterEach(async () => {
    await fixture?.apis.close();
    fixture = null;
  });
  return () => {
    if (fixture === null) throw new TypeError('there is no bed outside of a test');
    return fixture;
  };
}

export function entry(namespace: string, key = 'k'): string {
  return `/api/v1/namespaces/${encodeURIComponent(namespace)}/config/${key}`;
}

/** Value in the first change of an event. */
export function valueIn(event: Received | null): string | undefined {
  const [change] = (event?.data['changes'] ?? []) as readonly { readonly value: string }[];
  return change?.value;
}

export function withToken(token: string, more: Readonly<Record<string, string>> = {}): { readonly headers: Record<string, string> } {
  return { headers: { 'x-confman-min-version': token, ...more } };
}
