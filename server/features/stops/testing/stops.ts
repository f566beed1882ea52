/** Reads and records stops through the API, for tests. */
import { expect } from 'vitest';
import type { Stop } from '../../../../lib/contract/schemas/stops.ts';
import type { SuiteResponse } from '../../../http/testing/suite-api.ts';
import { type TestNamespace, put } from '../../change-requests/testing/review-fixture.ts';

export async function listed(ns: TestNamespace, who = 'root'): Promise<readonly Stop[]> {
  const { json, text, status } = await ns.fixture.api.get(`/api/v1/stops?prefix=${ns.name}&consistency=linearizable`, ns.as(who));
  expect(status, text).toBe(200);
  return (json['items'] as readonly Stop[]).filter((one) => one.namespace === ns.name);
}

/** The stops of a namespace, as `key cause by`. */
export async function stopsOf(ns: TestNamespace, who = 'root'): Promise<readonly string[]> {
  return (await listed(ns, who)).map(({ key, cause, by }) => `${key} ${cause} ${by.name}`);
}

/** Writes as a pipeline does. Returns the error code, or `written`. */
export async function pipelineWrite(ns: TestNamespace, operations: readonly object[], who = 'root'): Promise<unknown> {
  return (await ns.fixture.api.post(`${ns.path}/batch`, { operations, unlessStopped: true }, ns.as(who))).json['code'] ?? 'written';
}

export async function batch(ns: TestNamespace, operations: readonly object[], who = 'root'): Promise<SuiteResponse> {
  return ns.fixture.api.post(`${ns.path}/batch`, { operations }, ns.as(who));
}

/** Writes values of a key in turn, and undoes all but the first. */
export async function writeAndUndo(ns: TestNamespace, key: string, [first = '', ...later]: readonly string[]): Promise<void> {
  for (const value of [first, ...later]) await batch(ns, [put(key, value)]);
  const response = await batch(ns, [put(key, first, { revertsTo: 1 })]);
  expect(response.status, response.text).toBe(200);
}
