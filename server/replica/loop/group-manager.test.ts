import { describe, expect, test, vi } from 'vitest';
import { MemoryLogStore } from '../../log/testing/memory-log-store.ts';
import { encodeCommand } from '../../state/codec.ts';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import type { CommandBody, CommandResult } from '../../state/types.ts';
import type { GroupList, GroupLister, ListedGroup } from './group-manager.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { type NodeIdentity } from './identity.ts';
import { type Disk, formed, newDisk, type NodeFixture, nodeFixture } from '../testing/one-node.ts';

const orders: ListedGroup = { id: 'orders', members: null, first: formed.members, level: 1, removed: false };

/** A registry whose content the test sets. */
function registry(...groups: readonly ListedGroup[]): GroupLister & { now: GroupList; set(...groups: readonly ListedGroup[]): void } {
  return {
    now: { epoch: 0, groups },
    epoch() {
      return this.now.epoch;
    },
    list() {
      return this.now;
    },
    set(...next) {
      this.now = { epoch: this.now.epoch + 1, groups: next };
    },
  };
}

async function running(disk: Disk, lister: GroupLister, check: (world: NodeFixture) => Promise<void>): Promise<void> {
  const one = nodeFixture(disk.identity, { disk, lister, electionTicks: 2 });
  try {
    await one.node.start();
    await check(one);
    expect(one.failures).toEqual([]);
  } finally {
    await one.node.stop(0);
    one.log.close();
  }
}

const leads = (one: NodeFixture, group: string): Promise<void> => vi.waitFor(() => expect(one.node.view(group).role).toBe('leader'));

describe('a group that the registry lists', () => {
  test('begins on its first members while the node runs, takes writes, and is there again after a restart', async () => {
    const [disk, lister] = [newDisk(formed), registry()];
    await running(disk, lister, async (one) => {
      await leads(one, DEFAULT_GROUP);
      lister.set(orders);
      await leads(one, 'orders');
      const outcome = await new Promise((settle) => {
        one.node.host?.replica('orders')?.proposeMarker();
        void vi.waitFor(() => expect(one.node.view('orders').appliedIndex).toBeGreaterThan(2)).then(() => settle('applied'));
      });
      expect(outcome).toBe('applied');
      expect(one.identity().begun).toEqual(['orders']);
    });
    // After a restart the registry may be behind for a moment. Groups that have begun are opened anyway.
    await running(disk, registry(), async (one) => {
      expect(one.node.host?.groups()).toEqual([DEFAULT_GROUP, 'orders']);
      await leads(one, 'orders');
      await vi.waitFor(() => expect(one.node.view('orders').appliedIndex).toBeGreaterThan(3));
    });
  });

  test('awaits a snapshot on all other members, which have no data, do not vote and serve no reads', async () => {
    const others = [{ ...(formed.members[0] as (typeof formed.members)[number]), id: 'n1@earlier-disk' }];
    const disk = newDisk(formed);
    await running(disk, registry({ ...orders, first: others }), async (one) => {
      await vi.waitFor(() => expect(one.node.host?.groups()).toContain('orders'));
      expect(one.node.view('orders')).toMatchObject({ condition: 'joining', role: 'follower', term: 0, appliedIndex: 0 });
      expect(one.identity().awaiting).toEqual(['orders']);
    });
    // The group still waits for its state, whatever the registry says later.
    await running(disk, registry(orders), async (one) => {
      expect(one.node.view('orders').condition).toBe('joining');
    });
  });

  test('is ignored by a node that is not among its members', async () => {
    const lister = registry({ ...orders, members: ['n2'], first: [] });
    await running(newDisk(formed), lister, async (one) => {
      await leads(one, DEFAULT_GROUP);
      expect(one.node.host?.groups()).toEqual([DEFAULT_GROUP]);
    });
  });

  test('that has lost its log is out of service, alone', async () => {
    const disk = newDisk({ ...formed, begun: ['orders'] });
    await running(disk, registry(orders), async (one) => {
      await leads(one, DEFAULT_GROUP);
      expect(one.node.view('orders').condition).toBe('quarantined');
      expect(one.node.host?.quarantineReason('orders')).toContain('log files are missing');
    });
  });
});

