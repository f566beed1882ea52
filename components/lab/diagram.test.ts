import { describe, expect, test } from 'vitest';
import { diagramOf, layoutDiagram, YOU } from './diagram.ts';
import { type ReadOutcome, type Run, logIndexOf } from './run.ts';

const valueOutcome = (kind: 'new' | 'old', change: Partial<Extract<ReadOutcome, { kind: 'new' | 'old' }>> = {}): ReadOutcome => ({
  kind,
  value: 'v',
  version: '5:42',
  node: 'n3',
  role: 'follower',
  waitedMs: 0,
  stale: false,
  ...change,
});

/** Returns a run in which n2 wrote through the leader n1. The browser asked each node once, at 100 ms. */
function run(change: Partial<Run> = {}, applied: number | null = 80): Run {
  const observe = (received: number, appliedAgo: number | null) => [
    {
      sentMs: 100,
      respondedMs: 100,
      entry: {
        index: 42,
        term: 5,
        receivedAgoMs: received,
        durableAgoMs: received - 1,
        committedAgoMs: received - 2,
        appliedAgoMs: appliedAgo,
      },
    },
  ];
  return {
    plan: { writeNode: 'n2', readNode: 'n3', mode: 'read-your-writes', onTimeout: 'fail', waitMs: 5000 },
    via: 'n2',
    leader: 'n1',
    value: 'v',
    version: '5:42',
    index: 42,
    write: { sentMs: 0, respondedMs: 12 },
    read: { sentMs: 12, respondedMs: 25, outcome: valueOutcome('new', { waitedMs: 7 }) },
    observations: new Map([
      ['n1', observe(97, 92)],
      ['n2', observe(96, 90)],
      ['n3', observe(95, applied)],
    ]),
    ...change,
  };
}

const labelsOf = (diagram: ReturnType<typeof diagramOf>): readonly string[] =>
  diagram.items.map(({ from, to, label }) => (from === to ? `${from}: ${label}` : `${from}>${to}: ${label}`));

describe('the diagram', () => {
  test('lists the events of a run in chronological order', () => {
    const diagram = diagramOf(run());
    expect(diagram.columns).toEqual([YOU, 'n2', 'n1', 'n3']);
    expect(labelsOf(diagram)).toEqual([
      'you>n2: write',
      'n2>n1: forwards it',
      'n1: appends to log',
      'n1>n2: replicates',
      'n1: on disk',
      'n1: committed',
      'n2: on disk',
      'n1>n3: replicates',
      'n3: on disk',
      'n1: applied',
      'n2: applied',
      'n2>you: saved at 5:42',
      'you>n3: read, at least 5:42',
      'n3: applied',
      'n3>you: new value, 5:42',
    ]);
    const times = diagram.items.flatMap(({ atMs }) => atMs ?? []);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
  });

  test('shows a wait that ends when the entry is applied', () => {
    expect(diagramOf(run()).wait).toEqual({ node: 'n3', fromMs: 13, toMs: 20, label: 'waited 7.0 ms' });
  });

  test('marks an old value, and that the reading node has not applied the new one', () => {
    const diagram = diagramOf(
      run(
        {
          plan: { writeNode: 'n1', readNode: 'n3', mode: 'eventual', onTimeout: 'fail', waitMs: 5000 },
          read: { sentMs: 12, respondedMs: 14, outcome: valueOutcome('old', { version: '5:41' }) },
        },
        null,
      ),
    );
    expect(diagram.columns).toEqual([YOU, 'n1', 'n3', 'n2']);
    expect(diagram.items.filter(({ tone }) => tone === 'bad').map(({ label, atMs }) => [label, atMs])).toEqual([
      ['OLD value, 5:41', 14],
      ['not applied yet', null],
    ]);
    expect(diagram.wait).toBeNull();
  });

  test('shows the read-index request of a linearizable read without a time, since none was measured', () => {
    const diagram = diagramOf(run({ plan: { writeNode: 'n1', readNode: 'n3', mode: 'linearizable', onTimeout: 'fail', waitMs: 5000 } }));
    const requestIndex = diagram.items.findIndex(({ label }) => label === 'what is committed?');
    expect(diagram.items[requestIndex]).toMatchObject({ from: 'n3', to: 'n1', atMs: null });
    expect(diagram.items[requestIndex - 1]).toMatchObject({ from: YOU, to: 'n3', label: 'read the newest' });
  });

  test('shows a wait that timed out, and what is known when a node reports nothing', () => {
    const diagram = diagramOf(
      run({
        read: { sentMs: 12, respondedMs: 5012, outcome: { kind: 'refused', code: 'version-not-reached', message: '' } },
        observations: new Map([['n3', []]]),
      }),
    );
    expect(diagram.wait).toMatchObject({ fromMs: 12, toMs: 5012 });
    expect(labelsOf(diagram)).toEqual([
      'you>n2: write',
      'n2>n1: forwards it',
      'n2>you: saved at 5:42',
      'you>n3: read, at least 5:42',
      'n3>you: version-not-reached',
    ]);
  });

  test('works on a cluster of one', () => {
    const { observations } = run();
    const alone = run({
      plan: { writeNode: 'n1', readNode: 'n1', mode: 'eventual', onTimeout: 'fail', waitMs: 5000 },
      observations: new Map([['n1', observations.get('n1')!]]),
    });
    expect(diagramOf(alone).columns).toEqual([YOU, 'n1']);
    expect(labelsOf(diagramOf(alone)).filter((line) => line.includes('forwards it'))).toEqual([]);
  });
});

test('rows go down in order, columns lie side by side, and the wait lies between its moments', () => {
  const layout = layoutDiagram(diagramOf(run()), 900, 80);
  const ys = layout.rows.map(({ y }) => y);
  expect(ys).toEqual(ys.toSorted((a, b) => a - b));
  expect(new Set(ys).size).toBe(ys.length);
  expect(layout.columns.every(({ x }) => x > 80 && x < 900)).toBe(true);
  expect(layout.height).toBeGreaterThan(ys.at(-1)!);
  const yOf = (label: string): number => layout.rows.find(({ item }) => item.label === label)!.y;
  expect(layout.wait!.y1).toBeGreaterThan(yOf('read, at least 5:42'));
  expect(layout.wait!.y2).toBeLessThan(yOf('new value, 5:42'));
});

test('the index is the last part of a version', () => {
  expect([logIndexOf('5:42'), logIndexOf('payments=3:17')]).toEqual([42, 17]);
});
