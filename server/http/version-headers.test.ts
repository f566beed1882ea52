import { expect, test } from 'vitest';
import type { Engine } from '../engine/types.ts';
import { VersionHeaders } from './version-headers.ts';

const VIEW = { group: 'default', role: 'follower', stale: false, contactMs: null, commitIndex: 95, appliedIndex: 93 };
const IDENTITY = { group: 'default', clusterId: '0123abcd', lineages: [{ id: 'e1', forkIndex: null }] };

test('a response from an older state than the replica has by now says how old it is', () => {
  const engine = { nodeId: 'n1', abandoned: new AbortController().signal, view: () => VIEW, identity: () => IDENTITY } as unknown as Engine;
  const headers = new VersionHeaders(engine, { epoch: 0 });
  const replicaOf = (mode: 'eventual' | null, index: number): string | undefined => {
    const list: string[] = [];
    headers.write(list, { group: 'default', position: { term: 2, index }, mode, waitedMs: null });
    return list[list.indexOf('x-confman-replica') + 1];
  };
  expect(replicaOf('eventual', 93)).toBe('n1;role=follower;group=default;lag=2');
  expect(replicaOf('eventual', 40)).toBe('n1;role=follower;group=default;lag=55');
  // A write reports its own position, and nothing was read for it.
  expect(replicaOf(null, 40)).toBe('n1;role=follower;group=default;lag=2');
});
