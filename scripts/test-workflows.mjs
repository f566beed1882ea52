// `node scripts/test-workflows.mjs` checks the GitHub workflows with actionlint, and their shell scripts with ShellCheck.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { ROOT } from './install.mjs';
import { condaForge, ensureTool, onPath } from './tools.mjs';

/** @type {(name: string, version: string) => import('./tools.mjs').Tool} */
const linter = (name, version) => ({
  name,
  version,
  title: name,
  program: name,
  probe: '--version',
  variable: `CONFMAN_${name.toUpperCase()}`,
  folders: onPath,
  ways: condaForge,
  advice: `install micromamba or ${name}`,
});

export const ACTIONLINT = linter('actionlint', '1.7.12');
export const SHELLCHECK = linter('shellcheck', '0.11.0');

/** @type {(program: string, ...args: string[]) => boolean} */
const passes = (program, ...args) => spawnSync(program, args, { cwd: ROOT, stdio: 'inherit' }).status === 0;

async function lintWorkflows() {
  const [actionlint, shellcheck] = [await ensureTool(ACTIONLINT), await ensureTool(SHELLCHECK)];
  if (actionlint === null || shellcheck === null) return false;
  const shellcheckProgram = join(shellcheck, SHELLCHECK.program);
  return [
    // actionlint silently skips the shell steps unless it finds ShellCheck.
    passes(join(actionlint, ACTIONLINT.program), '-verbose', '-shellcheck', shellcheckProgram),
    passes(shellcheckProgram, '.github/smoke-test.sh'),
  ].every(Boolean);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) process.exitCode = (await lintWorkflows()) ? 0 : 1;
