import { QueryClient, QueryObserver, dehydrate, hydrate } from '@tanstack/react-query';
import fc from 'fast-check';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { changesEntries, dependsOn, dependsOnValues } from '../queries/depends-on.ts';
import { onlyNewer } from '../queries/newest.ts';
import { createQueryClient } from '../queries/query-client.ts';
import { refresherOf } from './refresher.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

interface Read {
  readonly data: number;
  readonly meta: { readonly token: string };
}

const queryKey = ['value'];

/** A tab with one query, and a node whose responses and renders arrive when the test says so. */
class Tab {
  readonly queries = createQueryClient();
  readonly refresher = refresherOf(this.queries);
  readonly responses: (() => void)[] = [];
  readonly hasUpdate: boolean;
  index = 1;
  value = 1;
  reads = 0;
  aborts = 0;
  rendered = this.current();
  /** What the next response has instead of the current state. */
  lagging: Read | null = null;
  unsubscribe: (() => void) | null = null;

  constructor(hasUpdate = false) {
    this.hasUpdate = hasUpdate;
  }

  get shown(): number | undefined {
    return this.queries.getQueryData<Read>(queryKey)?.data;
  }

  current(): Read {
    return { data: this.value, meta: { token: `1:${this.index}` } };
  }

  async read(signal?: AbortSignal): Promise<Read> {
    const response = this.lagging ?? this.current();
    this.lagging = null;
    this.reads += 1;
    signal?.addEventListener('abort', () => (this.aborts += 1));
    return new Promise((resolve) => void this.responses.push(() => resolve(response)));
  }

  write(namespace: string): void {
    this.index += 1;
    if (namespace === 'shown') this.value = this.index;
    this.refresher.report([{ action: 'config.updated', namespace, key: 'k', version: `1:${this.index}` }]);
  }

  readonly steps = {
    write: () => this.write('shown'),
    unrelated: () => this.write('other'),
    flood: () => Array.from({ length: 501 }, () => this.write('other')),
    respond: () => this.responses.shift()?.(),
    wait: async () => vi.advanceTimersByTimeAsync(1000),
    open: () => {
      const meta = dependsOn<Read>((change) => changesEntries(change, ['shown']), this.hasUpdate ? async () => this.read() : undefined);
      const queryFn = async ({ signal }: { readonly signal: AbortSignal }): Promise<Read> => this.read(signal);
      this.unsubscribe ??= new QueryObserver(this.queries, { queryKey, queryFn, meta, staleTime: Infinity }).subscribe(() => undefined);
    },
    leave: () => {
      this.unsubscribe?.();
      this.unsubscribe = null;
    },
    cancel: async () => this.queries.cancelQueries().then(() => void this.queries.invalidateQueries()),
    invalidate: () => void this.queries.invalidateQueries(),
    gap: () => {
      this.value = ++this.index;
      this.refresher.reportGap();
      this.refresher.reportStart(`1:${this.index}`);
    },
    render: () => (this.rendered = this.current()),
    hydrate: () => {
      const server = new QueryClient();
      server.setQueryData(queryKey, this.rendered);
      hydrate(this.queries, onlyNewer(dehydrate(server), this.queries));
    },
  };

  async run(...steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      await this.steps[step]();
      await vi.advanceTimersByTimeAsync(0);
    }
  }

  async settle(): Promise<void> {
    await this.run('wait');
    for (let round = 0; round < 50 && this.responses.length > 0; round += 1) await this.run('respond', 'wait');
    if (this.responses.length > 0) throw new Error('the reads do not end');
  }
}

type Step = keyof Tab['steps'];

const stepsOf = (...steps: readonly Step[]): fc.Arbitrary<Step[]> => fc.array(fc.constantFrom(...steps), { maxLength: 16, size: 'max' });

test('a page ends with the last write, in any order of events, responses, renders and navigation', async () => {
  await fc.assert(
    fc.asyncProperty(stepsOf(...(Object.keys(new Tab().steps) as Step[]), 'respond', 'open'), fc.boolean(), async (steps, hasUpdate) => {
      const tab = new Tab(hasUpdate);
      await tab.run(...steps, 'open');
      await tab.settle();
      expect(tab.shown).toBe(tab.value);
      const { reads } = tab;
      await tab.run('unrelated', 'wait', 'leave', 'write', 'wait');
      expect(tab.reads).toBe(reads);
      expect(tab.queries.getQueryState(queryKey)?.isInvalidated).toBe(true);
      vi.clearAllTimers();
    }),
    { seed: 1, numRuns: 1000 },
  );
});

test('a running read finishes, at most one follows, and there is at most one a second', async () => {
  await fc.assert(
    fc.asyncProperty(stepsOf('write', 'unrelated', 'respond', 'wait'), fc.boolean(), async (steps, hasUpdate) => {
      const tab = new Tab(hasUpdate);
      const count = (step: Step): number => steps.filter((one) => one === step).length;
      await tab.run('open', ...steps);
      const { reads } = tab;
      expect(tab.responses.length).toBeLessThanOrEqual(1);
      expect(reads).toBeLessThanOrEqual(1 + Math.min(count('write'), 1 + count('wait')));
      await tab.settle();
      expect(tab.reads).toBeLessThanOrEqual(reads + 1);
      expect([tab.shown, tab.aborts]).toEqual([tab.value, 0]);
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('reads again if the response comes from a node that lacks the write', async () => {
  const tab = new Tab();
  await tab.run('open', 'respond');
  tab.lagging = tab.current();
  await tab.run('write');
  await tab.settle();
  expect([tab.shown, tab.reads]).toEqual([tab.value, 3]);
});

test.each([
  ['is not on the screen', false, 'shop', undefined],
  ['cannot be read again', true, 'shop', undefined],
  ['is not on the screen, of another namespace', false, 'other', 'secret'],
])(
  'after a change of a policy, only the values that it covers are dropped from a query that %s',
  async (_, isShown, namespace, expected) => {
    const queries = createQueryClient();
    const refresher = refresherOf(queries);
    const queryFn = vi.fn<() => Promise<string>>().mockResolvedValueOnce('secret').mockRejectedValue(new Error('unreachable'));
    const options = { queryKey, queryFn, meta: dependsOnValues(() => ['shop/prod']) };
    await queries.query(options);
    if (isShown) new QueryObserver(queries, options).subscribe(() => undefined);
    refresher.report([{ action: 'policy.changed', namespace, key: null }]);
    await vi.advanceTimersByTimeAsync(5000);
    expect(queries.getQueryData(queryKey)).toBe(expected);
    expect(queryFn).toHaveBeenCalledTimes(isShown ? 3 : 1);
  },
);
