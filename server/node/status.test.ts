import { describe, expect, test } from 'vitest';
import { COMMAND_LEVEL_FLOOR } from '../../lib/contract/command-levels.ts';
import type { PeerRefusal } from '../peers/types.ts';
import { StallWatch } from './stall-watch.ts';
import { assembleStatus, type KnownReport, type NodeReport, type StatusInput } from './status.ts';
import { belowFloorReason } from './upgrade-status.ts';

const NAMES = ['n1', 'n2', 'n3'];

interface ReportOptions {
  readonly leads?: boolean;
  readonly term?: number;
  readonly applied?: number;
  readonly commit?: number;
  readonly ageMs?: number;
  readonly lastContactMs?: number | null;
  readonly quarantined?: boolean;
  readonly refused?: PeerRefusal;
  readonly keyless?: boolean;
}

function report(
  name: string,
  { leads = false, term = 3, applied = 10, commit = 10, quarantined = false, keyless = false }: ReportOptions,
): NodeReport {
  return {
    node: { id: name, url: `http://${name}`, version: '1', build: `b-${name}`, uptimeMs: 1, dataBytes: 2, diskFreeBytes: 3 },
    joining: false,
    level: 1,
    reasons: keyless ? [{ code: 'encryption-key-missing', node: name, text: '', help: '' }] : [],
    replicas: [
      {
        group: 'default',
        leader: 'n1',
        leads,
        voters: quarantined ? [] : NAMES,
        row: {
          role: quarantined ? 'quarantined' : leads ? 'leader' : 'follower',
          voter: true,
          term,
          lastIndex: commit,
          commitIndex: commit,
          appliedIndex: applied,
          lagMs: 0,
          lastContactMs: 0,
          snapshotIndex: 1,
        },
      },
    ],
  };
}

function input(reports: Readonly<Record<string, ReportOptions | null>>): StatusInput {
  const known = new Map<string, KnownReport>();
  for (const [name, one] of Object.entries(reports)) {
    known.set(
      name,
      one === null
        ? { report: null, ageMs: 0, lastContactMs: null }
        : { report: report(name, one), ageMs: one.ageMs ?? 0, lastContactMs: one.lastContactMs ?? 0, refused: one.refused },
    );
  }
  const members = NAMES.map((name) => ({ id: `${name}@x`, name, incarnation: 'x', peer: `${name}:1`, url: `http://${name}` }));
  return { self: 'n1', cluster: { id: 'c', lineage: 'l', name: 'test' }, members, groups: ['default'], known, electionTimeoutMs: 1000 };
}

