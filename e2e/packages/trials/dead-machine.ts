/** A port that drops connection requests, as a machine that is switched off does. Linux drops them while a listener's queue is full. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { onTestFinished } from 'vitest';
import { freePorts } from '../../../testing/harness/ports.ts';

const BACKLOG = 1;
/** Blocks its thread, so that it accepts nothing. */
const LISTENER = `
  const { parentPort, workerData: port } = require('node:worker_threads');
  require('node:net').createServer().listen({ port, host: '127.0.0.1', backlog: ${BACKLOG} }, () => {
    parentPort.postMessage('listening');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;

/** @returns a function that frees the port */
export async function dropConnectionRequests(port: number): Promise<() => Promise<void>> {
  const listener = new Worker(LISTENER, { eval: true, workerData: port, execArgv: [] });
  await once(listener, 'message');
  // The queue holds one connection more than the backlog.
  const queued = Array.from({ length: BACKLOG + 1 }, () => connect(port, '127.0.0.1'));
  await Promise.all(queued.map(async (socket) => once(socket, 'connect')));
  return async () => {
    for (const socket of queued) socket.destroy();
    await listener.terminate();
  };
}

/**
 * Relays connections to a server until the end of the test.
 *
 * @returns its address, and a function after which open connections stay silent and new ones are dropped
 */
export async function startSwitch(url: string): Promise<{ address: string; switchOff: () => Promise<void> }> {
  const [port = 0] = await freePorts(1);
  const sockets: Socket[] = [];
  const relay = createServer((near) => {
    const far = connect(Number(new URL(url).port), '127.0.0.1');
    for (const socket of [near, far]) sockets.push(socket.on('error', () => undefined));
    near.pipe(far).pipe(near);
  });
  await once(relay.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    relay.close();
    for (const socket of sockets) socket.destroy();
  });
  const switchOff = async (): Promise<void> => {
    relay.close();
    for (const socket of sockets) socket.unpipe();
    onTestFinished(await dropConnectionRequests(port));
  };
  return { address: `127.0.0.1:${port}`, switchOff };
}
