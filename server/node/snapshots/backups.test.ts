import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { StateCorruptionError } from '../../state/errors.ts';
import { FIRST_REGISTRY, type Registry } from '../../shards/registry.ts';
import { type BackupConsistency, backupConsistency } from './backup-consistency.ts';
import { Backups, type BackupsOptions } from './backups.ts';
import { SnapshotSpaceError } from './snapshot-thread-client.ts';
import type { BackupSnapshot } from './file-state-storage.ts';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'confman-backups-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

function copyOf(group: string): BackupSnapshot {
  const path = join(dir, group);
  writeFileSync(path, group);
  return {
    path,
    applied: { term: 2, index: 7 },
    confState: { voters: ['n1@1'], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false },
    identity: { group, clusterId: '0a0b0c0d', lineages: [{ id: '00000001', forkIndex: null }] },
    sizeBytes: group.length,
    sha256: '0'.repeat(64),
    stateHash: '1'.repeat(64),
    keys: { epoch: 0, recorded: [], stored: [] },
    epochs: { rules: 0, registry: 0 },
  };
}

function backups(options: Partial<BackupsOptions> = {}): { readonly made: Backups; readonly damaged: string[] } {
  const damaged: string[] = [];
  const made = new Backups({
    node: 'n1',
    clusterName: 'confman',
    version: '0',
    groups: () => [
      { group: 'default', sizeBytes: 100 },
      { group: 'payments', sizeBytes: 50 },
    ],
    consistency: () => ({ epoch: 0, missing: [], moving: false, purges: '' }),
    barrier: async () => undefined,
    copy: (group) => Promise.resolve(copyOf(group)),
    freeBytes: () => 1_000,
    reserveBytes: 500,
    wallMs: () => 0,
    logger: () => undefined,
    damaged: (group) => void damaged.push(group),
    ...options,
  });
  return { made, damaged };
}

describe('the consistency of a backup of several groups', () => {
  const quiet: BackupConsistency = { epoch: 3, missing: [], moving: false, purges: '' };

  test('is not made while namespaces are moving, nor without a group', async () => {
    expect(await backups({ consistency: () => ({ ...quiet, moving: true }) }).made.begin('a')).toEqual({ kind: 'moving' });
    const incomplete = backups({ consistency: () => ({ ...quiet, missing: ['orders'] }) });
    expect(await incomplete.made.begin('a')).toEqual({ kind: 'incomplete', missing: ['orders'] });
  });

  test('is dated by its start, because its first copy lacks what happens later', async () => {
    let nowMs = 0;
    const { made } = backups({ wallMs: () => nowMs, copy: async (group) => Promise.resolve(copyOf(group)).finally(() => (nowMs += 1000)) });
    expect(await made.begin('a')).toMatchObject({ header: { createdAt: '1970-01-01T00:00:00.000Z' } });
  });

  test('is abandoned when the registry changes between its copies, and leaves nothing', async () => {
    let epoch = 3;
    const { made } = backups({
      consistency: () => ({ ...quiet, epoch }),
      copy: (group) => {
        epoch += 1;
        return Promise.resolve(copyOf(group));
      },
    });
    expect(await made.begin('a')).toEqual({ kind: 'moving' });
    expect(existsSync(join(dir, 'default'))).toBe(false);
    expect(await made.begin('b')).not.toEqual({ kind: 'busy' });
  });

  test.each([
    ['ready', 5, ['old', 'new']],
    ['failed', 12, ['new']],
    ['failed', 5, ['unknown']],
  ])('is %s if a group is at the activation %i with the keys %j', async (kind, epoch, stored) => {
    const ofDefault = { epoch: 9, recorded: ['new', 'old'], stored: [] };
    const { made } = backups({
      copy: (group) => Promise.resolve({ ...copyOf(group), keys: group === 'default' ? ofDefault : { epoch, recorded: [], stored } }),
    });
    expect((await made.begin('a')).kind).toBe(kind);
    expect((await made.begin('b')).kind).toBe(kind === 'ready' ? 'busy' : kind);
  });

  test('has a copy of default from after all others, and after what they know of it', async () => {
    const steps: string[] = [];
    const { made } = backups({
      barrier: async (group, atLeast) => void steps.push(`reach ${group} ${atLeast}`),
      copy: async (group) => {
        steps.push(`copy ${group}`);
        return { ...copyOf(group), epochs: { rules: 6, registry: 0 } };
      },
    });
    expect((await made.begin('a')).kind).toBe('ready');
    expect(steps).toEqual(['reach payments 0', 'copy payments', 'reach default 6', 'copy default']);
  });

  test.each([
    ['ready', { rules: 7, registry: 0 }],
    ['failed', { rules: 8, registry: 0 }],
    ['moving', { rules: 0, registry: 1 }],
  ])('is %s if default stays at index 7, and another group knows the epochs %j', async (kind, epochs) => {
    const { made } = backups({ copy: async (group) => ({ ...copyOf(group), ...(group === 'default' ? {} : { epochs }) }) });
    expect((await made.begin('a')).kind).toBe(kind);
  });

  test.each([
    [1, 4],
    [Infinity, 6],
  ])('starts again after a purge, and finishes if %d of its copies are overtaken by one', async (purges, expected) => {
    let copies = 0;
    const { made } = backups({
      consistency: () => ({ ...quiet, purges: String(Math.min(copies, purges)) }),
      copy: async (group) => {
        copies += 1;
        return copyOf(group);
      },
    });
    expect(await made.begin('a')).toMatchObject({ kind: 'ready', paths: { length: 2 } });
    expect(copies).toBe(expected);
  });

  test('is evaluated with the registry that this node has applied', () => {
    const group = { members: null, createdEpoch: 1, createdIndex: 5, first: [], level: 2 } as const;
    const range = [{ prefix: 'a', except: [], partitions: null }];
    const registry: Registry = {
      ...FIRST_REGISTRY,
      epoch: 3,
      groups: [...FIRST_REGISTRY.groups, { ...group, id: 'g', state: 'active' }, { ...group, id: 'old', state: 'retired' }],
      ledger: [{ move: 'm1-1', from: 'default', to: 'g', range, fromFinalIndex: 9, toStartIndex: 4, epoch: 2 }],
    };
    const applied = (g: number | null) => (id: string) => (id === 'g' ? g : id === 'old' ? null : 20);
    expect(backupConsistency(null, () => null, '')).toEqual({ ...quiet, epoch: 0 });
    expect(backupConsistency(registry, applied(4), '')).toEqual(quiet);
    expect(backupConsistency(registry, applied(3), '').moving).toBe(true);
    expect(backupConsistency(registry, () => 8, '').moving).toBe(true);
    expect(backupConsistency(registry, applied(null), '').missing).toEqual(['g']);
    const move = { id: 'm3-1', from: 'default', to: 'g', range, epoch: 3, abort: false } as const;
    expect(backupConsistency({ ...registry, moves: [{ ...move, phase: 'announced' }] }, applied(4), '').moving).toBe(true);
    expect(backupConsistency({ ...registry, moves: [{ ...move, phase: 'voided' }] }, applied(4), '').moving).toBe(false);
  });
});

