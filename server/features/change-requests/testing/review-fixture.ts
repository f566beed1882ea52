/** A test cluster with a team, for tests of change requests. Each test takes its own namespace below `shop`. */
import { afterAll, beforeAll, expect } from 'vitest';
import type { ChangeRequest } from '../../../../lib/contract/schemas/change-requests.ts';
import { ShardsFixture } from '../../shards/testing/shards-fixture.ts';
import { type SuiteResponse, uniqueName } from '../../../http/testing/suite-api.ts';
import type { TestApiOptions } from '../../testing/test-api.ts';
import { noteInstance } from '../../testing/note-instance.ts';
import { groupRule, signInUser } from '../../identity/testing/test-users.ts';

/** `leads` may only read, so they see requests only where a policy makes them approvers. */
const RULES = { editors: 'editor', leads: 'viewer', viewers: 'viewer', admins: 'admin' } as const;
const USERS = { ann: 'editors', bob: 'editors', cat: 'editors', lea: 'leads', vic: 'viewers', ada: 'admins' } as const;

export const put = (key: string, value: string, more: object = {}): object => ({ op: 'put', key, value, ...more });

/** One namespace. `who` is the name of a user, `root` for the first API key, or a secret. */
export class TestNamespace {
  readonly fixture: ShardsFixture;
  readonly name: string;
  readonly path: string;
  readonly #keys: ReadonlyMap<string, string>;

  constructor(fixture: ShardsFixture, keys: ReadonlyMap<string, string>, name: string) {
    this.fixture = fixture;
    this.#keys = keys;
    this.name = name;
    this.path = `/api/v1/namespaces/${encodeURIComponent(name)}`;
  }

  as(who: string): { readonly key: string } {
    return { key: this.#keys.get(who) ?? who };
  }

  below(segment: string): TestNamespace {
    return new TestNamespace(this.fixture, this.#keys, `${this.name}/${segment}`);
  }

  beside(segment: string): TestNamespace {
    return new TestNamespace(this.fixture, this.#keys, this.name.replace(/[^/]+$/, segment));
  }

  async setPolicy(policy: object): Promise<SuiteResponse> {
    const response = await this.fixture.api.put(`${this.path}/policy?confirm=true`, policy);
    expect(response.status, response.text).toBe(200);
    return response;
  }

  /** Creates the namespace and records a working instance, so that its requests no longer skip their rollouts. */
  async endFirstValues(): Promise<void> {
    await this.fixture.api.put(this.path, {});
    noteInstance(this.fixture.apis.cluster, this.name);
  }

  async propose(who: string, operations: readonly object[] = [put('a', '1'), put('b', '1')], more: object = {}): Promise<SuiteResponse> {
    return this.fixture.api.post(`${this.path}/change-requests`, { title: 'Change', operations, ...more }, this.as(who));
  }

  /** Posts to a request, by default about iteration 1. Returns the error code, or else the state of the request. */
  async act(who: string, route: string, body: object = {}): Promise<unknown> {
    const { json } = await this.fixture.api.post(`${this.path}/change-requests/${route}`, { iteration: 1, ...body }, this.as(who));
    return json['code'] ?? json['state'];
  }

  async approve(who: string, number = 1, iteration = 1): Promise<unknown> {
    return this.act(who, `${number}/reviews`, { verdict: 'approve', iteration });
  }

  async show(who = 'ann', number = 1): Promise<ChangeRequest> {
    return (await this.fixture.api.get(`${this.path}/change-requests/${number}`, this.as(who))).json as ChangeRequest;
  }

  /** Numbers of this namespace's requests in the list of all namespaces. */
  async listed(who: string, query = ''): Promise<readonly number[]> {
    const { json } = await this.fixture.api.get(`/api/v1/change-requests${query}`, this.as(who));
    return (json['items'] as readonly ChangeRequest[]).filter(({ namespace }) => namespace === this.name).map(({ number }) => number);
  }

  /** The entries as `key=value@revision`. */
  async entries(): Promise<readonly string[]> {
    const { items = [] } = (await this.fixture.api.get(`${this.path}/config`)).json as { items?: readonly Record<string, string>[] };
    return items.map(({ key, value, revision }) => `${key}=${value}@${revision}`);
  }
}

/** Call at the top of a test file. Returns a function that makes a namespace with a policy, by default for one approval. */
export function reviewFixture(options: TestApiOptions = {}): (policy?: object) => Promise<TestNamespace> {
  let fixture: ShardsFixture;
  const keys = new Map<string, string>();
  beforeAll(async () => {
    fixture = await ShardsFixture.start({ nodes: ['n1', 'n2'], ...options });
    keys.set('root', fixture.apis.adminKey);
    for (const [name, role] of Object.entries(RULES)) await fixture.api.put(`/api/v1/access-rules/${name}`, groupRule(name, role));
    for (const [name, group] of Object.entries(USERS)) keys.set(name, signInUser(fixture.apis.cluster, name, [group]));
  });
  afterAll(async () => fixture.apis.close());
  return async (policy = { review: { approvals: 1 } }) => {
    const namespace = new TestNamespace(fixture, keys, `shop/${uniqueName('n')}`);
    await namespace.setPolicy(policy);
    return namespace;
  };
}
