/** Three nodes in one process with a driver of moves, for tests of groups. Each test gets new ones. */
import { afterEach, beforeEach, expect } from 'vitest';
import { ShardJob } from './manual-mover.ts';
import type { Received } from '../../../http/testing/sse.ts';
import { SuiteApi, type SuiteAnswer } from '../../../http/testing/suite-api.ts';
import { type TestApiOptions, type TestApis, startTestApis } from '../../testing/test-api.ts';

export class ShardsFixture {
  readonly apis: TestApis;
  readonly urls: readonly string[];
  readonly api: SuiteApi;
  readonly driver: ShardJob;

  private constructor(apis: TestApis, urls: readonly string[]) {
    this.apis = apis;
    this.urls = urls;
    this.api = new SuiteApi({ name: 'shards', baseUrl: () => urls[0]!, adminKey: () => apis.adminKey });
    this.driver = new ShardJob(apis.cluster);
  }

  static async start(options: TestApiOptions = {}): Promise<ShardsFixture> {
    const apis = startTestApis({ nodes: ['n1', 'n2', 'n3'], ...options });
    return new ShardsFixture(apis, await apis.listen());
  }

  async group(id: string): Promise<SuiteAnswer> {
    const made = await this.api.post('/api/v1/cluster/groups', { id });
    expect(made.status).toBe(201);
    return made;
  }

  /** Routes a prefix to a group and completes the moves that follow. */
  async routed(prefix: string, to: string): Promise<SuiteAnswer> {
    const answer = await this.api.put('/api/v1/cluster/routes', { prefix, group: to });
    expect(answer.status, answer.text).toBeLessThan(300);
    await this.driver.driveAll();
    return answer;
  }
}

/**
 * Prepares the nodes. Has to be called at the top of a test file.
 *
 * @param options makes the options of each test
 * @returns a function for the nodes of the running test
 */
export function shardsFixture(options?: () => TestApiOptions): () => ShardsFixture {
  let bed: ShardsFixture | null = null;
  beforeEach(async () => {
    bed = await ShardsFixture.start(options?.());
  });
  afterEach(async () => {
    await bed?.apis.close();
    bed = null;
  });
  return () => {
    if (bed === null) throw new TypeError('there is no bed outside of a test');
    return bed;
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