describe('backups', () => {
  test('contain every group as it was copied, one backup at a time until it is released', async () => {
    const { made } = backups();
    const begun = await made.begin('a');
    expect(begun).toMatchObject({ kind: 'ready', paths: [join(dir, 'default'), join(dir, 'payments')] });
    expect(begun.kind === 'ready' && begun.header.groups).toMatchObject([
      { group: 'default', term: 2, index: 7, bytes: 7 },
      { group: 'payments', term: 2, index: 7, bytes: 8 },
    ]);
    expect(await made.begin('b')).toEqual({ kind: 'busy' });
    made.end('b');
    expect(await made.begin('b')).toEqual({ kind: 'busy' });
    made.end('a');
    expect((await made.begin('b')).kind).toBe('ready');
  });

  test('that are aborted leave no file, and do not block the next one', async () => {
    let copied = (): void => undefined;
    const signals: AbortSignal[] = [];
    const { made } = backups({
      copy: (group, signal) => {
        signals.push(signal);
        return new Promise((resolve) => (copied = () => resolve(copyOf(group))));
      },
    });
    const begun = made.begin('a');
    made.end('a');
    await expect.poll(() => signals[0]?.aborted).toBe(true);
    // The first copy is still running, so a second one would need too much disk.
    expect(await made.begin('b')).toEqual({ kind: 'busy' });
    copied();
    expect(await begun).toEqual({ kind: 'aborted' });
    expect(existsSync(join(dir, 'payments'))).toBe(false);
    const second = made.begin('b');
    await expect.poll(() => signals).toHaveLength(2);
    made.end('b');
    copied();
    expect(await second).toEqual({ kind: 'aborted' });
  });

  test('are refused before they fill the disk, and when they do all the same', async () => {
    expect(await backups({ freeBytes: () => 649 }).made.begin('a')).toEqual({ kind: 'no-space', neededBytes: 650, freeBytes: 649 });
    expect((await backups({ freeBytes: () => 650 }).made.begin('a')).kind).toBe('ready');
    const full = (group: string): Promise<BackupSnapshot> =>
      group === 'payments' ? Promise.resolve(copyOf(group)) : Promise.reject(new SnapshotSpaceError('full'));
    const { made } = backups({ copy: full });
    expect(await made.begin('a')).toMatchObject({ kind: 'no-space' });
    expect(existsSync(join(dir, 'payments'))).toBe(false);
    expect(await made.begin('b')).toMatchObject({ kind: 'no-space' });
  });

  test('that find damage take that replica out of service', async () => {
    const bad = (group: string): Promise<BackupSnapshot> =>
      group === 'default' ? Promise.resolve(copyOf(group)) : Promise.reject(new StateCorruptionError('a value'));
    const { made, damaged } = backups({ copy: bad });
    expect(await made.begin('a')).toEqual({ kind: 'failed', detail: expect.stringMatching(/^group payments: .*a value/) as unknown });
    expect(damaged).toEqual(['payments']);
    expect(await backups({ groups: () => [] }).made.begin('a')).toEqual({ kind: 'not-ready' });
  });
});
