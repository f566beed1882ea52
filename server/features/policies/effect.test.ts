/** The effect of a policy change in a cluster of several groups. */
import { expect, test, vi } from 'vitest';
import * as coverage from '../../../lib/contract/coverage.ts';
import type { PolicyChange } from '../../../lib/contract/schemas/policies.ts';
import { SYSTEM_SOURCES } from '../../services/settings.ts';
import { entry, shardsFixture } from '../shards/testing/shards-fixture.ts';

// The clock stands still, so that no scan is cut short on a busy machine.
const fixture = shardsFixture(() => ({ nodes: ['n1'], sources: { ...SYSTEM_SOURCES, monotonicMs: () => 0 } }));
const at = (path: string): string => `/api/v1/namespaces/${encodeURIComponent(path)}`;

test('patterns are counted, and requests held back, in every group', async () => {
  const { api } = fixture();
  await fixture().group('g');
  await fixture().routed('shop/prod', 'g');
  const operations = Array.from({ length: 100 }, (_, n) => ({ op: 'put', key: `prod/n${n}/pin`, value: '1' }));
  for (const namespace of ['shop', 'shop/dev', 'shop/prod']) await api.post(`${at(namespace)}/batch`, { operations });
  const { matches } = (await api.put(`${at('shop/prod')}/policy`, { restricted: ['**/pin'] })).json as PolicyChange;
  expect(matches).toMatchObject({ complete: true, patterns: [{ count: 200, items: { length: 10 } }] });

  await api.put(`${at('shop')}/policy?confirm=true`, { review: { approvals: 1 } });
  for (const namespace of ['shop', 'shop/prod']) {
    await api.post(`${at(namespace)}/change-requests`, { title: 'Change', operations: operations.slice(0, 1) });
    await api.post(`${at(namespace)}/change-requests/1/publish`, { iteration: 1, whenApproved: true });
  }
  const { warnings } = (await api.put(`${at('shop')}/policy`, { review: { approvals: 1, except: ['shop/prod'] } })).json as PolicyChange;
  for (const namespace of ['shop', 'shop/prod']) {
    expect(String(warnings)).toContain(`${namespace} #1`);
    expect((await api.get(`${at(namespace)}/change-requests/1`)).json).toMatchObject({ state: 'open', whenApproved: null });
  }
});

test('a stored value that is too slow to validate is named alike by a dry run and a save, and fails neither', async () => {
  const { api } = fixture();
  await api.put(entry('shop', 'pin'), { value: '1' });
  const policy = { restricted: ['pin'], schemas: [{ keys: 'pin', schema: { $ref: '#' } }] };
  for (const query of ['?dryRun=true', '']) {
    expect((await api.put(`${at('shop')}/policy${query}`, policy)).json).toMatchObject({
      matches: { patterns: [{ count: 1 }, { count: 1 }] },
      mismatches: { complete: false },
      warnings: [expect.stringMatching(/^validation stopped at pin in shop/)],
    });
  }
});

test('the rules in force name no exempt path that the caller may not read', async () => {
  const { api } = fixture();
  await api.put(`${at('shop')}/policy?confirm=true`, { review: { approvals: 1, except: ['shop/merger'] } });
  const key = String((await api.post('/api/v1/keys', { name: 'app', role: 'viewer', scope: ['shop/prod'] })).json['secret']);
  const { text } = await api.get(`${at('shop/prod')}/policy`, { key });
  expect(text).toContain('"approvals":1');
  expect(text).not.toContain('merger');
});

test.each([
  ['a new pattern', { restricted: ['k*'], secret: ['k1'] }],
  ['a lifted restriction', {}],
  ['a schema', { restricted: ['k*'], schemas: [{ keys: 'k2', schema: { type: 'string' } }] }],
])('the work for %s grows in proportion to the services', async (_name, body) => {
  const { api, apis } = fixture();
  const operations = ['k1', 'k2', 'k3'].map((key) => ({ op: 'put', key, value: '1' }));
  await api.put(`${at('org')}/policy`, { restricted: ['k3'] });
  const counted = [vi.spyOn(apis.cluster.engine('n1'), 'read'), vi.spyOn(coverage, 'isBelow'), vi.spyOn(coverage, 'matchesEntry')];
  const counts: number[] = [];
  for (const services of ['abc', 'def', 'ghi']) {
    for (const service of services) {
      await api.post(`${at(`org/${service}/prod`)}/batch`, { operations });
      await api.put(`${at(`org/${service}`)}/policy`, { restricted: ['k1'] });
    }
    for (const spy of counted) spy.mockClear();
    const { status } = await api.put(`${at('org')}/policy?dryRun=true`, body);
    expect(status).toBe(200);
    counts.push(counted.reduce((sum, { mock }) => sum + mock.calls.length, 0));
  }
  for (const spy of counted) spy.mockRestore();
  const [first = 0, second = 0, third = 0] = counts;
  expect(second).toBeGreaterThan(first);
  expect(third - second).toBe(second - first);
});

test('findings have codes and fields, and say the same as the texts', async () => {
  const { api } = fixture();
  await api.post(`${at('shop')}/batch`, { operations: ['pin', 'db/password'].map((key) => ({ op: 'put', key, value: '1' })) });
  await api.put(`${at('shop')}/policy`, { restricted: ['pin'] });
  const { findings, weaker, warnings } = (await api.put(`${at('shop')}/policy`, { restricted: ['*word'] })).json as PolicyChange;
  expect(findings).toMatchObject([
    { code: 'restriction-removed', weakens: true, pattern: 'pin' },
    { code: 'values-exposed', weakens: false, entries: { count: 1, items: [{ namespace: 'shop', key: 'pin' }] } },
    { code: 'history-exposed' },
    { code: 'pattern-unmatched', field: 'restricted', pattern: '*word' },
    { code: 'nested-keys-missed', path: 'shop', pattern: '*word', entries: { items: [{ key: 'db/password' }] } },
  ]);
  expect([...weaker, ...(warnings ?? [])]).toEqual(findings.map(({ text }) => expect.stringContaining(text) as unknown));
});
