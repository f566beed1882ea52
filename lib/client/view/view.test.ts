/** Tests what a view accepts, saves and reports, with fake timers. The tests against the real API are in `server/features`. */
import { once } from 'node:events';
import { describe, expect, test, vi } from 'vitest';
import {
  applied,
  client,
  file,
  healthy,
  lastOnRollout,
  never,
  node,
  notices,
  offer,
  open,
  pass,
  saved,
  statuses,
  subscribe,
  viewFixture,
  write,
} from '../testing/view-fixture.ts';
import { View } from './view.ts';

viewFixture();

describe('an instance', () => {
  test('names its service and traits, and shares its id only with views of other namespaces', async () => {
    expect(await open({ service: 'web', canary: true, healthy })).toBeInstanceOf(View);
    await client.subscribe('other', { apply: () => undefined, checked: true });
    await open();
    await open({ rollouts: false, service: 'web' });
    const column = (name: string): unknown[] => node.watches.map((headers) => headers[`x-confman-${name}`]);
    expect(column('service')).toEqual(['web', undefined, undefined, undefined]);
    expect(column('traits')).toEqual(['canary,health-check', 'health-check', 'none', undefined]);
    expect(column('process').map((id) => typeof id)).toEqual(['string', 'string', 'string', 'undefined']);
    expect(column('instance').map((id, _, all) => all.indexOf(id))).toEqual([0, 0, 2, 3]);
  });

  test.each([
    { service: 'a b' },
    { service: '' },
    { applyTimeoutMs: 0 },
    { applyTimeoutMs: 2 ** 31 },
    { startupTimeoutMs: Number.NaN },
    { fallback: true },
  ])('refuses %o', async (options) => {
    const message = expect.stringContaining(`${Object.keys(options)[0]}: `) as unknown;
    await expect(client.subscribe('app', options)).rejects.toMatchObject({ code: 'invalid-options', message });
  });
});

describe('a candidate', () => {
  test.each([
    [null, 'good'],
    ['new', 'new'],
  ])('is not shown under the token of a new list until the stream has said that it is %s', async (offered, value) => {
    const view = await open();
    await offer('new');
    const token = node.compact();
    await pass();
    let seen: unknown;
    const reached = view.atLeast(token).then(() => (seen = view.entry('a')?.value));
    await pass();
    expect([node.watches.length > 1, view.token, view.snapshot().token, seen]).toEqual([true, '1:1', '1:1', undefined]);
    await offer(offered);
    await reached;
    expect([view.token, view.snapshot().token, seen]).toEqual([token, token, value]);
  });

  test.each([
    ['the list has replaced it', () => undefined],
    ['the stream withdraws it', () => node.offer(null)],
    ['a change replaces it', () => node.write('later')],
  ])('leaves no old token in the snapshot, the report and the saved state once %s', async (how, end) => {
    const view = await open();
    await offer('new');
    node.compact(how.startsWith('the list') ? 'new' : undefined);
    await pass();
    end();
    await pass(2000);
    const tokens = [view.token, view.snapshot().token, node.reports.at(-1)?.version, [...file.values()][0]?.token];
    expect(tokens).toEqual(tokens.map(() => node.token));
  });

  test('is accepted although writes beneath it keep apply busy', async () => {
    await open({ healthy, apply: ({ rollout }) => rollout && new Promise((resolve) => void setTimeout(resolve, 300)) });
    node.offer('new');
    for (let ms = 0; ms < 6000; ms += 200) {
      node.writeOther(false);
      await pass(200);
    }
    expect(lastOnRollout()).toMatchObject({ status: 'accepted' });
  });

  test('is not accepted while its check fails, which the reports name', async () => {
    let check = (): unknown => never;
    await open({ healthy: () => check() });
    await offer('new', 120_000);
    expect(lastOnRollout()).toMatchObject({ status: 'applying', failure: { source: 'health-function', timedOut: true } });
    check = () => true;
    await pass(5000);
    expect(lastOnRollout()).toMatchObject({ status: 'accepted' });
    check = () => false;
    await pass(5000);
    expect(lastOnRollout()).toMatchObject({ status: 'applying', failure: { source: 'health-function' } });
    await pass(10_000);
    expect(lastOnRollout()).toMatchObject({ status: 'rejected', reason: 'unhealthy', failure: { source: 'health-function' } });
    expect(applied).toEqual(['good', 'new', 'good']);
  });

  test.each(['new', 'bad'])('is rejected after startupTimeoutMs without a pass, also after the write of %s', async (before) => {
    await open({ healthy, startupTimeoutMs: 20_000 });
    await write(before);
    await offer('sick', 19_000);
    expect(statuses()).not.toContain('rejected');
    await pass(2000);
    expect(statuses()).toContain('rejected');
  });

  test.each([
    ['close', 'sick', false, { status: 'left', failure: { source: 'health-function' } }],
    ['leave', 'sick', false, { status: 'left', failure: { source: 'health-function' } }],
    ['close', 'sick', true, { status: 'rejected', reason: 'unhealthy', failure: { source: 'health-function' } }],
    ['close', 'new', true, { status: 'rejected', reason: 'unhealthy', failure: { source: 'program' } }],
    ['leave', 'new', true, { status: 'rejected', reason: 'unhealthy', failure: { source: 'program' } }],
    ['close', 'new', false, { status: 'left' }],
    ['leave', 'new', false, { status: 'left' }],
  ] as const)('is judged by %s with the value %s and failed: %s', async (method, value, failed, report) => {
    const view = await open({ healthy });
    await offer(value);
    await view[method]({ failed });
    await pass();
    expect(lastOnRollout()).toMatchObject(report);
  });

  test.each([
    [2, 'left'],
    [Infinity, 'accepted'],
  ])('that is left while %d reports get no response ends as %s, within 15 s', async (unanswered, status) => {
    const view = await open();
    await offer('new');
    node.unansweredReports = unanswered;
    let last: unknown;
    void view.leave().then(() => (last = statuses().at(-1)));
    await pass(15_000);
    expect(last).toBe(status);
  });

  test.each(['close', 'leave'] as const)('that has not passed within the startup timeout is rejected by %s', async (method) => {
    const view = await open({ healthy });
    await offer('sick', 31_000);
    await view[method]();
    await pass();
    expect(lastOnRollout()).toMatchObject({ status: 'rejected', reason: 'unhealthy', failure: { source: 'health-function' } });
  });

  test.each([
    ['leave', 'rejected'],
    ['close', 'left'],
  ] as const)('that has begun to fail since the latest check is, at %s, %s', async (method, status) => {
    const view = await open({ healthy });
    await offer('new');
    applied.push('sick');
    await view[method]();
    await pass();
    expect(statuses().at(-1)).toBe(status);
  });

  test('that apply has not received is neither accepted nor blamed', async () => {
    const view = await open({ autoAccept: false });
    await write('stuck');
    await offer('new');
    view.accept(view.snapshot());
    view.setFailing({ source: 'tcp-probe' });
    view.close({ failed: true });
    await pass();
    expect([applied, statuses()]).toEqual([
      ['good', 'stuck'],
      ['applying', 'left'],
    ]);
  });
});

