/** A test cluster that drives rollouts, with instances that speak the protocol directly. */
import { afterEach, expect, vi } from 'vitest';
import type { Rollout } from '../../../../lib/contract/schemas/rollouts.ts';
import { type TestNamespace, put, reviewFixture } from '../../change-requests/testing/review-fixture.ts';
import { EventReader } from '../../../http/testing/sse.ts';
import { uniqueName } from '../../../http/testing/suite-api.ts';
import type { TestApiOptions } from '../../testing/test-api.ts';
import { TestClock } from '../../testing/test-clock.ts';

/** A namespace with the entry `a=0`, and request 1, which sets it to 1. */
export class RolloutFixture {
  readonly ns: TestNamespace;
  /** Streams by the id of their instance, which is also its name. */
  readonly streams = new Map<string, EventReader>();
  /** Advances the cluster's monotonic clock. */
  readonly skip: (ms: number) => void;

  constructor(ns: TestNamespace, skip: (ms: number) => void) {
    this.ns = ns;
    this.skip = skip;
  }

  headers(instance: string, who = 'vic'): Record<string, string> {
    return { authorization: `Bearer ${this.ns.as(who).key}`, 'x-confman-instance': instance, 'x-confman-client': instance };
  }

  /** Connects an instance to the node that does not drive. */
  async connect(who?: string, declared: Record<string, string> = {}): Promise<string> {
    const id = uniqueName('instance');
    const url = `${this.ns.fixture.urls[1]}/api/v1/watch?namespace=${this.ns.name}&subtree=false&values=true`;
    this.streams.set(id, await EventReader.open(url, { ...this.headers(id, who), ...declared }));
    expect(await this.next(id)).toEqual({ id: null });
    return id;
  }

  /** Connects an instance of a consumer, which resolves inherited values. */
  async connectThrough(consumer: RolloutFixture, who?: string): Promise<string> {
    const id = uniqueName('instance');
    const url = `${this.ns.fixture.urls[1]}/api/v1/watch?namespace=${this.ns.name}&via=${consumer.ns.name}&subtree=false&values=true`;
    this.streams.set(id, await EventReader.open(url, this.headers(id, who)));
    await this.next(id);
    return id;
  }

  disconnect(instance: string): void {
    this.streams.get(instance)?.close();
    this.streams.delete(instance);
  }

  /** Data of the next event other than a bookmark. */
  async next(instance: string): Promise<Record<string, unknown> | undefined> {
    return (await this.streams.get(instance)?.next(({ event }) => event !== 'bookmark'))?.data;
  }

  async start(plan: object = { bake: 'manual' }, more: object = {}): Promise<unknown> {
    return this.ns.act('ann', '1/publish', { rollout: plan, ...more });
  }

  async show(query = ''): Promise<Rollout> {
    return (await this.ns.fixture.api.get(`${this.ns.path}/change-requests/1/rollout${query}`)).json as Rollout;
  }

  async control(action: string, who = 'bob', more: object = {}): Promise<unknown> {
    return this.ns.act(who, '1/rollout', { iteration: undefined, id: (await this.show()).id, action, ...more });
  }

  /** @returns the status code */
  async report(instance: string, status: string, who = 'vic', more: object = {}, node = 1): Promise<number> {
    const body = { namespace: this.ns.name, version: '0:0', rollout: (await this.show()).id, status, ...more };
    return (
      await this.ns.fixture.apis.apps[node]!.inject({ method: 'POST', url: '/api/v1/readers', headers: this.headers(instance, who), body })
    ).statusCode;
  }

  /** Lets the cluster's time pass quickly until the rollout matches. Meanwhile all instances report `status`, if it is given. */
  async until(expected: object, status?: string): Promise<Rollout> {
    const check = async (): Promise<Rollout> => {
      this.skip(500);
      if (status !== undefined) for (const id of this.streams.keys()) await this.report(id, status);
      const rollout = await this.show();
      expect(rollout).toMatchObject(expected);
      return rollout;
    };
    // Real clients report on their own clock, and must not seem silent.
    return vi.waitFor(check, { timeout: 30_000, interval: this.streams.size > 0 ? 5 : 100 });
  }
}

/** Call at the top of a test file. */
export function rolloutFixture(options: TestApiOptions = {}): (policy?: object) => Promise<RolloutFixture> {
  const clock = new TestClock();
  const reviewed = reviewFixture({ ...options, runsJobs: true, sources: clock });
  const fixtures: RolloutFixture[] = [];
  afterEach(async () => {
    for (const { streams, ns } of fixtures.splice(0)) {
      for (const stream of streams.values()) stream.close();
      for (const number of await ns.listed('root', '?state=open')) await ns.act('root', `${number}/close`);
    }
  });
  return async (policy = {}) => {
    const ns = await reviewed({});
    await ns.fixture.api.put(`${ns.path}/config/a`, { value: '0' });
    await ns.endFirstValues();
    await ns.setPolicy(policy);
    await ns.propose('ann', [put('a', '1')]);
    const fixture = new RolloutFixture(ns, (ms) => clock.skip(ms));
    fixtures.push(fixture);
    return fixture;
  };
}