describe('the status of a cluster', () => {
  test.each([
    ['one node serves nothing', ['n3'], COMMAND_LEVEL_FLOOR - 1, { verdict: 'degraded', canLose: 1 }],
    ['two nodes serve nothing', ['n2', 'n3'], COMMAND_LEVEL_FLOOR - 1, { verdict: 'degraded', canLose: 0 }],
    ['no node serves', NAMES, COMMAND_LEVEL_FLOOR - 1, { verdict: 'unavailable', canLose: 0 }],
    ['one node has not applied the raise yet', ['n3'], COMMAND_LEVEL_FLOOR, { verdict: 'healthy', reasons: [] }],
  ])('below the floor, if %s', (_what, low, level, expected) => {
    const all = input({ n1: { leads: true }, n2: {}, n3: {} });
    const known = new Map(
      NAMES.map((name) => {
        const own = low.includes(name) ? { level: 1, reasons: [belowFloorReason(name, 1)] } : { level };
        return [name, { report: { ...report(name, { leads: name === 'n1' }), ...own }, ageMs: 0, lastContactMs: 0 }];
      }),
    );
    expect(assembleStatus({ ...all, known }).cluster).toMatchObject(expected);
  });

  test.each([
    ['certificate-expiring', 'healthy'],
    ['certificate-expired', 'degraded'],
  ] as const)('with %s is %s', (code, verdict) => {
    const all = input({ n1: { leads: true }, n2: {}, n3: {} });
    const reasons = [{ code, node: 'n2', text: '', help: '' }];
    const known = new Map(all.known).set('n2', { report: { ...report('n2', {}), reasons }, ageMs: 0, lastContactMs: 0 });
    expect(assembleStatus({ ...all, known }).cluster).toMatchObject({ verdict, reasons });
  });

  test('is healthy and can lose one when all three answer', () => {
    const status = assembleStatus(input({ n1: { leads: true }, n2: {}, n3: { applied: 7 } }));
    expect(status.cluster).toMatchObject({ verdict: 'healthy', canLose: 1, reasons: [], level: 1 });
    expect(status.groups[0]).toMatchObject({ leader: 'n1', term: 3, commitIndex: 10 });
    expect(status.nodes.map(({ build }) => build)).toEqual(['b-n1', 'b-n2', 'b-n3']);
    expect(status.groups[0]?.members.map(({ node, lagEntries }) => [node, lagEntries])).toEqual([
      ['n1', 0],
      ['n2', 0],
      ['n3', 3],
    ]);
  });

  test.each([
    [1, 'degraded', 1],
    [2, 'degraded', 0],
    [3, 'unavailable', 0],
  ])('with %i nodes that lack the encryption key is %s and can lose %i, wherever the log is', (count, verdict, canLose) => {
    const statusInput = input(Object.fromEntries(NAMES.map((name, at) => [name, { leads: at === 0, keyless: at < count }])));
    for (const store of [undefined, { reachable: true, facts: null }])
      expect(assembleStatus({ ...statusInput, store }).cluster).toMatchObject({ verdict, canLose });
  });

  test.each([
    [['n2'], 'degraded', 0],
    [[], 'healthy', 1],
    [undefined, 'healthy', 1],
  ])('with n2 out of contact with n3, which has lost %j, is %s and can lose %i', (lostContacts, verdict, canLose) => {
    const all = input({ n1: { leads: true }, n2: {}, n3: {} });
    const known = new Map(all.known)
      .set('n2', { report: { ...report('n2', {}), lostContacts: ['n3'] }, ageMs: 0, lastContactMs: 0 })
      .set('n3', { report: { ...report('n3', {}), lostContacts }, ageMs: 0, lastContactMs: 0 });
    expect(assembleStatus({ ...all, known }).cluster).toMatchObject({ verdict, canLose });
  });

  test('tolerates no failure while writes are stalled, although every voter responds', () => {
    const statusInput = input({ n1: { leads: true }, n2: {}, n3: {} });
    const reasons = [{ code: 'writes-stalled', node: 'n1', group: 'default', text: '', help: '' }] as const;
    const known = new Map(statusInput.known).set('n1', {
      report: { ...report('n1', { leads: true }), reasons },
      ageMs: 0,
      lastContactMs: 0,
    });
    expect(assembleStatus({ ...statusInput, known }).cluster).toMatchObject({ verdict: 'unavailable', canLose: 0 });
  });

  test('keeps the last known row of a silent node, with its age, and counts it out', () => {
    const status = assembleStatus(input({ n1: { leads: true }, n2: {}, n3: { ageMs: 9000, lastContactMs: 9000, applied: 5 } }));
    expect(status.cluster).toMatchObject({ verdict: 'degraded', canLose: 0 });
    expect(status.cluster.reasons.map(({ code, node }) => [code, node])).toEqual([['node-unreachable', 'n3']]);
    expect(status.nodes.find(({ id }) => id === 'n3')).toMatchObject({ state: 'unreachable', ageMs: 9000 });
    expect(status.groups[0]?.members.find(({ node }) => node === 'n3')).toMatchObject({ appliedIndex: 5, ageMs: 9000 });
  });

  test.each([
    ['wiped-node', 'wiped-node', 'confman members replace n3'],
    ['stranger', 'node-refused', 'cluster-secret'],
    ['wrong-incarnation', 'node-refused', 'data directory'],
  ] as const)('does not call a node silent that has come and was refused: %s', (refused, code, help) => {
    const status = assembleStatus(input({ n1: { leads: true }, n2: {}, n3: { ageMs: 9000, lastContactMs: 9000, refused } }));
    expect(status.cluster.verdict).toBe('degraded');
    expect(status.cluster.reasons).toMatchObject([{ code, node: 'n3', help: expect.stringContaining(help) as unknown }]);
    expect(status.cluster.reasons[0]?.text).not.toContain('answer');
    // Once it is admitted, an older refusal is irrelevant.
    expect(assembleStatus(input({ n1: { leads: true }, n2: {}, n3: { refused } })).cluster.reasons).toEqual([]);
  });

  test.each([0, 300])('has one leader after a failover, if the report of the old one is %i ms old', (ageMs) => {
    const { groups } = assembleStatus(input({ n1: { leads: true, term: 3, ageMs }, n2: { leads: true, term: 4 }, n3: { term: 4 } }));
    expect(groups[0]?.members.map(({ role }) => role)).toEqual(['follower', 'leader', 'follower']);
  });

  test('does not believe a leader of an older term, nor one that was last seen long ago', () => {
    const deposed = assembleStatus(input({ n1: { leads: true, term: 3 }, n2: { term: 4 }, n3: { term: 4 } }));
    expect(deposed.groups[0]?.leader).toBeNull();
    const old = assembleStatus(input({ n1: {}, n2: { leads: true, ageMs: 5000 }, n3: {} }));
    expect(old.groups[0]?.leader).toBeNull();
    expect(old.cluster.verdict).toBe('unavailable');
    expect(old.groups[0]?.members.every(({ lagEntries }) => lagEntries === null)).toBe(true);
  });

  test('does not count a quarantined replica among those that may take over', () => {
    const status = assembleStatus(input({ n1: { leads: true }, n2: {}, n3: { quarantined: true } }));
    expect(status.cluster.canLose).toBe(0);
    expect(status.groups[0]?.members.find(({ node }) => node === 'n3')?.role).toBe('quarantined');
  });

  test('shows a node that never answered as unreachable, without a replica', () => {
    const status = assembleStatus(input({ n1: { leads: true }, n2: {}, n3: null }));
    expect(status.nodes.find(({ id }) => id === 'n3')).toMatchObject({ state: 'unreachable', version: null, lastContactMs: null });
    expect(status.groups[0]?.members.map(({ node }) => node)).toEqual(['n1', 'n2']);
  });
});