describe('last known good', () => {
  test('needs a passed check, also outside rollouts', async () => {
    const view = await open({ healthy });
    await write('sick', 60_000);
    expect([saved(), view.get('a'), view.stale, notices]).toMatchObject(['good', 'sick', false, [{ type: 'callback-failed' }]]);
    await write('better');
    expect(saved()).toBe('better');
  });

  test('needs a passed check in a view without apply', async () => {
    const view: View = await client.subscribe('app', { healthy: () => view.get('a') !== 'sick', fallback: true });
    await pass();
    await write('sick', 31_000);
    expect([saved(), view.get('a'), view.fallback]).toEqual(['good', 'good', { source: 'health-function' }]);
  });

  test('is still checked in a view without apply when the same state is accepted again', async () => {
    const check = vi.fn<() => boolean>(() => true);
    const view = await client.subscribe('app', { healthy: check, autoAccept: false });
    const first = view.snapshot();
    view.accept(first);
    await write('new');
    view.accept(first);
    check.mockClear();
    await pass(10_000);
    expect(check).toHaveBeenCalledTimes(2);
  });

  test('is taken back by a failure soon after a switch, but not by a later one', async () => {
    let passes = true;
    const view = await open({ healthy: () => passes, fallback: true });
    await write('new');
    const history = [saved()];
    for (const [result, ms] of [
      [false, 5000],
      [true, 30_000],
      [false, 60_000],
    ] as const) {
      passes = result;
      await pass(ms);
      history.push(saved());
    }
    expect([history, view.fallback]).toEqual([['new', 'good', 'new', 'new'], null]);
  });

  test('is taken back by a program that closes with a failure', async () => {
    const view = await open();
    await write('new');
    view.close({ failed: true });
    expect(saved()).toBe('good');
  });

  test('stays taken back after a program has left with a failure', async () => {
    const view = await open({ healthy });
    await write('new');
    await view.leave({ failed: true });
    await pass(10_000);
    expect(saved()).toBe('good');
  });

  test('is not taken back while it stands in for failed values', async () => {
    await open({ fallback: true, healthy: () => !applied.includes('bad') });
    await write('new');
    await write('bad', 10_000);
    expect([applied, saved()]).toEqual([['good', 'new', 'bad', 'new'], 'new']);
  });
});

