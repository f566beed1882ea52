// Finds the nodes that tests start, also through `confman up` and from other releases, by looking at the process tree. It needs Linux.

import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** A node takes longer than this to load its program. */
const INTERVAL_MS = 200;

/** @param {string} path below /proc @returns empty if the process has ended */
function readProc(path) {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return '';
  }
}

/** The stand-ins with which tests try `confman up` have the name of a node's program, but not its threads. @param {string} path */
const isNodeProgram = (path) => path.endsWith('/node.mjs') && existsSync(join(dirname(path), 'consensus-thread.mjs'));

/**
 * Returns the process ids of the nodes among a process and its descendants.
 * @param {string} pid
 * @returns {string[]}
 */
function nodesBelow(pid) {
  const [command = '', ...args] = readProc(`${pid}/cmdline`).split('\0');
  // `confman node` runs the node in the process of the CLI.
  const isNode = args.some(isNodeProgram) || (args[1] === 'node' && !args.includes('--help'));
  if (basename(command) === 'node' && isNode) return [pid];
  return (readProc(`${pid}/task/${pid}/children`).match(/\d+/g) ?? []).flatMap(nodesBelow);
}

/**
 * @param {number} root id of the process whose descendants are watched
 * @param {(pid: string) => void} onStart called once for each node
 * @returns {() => void} ends the watch
 */
export function watchNodeStarts(root, onStart) {
  /** @type {Set<string>} */
  const seen = new Set();
  const timer = setInterval(() => {
    for (const pid of nodesBelow(String(root))) {
      if (!seen.has(pid)) onStart(pid);
      seen.add(pid);
    }
  }, INTERVAL_MS);
  return () => clearInterval(timer);
}
