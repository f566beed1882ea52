import { expect, test } from 'vitest';
import { GroupReadiness } from './group-readiness.ts';

/** Probes n3 after it has lost contact in a group that it shares with n4 and n5, which have no vote in the main group. */
async function probe(
  leader: string | null,
  isReadReplica = false,
): Promise<{ readonly fault: string | null; readonly asked: readonly string[] }> {
  const other = { serving: true, isCurrent: true, isReadReplica, contactMs: (): number => (other.isCurrent ? 0 : 3001) };
  const asked: string[] = [];
  const readiness = new GroupReadiness({
    host: {
      name: 'n3',
      members: () => ['n1', 'n2', 'n3', 'n4', 'n5', 'far'].map((name) => ({ name, readReplica: name === 'far' })),
      holders: () => ({ voters: ['n1', 'n2', 'n3'] }),
      replica: (group: string) => (group === 'other' ? other : { serving: true, isCurrent: true }),
      view: () => ({ condition: 'ok', leader: 'n1' }),
    },
    runtime: { monotonicMs: () => 0 },
    electionTimeoutMs: 1000,
    groups: () => ['default', 'other'],
    fetchReport: async (id: string) => {
      asked.push(id);
      return { node: { id }, replicas: ['n4', 'n5'].includes(id) ? [{ group: 'other', leader, row: { lastContactMs: 0 } }] : [] };
    },
  } as never);
  readiness.tick();
  other.isCurrent = false;
  return { fault: await readiness.fault(), asked };
}

test('a leader counts although no voter of the main group knows it', async () => {
  expect((await probe('n4')).fault).toBe('is not current in group other');
});

test('a stale read replica is ready only if the group has no leader', async () => {
  expect([(await probe('n4', true)).fault, (await probe(null, true)).fault]).toEqual(['is not current in group other', null]);
});

test('a group without a leader is left out, without waiting for read replicas', async () => {
  expect(await probe(null)).toEqual({ fault: null, asked: ['n1', 'n2', 'n4', 'n5'] });
});
