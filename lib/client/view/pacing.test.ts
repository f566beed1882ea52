/** Tests when a view asks for a restart permit, and what waits for it. */
import { describe, expect, test, vi } from 'vitest';
import {
  applied,
  healthy,
  node,
  notices,
  offer,
  open,
  pass,
  saved,
  statuses,
  subscribe,
  switches,
  viewFixture,
} from '../testing/view-fixture.ts';

viewFixture();

describe('pacing', () => {
  test('makes no request for a write that is not paced, and applies it before its token is reached', async () => {
    const view = await open({ healthy });
    node.availabilities.length = 0;
    const reached = view.atLeast(node.write('new')).then(() => applied.at(-1));
    expect(await reached).toBe('new');
    await pass(10_000);
    expect([node.permits, node.availabilities]).toEqual([[], []]);
  });

  test('delays only apply, and returns the permit after a passed check', async () => {
    let passes = true;
    const view = await open({ healthy: () => passes });
    const seen: unknown[] = [];
    view.onChange(() => seen.push(view.get('a')));
    node.permit = 'waiting';
    await view.atLeast(node.write('first', true));
    await view.atLeast(node.write('second', true));
    await pass(10_000);
    expect([seen, applied, saved(), notices.at(-1)]).toMatchObject([['first', 'second'], ['good'], 'good', { type: 'apply-delayed' }]);
    [node.permit, node.permits.length] = ['granted', 0];
    await vi.waitFor(() => expect(applied).toEqual(['good', 'second']), { timeout: 5000 });
    passes = false;
    await pass(10_000);
    expect(switches()).not.toContain('healthy');
    passes = true;
    await pass(5000);
    expect(node.permits.at(-1)).toMatchObject({ status: 'healthy' });
  });

  test('keeps the permit until a check has passed after the apply of a write beneath the candidate', async () => {
    await open({ healthy, apply: ({ rollout }) => rollout && new Promise((resolve) => void setTimeout(resolve, 7000)) });
    await offer('new', 1000);
    node.writeOther(true);
    await pass(13_500);
    expect([applied, node.permits.at(-1)?.status]).toEqual([['good', 'new', 'new'], 'switching']);
    await pass(5000);
    expect(node.permits.at(-1)).toMatchObject({ status: 'healthy' });
  });

  test.each([
    [false, ['good', 'first', 'second']],
    [true, ['good', 'first']],
  ])('switches again under its permit unless others use up the limit: %s', async (atLimit, expected) => {
    const slow = async (): Promise<void> => new Promise((resolve) => void setTimeout(resolve, 2000));
    await open({ healthy: async () => slow().then(() => true), apply: async () => (applied.length > 1 ? slow() : undefined) });
    await offer('first', 1000);
    [node.atLimit, node.permit] = [atLimit, 'waiting'];
    await offer('second', 20_000);
    expect([applied, switches().includes('healthy'), switches().includes('waiting')]).toEqual([expected, true, atLimit]);
  });

  test('keeps the permit of a write on trial when the values for which it waits are withdrawn', async () => {
    await open({ healthy: async () => applied.length < 2 || new Promise((resolve) => void setTimeout(resolve, 4000, true)) });
    node.write('first', true);
    await pass(500);
    node.atLimit = true;
    await offer('second', 500);
    await offer(null, 0);
    await pass(500);
    node.atLimit = false;
    await pass(10_000);
    expect([applied, switches().includes('cancelled')]).toEqual([['good', 'first'], false]);
    expect(node.permits.at(-1)).toMatchObject({ status: 'healthy', values: node.permits[0]?.values });
  });

  test('asks for the value of a rollout that it has missed, until a write that is not paced', async () => {
    await open();
    node.permit = 'waiting';
    node.write('tested', false, '7');
    await pass(3000);
    expect([applied, node.permits[0]?.namespaces]).toEqual([['good'], [{ namespace: 'app', candidate: '7' }]]);
    node.write('urgent');
    await pass();
    expect(applied).toEqual(['good', 'urgent']);
  });

  test('does not ask at the publication of its own candidate', async () => {
    await open();
    await offer('tested');
    node.permits.length = 0;
    node.write('tested', false, '7');
    await pass();
    expect(node.permits).toEqual([]);
  });

  test('delays a rollback until the program fails', async () => {
    const view = await open({ healthy });
    await offer('new');
    node.permit = 'waiting';
    await offer(null, 10_000);
    expect([view.get('a'), applied.at(-1)]).toEqual(['good', 'new']);
    applied.push('sick');
    await pass(15_000);
    expect(applied.at(-1)).toBe('good');
  });

  test('returns at once from a candidate that the program declines after a failed check', async () => {
    const view = await open({ healthy });
    await offer('new');
    node.permit = 'waiting';
    applied.push('sick');
    await pass(5000);
    view.decline(view.snapshot(), 'unhealthy');
    expect(applied.at(-1)).toBe('good');
  });

  test.each([false, true])('holds values back through a single failed check, and while the view leaves with failed: %s', async (failed) => {
    const results: boolean[] = [];
    const view = await open({ healthy: () => results.shift() });
    node.permit = 'waiting';
    node.write('new', true);
    results.push(false);
    await pass(20_000);
    expect([results, applied]).toEqual([[], ['good']]);
    await view.leave({ failed });
    await pass(5000);
    expect(applied).toEqual(['good']);
  });

  test.each([
    ['responds more slowly than writes arrive', 300, 3000],
    ['does not respond', 86_400_000, 125_000],
  ])('ends a wait if the cluster %s', async (_, responseMs, withinMs) => {
    await open();
    node.permitMs = responseMs;
    for (let ms = 0; ms < withinMs; ms += 200) {
      node.write(`v${ms}`, true);
      await pass(200);
    }
    expect(applied.length).toBeGreaterThan(1);
  });

  test('reports a failure with a written value, and falls back without a permit', async () => {
    await open({ fallback: true });
    node.write('bad', true);
    await pass();
    expect([applied, node.permits.at(-1)]).toMatchObject([['good', 'bad', 'good'], { status: 'failed', failure: { source: 'apply' } }]);
  });

  test('counts as down until the program recovers with the same values', async () => {
    let passes = true;
    await open({ healthy: () => passes });
    passes = false;
    node.write('new', true);
    await pass(31_000);
    expect(node.permits.at(-1)).toMatchObject({ status: 'failed' });
    passes = true;
    await pass(5000);
    expect(node.availabilities.map(({ status }) => status).slice(-2)).toEqual(['failing', 'ready']);
  });

  test.each([{ paced: false }, { autoAccept: false }, { rollouts: false }])('is off with %o', async (options) => {
    await open(options);
    node.write('new', true);
    await pass();
    expect([applied, node.permits]).toEqual([['good', 'new'], []]);
  });

  test('reports no proof of values that the program accepts while its own check fails', async () => {
    const view = await open({ checked: true, autoAccept: false, paced: true });
    view.setFailing({ source: 'tcp-probe' });
    view.accept(view.snapshot());
    await pass();
    expect(node.availabilities.map(({ status }) => status)).toEqual(['failing']);
  });

  test.each([{}, { healthy }])('accepts a candidate again after revoking that, with %o', async (options) => {
    const view = await open({ ...options, autoAccept: false });
    await offer('new');
    view.accept(view.snapshot());
    await pass();
    view.revokeAcceptance();
    await pass();
    view.accept(view.snapshot());
    await pass();
    expect(statuses()).toEqual(['applying', 'accepted', 'applying', 'accepted']);
  });

  test('counts as down during a slow first apply, so that no rollout selects it', async () => {
    const opened = subscribe({ apply: async () => new Promise((resolve) => void setTimeout(resolve, 3000)) });
    await pass(1000);
    expect(node.availabilities.map(({ status }) => status)).toEqual(['unready']);
    await pass(20_000);
    await opened;
    expect(node.availabilities.map(({ status }) => status)).toEqual(['unready', 'ready', 'proven']);
  });

  test('leaves no timer behind', async () => {
    const view = await open({ healthy });
    await offer('stuck');
    view.close();
    await pass();
    expect([switches().at(-1), vi.getTimerCount()]).toEqual(['cancelled', 0]);
  });
});
