import { expect, test } from 'vitest';
import type { Hello, PeerRefusal, PeerTransport } from '../../peers/types.ts';
import { empty } from '../testing/one-node.ts';
import { Formation } from './formation.ts';

/** Outcome of formation on an empty disk when a node of a formed cluster refuses the handshake. */
async function refusedWith(reason: PeerRefusal): Promise<unknown> {
  const hello: Partial<Hello> = { name: 'n2', formed: true, clusterId: 'c2' };
  const transport: Partial<PeerTransport> = {
    state: () => ({ hello: null, refused: { reason, by: 'peer', hello } }) as ReturnType<PeerTransport['state']>,
  };
  const formation = new Formation({
    self: { name: 'n1', peer: 'n1:1', url: 'http://n1' },
    clusterName: 'test',
    list: [
      { name: 'n1', peer: 'n1:1' },
      { name: 'n2', peer: 'n2:1' },
    ],
    store: { load: () => empty, save: () => undefined },
    transport: transport as PeerTransport,
    logger: () => undefined,
    drawId: () => '0a0b0c0d',
    pause: () => Promise.reject(new Error('it goes on forming')),
    signal: new AbortController().signal,
  });
  return formation.run();
}

test('an empty disk that a formed cluster refuses forms nothing, and says whether its name is known there', async () => {
  expect(await refusedWith('wrong-cluster')).toEqual({
    kind: 'foreign',
    detail: expect.stringContaining('n2 already belongs to cluster c2, which does not know n1') as unknown,
  });
  expect(await refusedWith('wiped-node')).toEqual({
    kind: 'wiped-node',
    detail: expect.stringContaining('If the member was added or replaced for it, it joins now.') as unknown,
  });
});
