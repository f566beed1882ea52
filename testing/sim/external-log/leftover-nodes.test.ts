/** During a migration to embedded Raft, a node that still runs with the external log dials one that has started empty without it. */
import { expect, onTestFinished, test } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { hello, TestNodes } from '../../../server/peers/testing/fixtures.ts';
import type { PeerHandlers } from '../../../server/peers/types.ts';
import { Formation } from '../../../server/replica/cluster/formation.ts';
import { empty } from '../../../server/replica/testing/one-node.ts';
import type { SimTransport } from '../transport.ts';
import { World } from './world.ts';

test('an empty node forms no cluster beside a node of an external log, until that one is stopped', async () => {
  const leftover = must((await new World().add('n2')).node, 'the node runs');
  const { handlers } = leftover.transport as SimTransport;
  const nodes = new TestNodes();
  onTestFinished(() => nodes.stop());
  let identity = empty;
  let formation: Formation | null = null;
  const emptyHandlers: Partial<PeerHandlers> = {
    hello: () => hello('n1', { formed: false, clusterId: null, lineageId: null, incarnation: null, levelMax: COMMAND_LEVEL_MAX }),
    onRefusedDialler: (dialler) => formation?.onRefusedDialler(dialler),
  };
  const n1 = await nodes.start('n1', { handlers: emptyHandlers });
  const form = (formAloneAfterMs: number): ReturnType<Formation['run']> => {
    const self = { name: 'n1', peer: n1.address, url: 'http://n1' };
    formation = new Formation({
      self,
      clusterName: 'sim',
      list: [self],
      formAloneAfterMs,
      store: { load: () => identity, save: (saved) => void (identity = saved) },
      transport: n1.transport,
      logger: () => undefined,
      drawId: () => '0a0b0c0d',
      pause: (ms) => new Promise((resolve) => void setTimeout(resolve, ms)),
      signal: new AbortController().signal,
    });
    return formation.run();
  };

  const n2 = await nodes.start('n2', { handlers: { hello: () => handlers.hello(), onHello: (remote) => handlers.onHello(remote) } });
  n2.transport.setPeers([{ name: 'n1', address: n1.address }]);
  expect(await form(600_000)).toEqual({ kind: 'foreign', detail: expect.stringMatching(/^n2 .* external log/) as unknown });

  await n2.transport.stop();
  expect(await form(0)).toMatchObject({ kind: 'formed' });
});
