#!/usr/bin/env node
// The command `confman` of an installed package, in which everything is already built.
// It is CommonJS, because `require` loads an ES module faster than `import` does.
'use strict';

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major > 22 || (major === 22 && minor >= 14) || (major === 20 && minor >= 20)) {
  require(`${__dirname}/../dist/cli.mjs`);
} else {
  process.stderr.write(`confman: Node.js 22.14 or later is needed, and this is ${process.versions.node} (${process.execPath}).\n`);
  process.exitCode = 1;
}
