// Program behind ./confman. It installs and builds what is missing, and then runs the command line client in the same process.

import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { buildFolder } from './build-folder.mjs';
import { ensureBuilt, isBuilt } from './build.mjs';
import { checkNode, isInstalled, ROOT, logProgress, SetupError } from './install.mjs';

/** Commands that serve pages. All others work without the web part and do not wait for its build. */
const WEB_COMMANDS = ['up', 'node'];

/**
 * @param {readonly string[]} args the command line
 * @returns {readonly import('./build.mjs').Part[]} parts that must be built for it
 */
export function partsFor(args) {
  const end = args.indexOf('--');
  const words = end < 0 ? args : args.slice(0, end);
  // If options come before the command, each word may be the value of an option, so any of them may be the command.
  const candidates = words[0]?.startsWith('-') === true ? words : words.slice(0, 1);
  const isHelp = words.some((word) => word === '--help' || word === '-h');
  const isWithoutWeb = words.includes('--no-web');
  return !isHelp && !isWithoutWeb && candidates.some((word) => WEB_COMMANDS.includes(word)) ? ['server', 'web'] : ['server'];
}

async function main() {
  const parts = partsFor(process.argv.slice(2));
  try {
    checkNode();
    if (!isInstalled() || !isBuilt(parts)) await ensureBuilt(parts);
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    logProgress(error.message);
    process.exit(1);
  }
  const startsNodes = parts.includes('web') || process.argv.includes('--no-web');
  const program = join(startsNodes ? await buildFolder(parts) : ROOT, 'dist', 'cli.mjs');
  process.argv[1] = program;
  createRequire(import.meta.url)(program);
}

if (import.meta.url === pathToFileURL(realpathSync(process.argv[1] ?? '.')).href) await main();
