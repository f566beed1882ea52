import { once } from 'node:events';
import type { Processes } from '../processes.ts';

/** Starts the bare server with a constant body in its own process and session. */
export async function startBare(processes: Processes, body: string): Promise<{ port: number; pid: number }> {
  const child = processes.fork(new URL('./bare-server.ts', import.meta.url), [], processes.inOwnSession(process.execPath));
  child.send(body);
  const [port] = (await once(child, 'message')) as [number];
  return { port, pid: child.pid ?? 0 };
}