describe('a group that was removed', () => {
  test('does not keep a node from starting whose log is damaged: that is out of service', async () => {
    const disk = newDisk({ ...formed, gone: ['orders'] });
    const one = nodeFixture(disk.identity, { disk, lister: registry(), damage: 'a segment has the wrong magic' });
    await one.node.start();
    expect([one.node.host?.quarantineReason(DEFAULT_GROUP), one.failures]).toEqual(['a segment has the wrong magic', []]);
    await one.node.stop(0);
    one.log.close();
  });

  test('is deleted with its state and its log, and never begins again, whatever the registry says', async () => {
    const [disk, lister] = [newDisk(formed), registry(orders)];
    await running(disk, lister, async (one) => {
      await leads(one, 'orders');
      lister.set({ ...orders, removed: true });
      await vi.waitFor(() => expect(one.node.host?.groups()).toEqual([DEFAULT_GROUP]));
      await vi.waitFor(() => expect(one.log.group('orders').firstIndex()).toBe(one.log.group('orders').lastIndex() + 1));
      expect(disk.states.has('orders')).toBe(false);
      lister.set(orders);
      await leads(one, DEFAULT_GROUP);
      expect(one.node.host?.groups()).toEqual([DEFAULT_GROUP]);
    });
    await running(disk, registry(orders), async (one) => {
      expect(one.node.host?.groups()).toEqual([DEFAULT_GROUP]);
      expect(disk.states.has('orders')).toBe(false);
    });
  });

  test.each([
    ['before its state was', () => undefined],
    ['after its state was', (disk: Disk) => void disk.states.delete('orders')],
  ])('is gone after a crash, too, %s', async (_when, dropped) => {
    const disk = newDisk(formed);
    await running(disk, registry(orders), (one) => leads(one, 'orders'));
    const { begun: _begun, ...rest } = disk.identity;
    disk.identity = { ...rest, gone: ['orders'] } satisfies NodeIdentity;
    dropped(disk);
    await running(disk, registry({ ...orders, removed: true }), async (one) => {
      expect(one.node.host?.groups()).toEqual([DEFAULT_GROUP]);
      expect(disk.states.has('orders')).toBe(false);
      await leads(one, DEFAULT_GROUP);
    });
    const log = MemoryLogStore.open(disk.log);
    expect(log.group('orders').firstIndex()).toBe(log.group('orders').lastIndex() + 1);
    log.close();
  });
});

test('groups are created and removed by commands in the log of the main group', async () => {
  const disk = newDisk(formed);
  const one = nodeFixture(formed, { disk, electionTicks: 2 });
  await one.node.start();
  await leads(one, DEFAULT_GROUP);
  await vi.waitFor(() => expect(one.node.view(DEFAULT_GROUP).level).toBe(COMMAND_LEVEL_MAX), 5_000);
  const propose = (body: CommandBody): Promise<CommandResult | null> =>
    new Promise((resolve, reject) => {
      const command = { level: 2, actor: { keyId: 'k', name: 'k' }, requestId: 'r', idempotency: null, body };
      one.node.propose(DEFAULT_GROUP, {
        bytes: encodeCommand(command),
        deadlineMs: performance.now() + 5_000,
        forward: 'never',
        frees: false,
        forwarded: false,
        settle: (outcome) => (outcome.kind === 'applied' ? resolve(outcome.applied.result) : reject(new Error(JSON.stringify(outcome)))),
      });
    });
  expect(await propose({ type: 'create-group', expectedEpoch: 0, id: 'orders', members: null })).toMatchObject({
    kind: 'registry',
    epoch: 1,
  });
  await leads(one, 'orders');
  expect(one.node.host?.replica('orders')?.machine.level()).toBe(COMMAND_LEVEL_MAX);
  expect(one.node.host?.replica('orders')?.raft.confState.voters).toEqual(['n1@0']);
  await propose({ type: 'retire-group', expectedEpoch: 1, id: 'orders' });
  expect(one.node.host?.groups()).toContain('orders');
  const remove: CommandBody = { type: 'remove-group', expectedEpoch: 2, id: 'orders' };
  expect(await propose(remove)).toMatchObject({ kind: 'registry-refused', code: 'group-in-use' });
  const history = { before: null, after: 0, final: { term: 1, index: 1 }, auditFloorIndex: 0, historyFloorIndex: 0, complete: true };
  await propose({ type: 'import-archive', group: 'orders', events: [], ...history });
  await propose(remove);
  await vi.waitFor(() => expect(one.node.host?.groups()).toEqual([DEFAULT_GROUP]));
  expect(one.identity().gone).toEqual(['orders']);
  expect(one.failures).toEqual([]);
  await one.node.stop(0);
  one.log.close();
});

test('a crash at any record of its first write makes a group begin anew, before any vote', async () => {
  for (let bytes = 0; bytes <= 320; bytes += 40) {
    const disk = newDisk(formed);
    await running(disk, registry(), (one) => leads(one, DEFAULT_GROUP));
    const crashed = nodeFixture(disk.identity, { disk, lister: registry(orders), electionTicks: 20_000 });
    let torn = false;
    const append = crashed.log.append.bind(crashed.log);
    vi.spyOn(crashed.log, 'append').mockImplementation((writes, ...rest) => {
      append(writes, ...rest);
      if (torn || !writes.some(({ group }) => group === 'orders')) return;
      torn = true;
      disk.log.crash('tear-prefix', (n) => Math.min(n - 1, bytes));
    });
    void crashed.node.start();
    await vi.waitFor(() => expect(torn).toBe(true));
    await running(disk, registry(orders), async (one) => {
      await leads(one, 'orders');
      expect(one.identity().begun).toEqual(['orders']);
    });
    // The disk of the crashed node never answers again, as after a power failure.
    void crashed.node.stop(0);
  }
});