describe('an apply that does not settle', () => {
  test('is notified of a rollback, and delays later states for a minute', async () => {
    const signals: AbortSignal[] = [];
    await open({ apply: (_, { signal }) => void signals.push(signal) });
    await offer('stuck');
    await offer(null);
    await write('new', 59_000);
    expect([applied, signals.map(({ aborted }) => aborted), notices]).toEqual([['good', 'stuck'], [false, true], []]);
    await pass(1000);
    expect([applied, saved(), notices]).toMatchObject([['good', 'stuck', 'new'], 'new', [{ error: { code: 'deadline' } }]]);
  });

  test('counts as failing, and by default may still succeed', async () => {
    const slow = new AbortController();
    await open({ apply: ({ rollout }) => (rollout === undefined ? undefined : once(slow.signal, 'abort')) });
    await offer('slow', 100_000);
    expect(lastOnRollout()).toMatchObject({ status: 'applying', failure: { source: 'apply', timedOut: true } });
    slow.abort();
    await pass();
    expect(lastOnRollout()).toMatchObject({ status: 'accepted' });
  });

  test('rejects a candidate, or the first state, after applyTimeoutMs', async () => {
    await open({ applyTimeoutMs: 1000 });
    await offer('stuck', 1100);
    expect([lastOnRollout(), applied]).toMatchObject([{ status: 'rejected', failure: { timedOut: true } }, ['good', 'stuck', 'good']]);
    await write('stuck');
    const opening = subscribe({ applyTimeoutMs: 1000 }).catch((error: unknown) => error);
    await vi.dynamicImportSettled();
    await pass(1100);
    expect(await opening).toMatchObject({ code: 'deadline' });
  });

  test('does not keep a view that has left from applying later states', async () => {
    const view = await open({ applyTimeoutMs: 1000 });
    await write('stuck', 2000);
    await view.leave();
    await write('new');
    expect([applied.at(-1), view.stale]).toEqual(['new', false]);
  });

  test('is followed by the current state if it finishes after a later call', async () => {
    const slow = new AbortController();
    await open({ applyTimeoutMs: 1000, apply: () => (applied.at(-1) === 'slow' ? once(slow.signal, 'abort') : undefined) });
    await write('slow');
    await write('new', 2000);
    slow.abort();
    await pass();
    expect([applied, saved()]).toEqual([['good', 'slow', 'new', 'new'], 'new']);
  });
});

describe('fallback', () => {
  test.each([
    ['bad', 200, { source: 'apply' }],
    ['sick', 31_000, { source: 'health-function' }],
    ['stuck', 61_000, { source: 'apply', timedOut: true }],
  ])('replaces the value %s, and does not pass for fresh', async (value, ms, failure) => {
    const view = await open({ fallback: true, healthy });
    const [before, seen] = [node.token, [] as unknown[]];
    view.onChange(([change]) => seen.push([change?.previous?.value, change?.entry?.value]));
    view.onStatus(() => seen.push(view.stale));
    const token = await write(value, ms);
    expect([view.get('a'), view.token, view.fallback, view.ageMs >= ms, saved()]).toEqual(['good', before, failure, true, 'good']);
    expect([notices.at(-1), node.reports.at(-1)]).toMatchObject([
      { type: 'fallback', failure },
      { version: before, fallback: failure },
    ]);
    await view.atLeast(before);
    await expect(view.atLeast(token)).rejects.toMatchObject({ code: 'on-fallback' });
    await view.atLeast(await write('fixed'));
    expect([applied, saved(), node.reports.at(-1)]).toEqual([
      ['good', value, 'good', 'fixed'],
      'fixed',
      { namespace: 'app', version: node.token },
    ]);
    expect(seen).toEqual([['good', value], [value, 'good'], true, ['good', 'fixed'], false]);
  });

  test('is not put off by further writes', async () => {
    await open({ fallback: true, healthy });
    for (let writes = 0; writes < 9; writes++) await write('sick', 4000);
    expect(applied.at(-1)).toBe('good');
  });

  test('starts a program whose first state fails, unless it has no other or demands freshness', async () => {
    const first = await open();
    first.close();
    await write('bad');
    for (const options of [{ fallback: false }, { cache: null }, { minVersion: node.token }, { maxAgeMs: 1 }])
      await expect(subscribe({ fallback: true, ...options })).rejects.toThrow('unusable');
    const view = await open({ fallback: true });
    expect([applied.slice(-2), view.get('a'), view.stale, saved()]).toEqual([['bad', 'good'], 'good', true, 'good']);
  });

  test('takes candidates, and returns from them to the last known good values', async () => {
    const view = await open({ fallback: true });
    await write('bad');
    await offer('fix');
    expect([lastOnRollout(), view.get('a'), view.fallback, view.stale]).toMatchObject([{ status: 'accepted' }, 'fix', null, false]);
    await offer(null);
    expect([view.get('a'), node.reports.at(-1)?.fallback]).toEqual(['good', { source: 'apply' }]);
    await offer('fixed');
    await write('fixed');
    expect([applied, saved(), view.stale]).toEqual([['good', 'bad', 'good', 'fix', 'good', 'fixed', 'fixed'], 'fixed', false]);
  });
});
