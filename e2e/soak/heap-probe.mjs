// Preloaded into every thread of a process under soak. Regularly collects garbage, and writes the thread's live heap and buffers to a file.
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { threadId } from 'node:worker_threads';

const file = join(process.env['SOAK_HEAP_DIR'] ?? '', `${process.pid}-${threadId}`);
setInterval(() => {
  // Copy threads come and go, and each would look like a leak of 8 MiB.
  if (process.argv[1]?.includes('copy-thread')) return;
  globalThis.gc?.();
  const heap = getHeapStatistics();
  writeFileSync(`${file}.new`, String(heap.used_heap_size + heap.external_memory));
  renameSync(`${file}.new`, `${file}.bytes`);
}, Number(process.env['SOAK_HEAP_MS'])).unref();
process.on('exit', () => rmSync(`${file}.bytes`, { force: true }));
