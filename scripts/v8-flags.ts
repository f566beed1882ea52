/** V8's defaults suit a long-lived process with idle cores. These save CPU time in test processes. */
export const V8_FLAGS = [
  // Nearly all objects of a test are dead when it ends. A small heap copies and marks them before that.
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=512',
  '--single-threaded-gc',
  '--no-flush-bytecode',
  // Most functions are not called often enough to repay their optimization. Later versions of V8 lack this flag.
  ...(process.versions.node.startsWith('20.') ? ['--interrupt-budget=1000000'] : []),
];
