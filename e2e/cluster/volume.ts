/** A small file system in memory, which no other process fills. It is mounted in a namespace of its own, so it needs no privileges. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import type { NodeProcess } from './node-process.ts';

export interface Volume {
  /** Path at which the test sees the node's data directory. */
  readonly path: string;
  close(): void;
}

/** Puts the data directory of a node that has not started yet on a new volume. */
export async function mountVolume(node: NodeProcess, mebibytes: number): Promise<Volume> {
  const { data } = node.spec;
  mkdirSync(data);
  const script = `mount -t tmpfs -o size=${mebibytes}m,mode=700 none "$0" && echo mounted && exec cat`;
  const holder = spawn('unshare', ['--map-root-user', '--mount', 'sh', '-c', script, data], { stdio: ['pipe', 'pipe', 'inherit'] });
  await Promise.race([once(holder.stdout, 'data'), once(holder, 'close')]);
  if (holder.exitCode !== null) throw new Error('a volume could not be mounted: this test needs user namespaces');
  node.spec = { ...node.spec, launcher: ['nsenter', `--target=${holder.pid}`, '--user', '--mount', '--preserve-credentials', '--wd'] };
  return { path: `/proc/${holder.pid}/root${data}`, close: () => void holder.stdin.end() };
}
