/** Runs a `PeerNetwork` in a thread of its own, so that a test that computes, such as a checker, does not partition its cluster. */
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { buildSync } from 'esbuild';
import { PeerNetwork } from './peer-network.ts';

type Method = Exclude<keyof PeerNetwork, 'stop'>;

/** Each call has taken effect when it returns. */
export type Network = { readonly [M in Method]: (...args: Parameters<PeerNetwork[M]>) => void } & Pick<PeerNetwork, 'stop'>;

const CALL_MS_MAX = 60_000;

const THREAD = `
  import { workerData } from 'node:worker_threads';
  import { PeerNetwork } from './peer-network.ts';

  const { port, done } = workerData;
  const network = new PeerNetwork();
  port.on('message', async ([method, args]) => {
    try {
      await network[method](...args);
    } catch (error) {
      port.postMessage(error);
    }
    Atomics.store(done, 0, 1);
    Atomics.notify(done, 0);
  });
`;

export function startPeerNetwork(): Network {
  // On the simulated host, no time passes while a test computes.
  if (process.env['SIMULATED_HOST'] === '1') return new PeerNetwork();
  // Node.js 20 cannot load TypeScript.
  const stdin = { contents: THREAD, resolveDir: import.meta.dirname };
  const [bundle] = buildSync({ stdin, bundle: true, platform: 'node', write: false }).outputFiles;
  const { port1, port2 } = new MessageChannel();
  const done = new Int32Array(new SharedArrayBuffer(4));
  const worker = new Worker(bundle?.text ?? '', { eval: true, execArgv: [], workerData: { port: port2, done }, transferList: [port2] });
  let isStopped = false;
  const calling =
    (method: Method) =>
    (...args: readonly unknown[]): void => {
      if (isStopped) return;
      Atomics.store(done, 0, 0);
      port1.postMessage([method, args]);
      while (Atomics.load(done, 0) === 0)
        if (Atomics.wait(done, 0, 0, CALL_MS_MAX) === 'timed-out') throw new Error(`the proxies do not respond to ${method}`);
      const failure = receiveMessageOnPort(port1);
      if (failure !== undefined) throw failure.message as Error;
    };
  return {
    serve: calling('serve'),
    cut: calling('cut'),
    delay: calling('delay'),
    distance: calling('distance'),
    reset: calling('reset'),
    heal: calling('heal'),
    healAll: calling('healAll'),
    stop: async () => {
      isStopped = true;
      await worker.terminate();
    },
  };
}
