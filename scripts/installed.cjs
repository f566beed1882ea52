#!/usr/bin/env node
// The command `confman` of an installed package, in which everything is already built.

import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major > 20 || (major === 20 && minor >= 20)) {
  const program = join(fileURLToPath(new URL('..', import.meta.url)), 'dist', 'cli.mjs');
  await import(pathToFileURL(program).href);
} else {
  process.stderr.write(`confman: Node.js 20.20 or later is needed, and this is ${process.versions.node} (${process.execPath}).\n`);
  process.exitCode = 1;
}
