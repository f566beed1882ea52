import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Builds what is stale. Standard output stays free for the report. */
export function build(parts: 'server' | 'all'): void {
  const args = [join(import.meta.dirname, '..', 'scripts', 'build.mjs'), ...(parts === 'all' ? [] : ['--only', parts])];
  execFileSync(process.execPath, args, { stdio: ['ignore', 2, 2] });
}