describe('a replica', () => {
  function watching(): (...samples: readonly ReportOptions[]) => readonly string[] {
    const watch = new StallWatch();
    let nowMs = 0;
    return (...samples) => {
      for (const sample of samples) watch.sample(report('n1', sample).replicas, (nowMs += 1_000));
      return watch.reasons('n1', report('n1', samples.at(-1) ?? {}).replicas, nowMs).map(({ code }) => code);
    };
  }

  test.each([
    [true, 'writes-stalled'],
    [false, 'apply-stalled'],
  ])('is stalled only while entries wait and none is applied (leads: %s)', (leads, code) => {
    const after = watching();
    const [idle, stuck] = [{ leads }, { leads, applied: 9 }];
    expect(after(idle, idle, idle, idle, idle)).toEqual([]);
    expect(after(stuck, stuck, stuck)).toEqual([]);
    expect(after(...[1, 2, 3, 4, 5].map((applied) => ({ leads, applied })))).toEqual([]);
    expect(after(stuck, stuck, stuck, stuck)).toEqual([code]);
    expect(after()).toEqual([]);
  });

  test('that is quarantined is not called stalled as well', () => {
    expect(watching()(...Array.from({ length: 9 }, () => ({ applied: 9, quarantined: true })))).toEqual([]);
  });

  test('that is stalled in several groups has one reason, with the longest duration', () => {
    const watch = new StallWatch();
    const stuck = (...groups: string[]): NodeReport['replicas'] =>
      groups.flatMap((group) => report('n1', { applied: 9 }).replicas.map((replica) => ({ ...replica, group })));
    watch.sample(stuck('g'), 0);
    for (const nowMs of [1_000, 2_000, 3_000, 4_000]) watch.sample(stuck('default', 'g'), nowMs);
    expect(watch.reasons('n1', stuck('default', 'g'), 360_000)).toMatchObject([
      { group: 'g', text: 'Node n1 has applied nothing in group g for 6 min, and is also stalled in default.' },
    ]);
  });
});
