#!/usr/bin/env node
// The command `confman` of an installed package, in which everything is already built. `commonjs.mjs` says why it is no ES module.
'use strict';

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major > 20 || (major === 20 && minor >= 20)) {
  require(`${__dirname}/../dist/cli.cjs`);
} else {
  process.stderr.write(`confman: Node.js 20.20 or later is needed, and this is ${process.versions.node} (${process.execPath}).\n`);
  process.exitCode = 1;
}
