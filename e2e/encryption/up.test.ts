import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { localCluster } from './up.ts';

test('after a refused activation, up starts the cluster as it was', async () => {
  const { folder, during, refusal } = await localCluster();
  await during([], 'put shop password hunter2');
  const silent = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const address = `127.0.0.1:${(silent.address() as AddressInfo).port}`;
  await during([], `members add absent --peer ${address} --url http://${address}`);
  expect(await refusal(join(folder, 'keys'))).toMatch(/encryption was not enabled: .*absent does not respond/);
  expect(await during([], 'get shop password')).toBe('hunter2');
});
