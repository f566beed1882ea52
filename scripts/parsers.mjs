// The programs with which the tests compare our readers and writers of file formats.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

import { condaForge, debian, onPath } from './tools.mjs';

/** @typedef {import('./tools.mjs').Tool} Tool */

/**
 * Describes a program that is taken from the PATH or from conda-forge.
 * @param {Pick<Tool, 'name' | 'version' | 'title' | 'program'>} tool
 * @param {string} debianName package to install by hand
 * @returns {Tool}
 */
const standardTool = (tool, debianName) => ({
  ...tool,
  probe: '--version',
  variable: `CONFMAN_${tool.title.toUpperCase()}`,
  folders: onPath,
  ways: condaForge,
  advice: `install the package \`${debianName}\``,
});

/**
 * Returns the first folder of the PATH in which a program succeeds with these arguments.
 * @param {string} program
 * @param {readonly string[]} args
 */
function workingOnPath(program, args) {
  const found = onPath().find((folder) => spawnSync(join(folder, program), args, { stdio: 'ignore' }).status === 0);
  return found === undefined ? [] : [found];
}

/** @satisfies {Record<string, Tool>} */
export const PARSERS = {
  python: {
    // This package brings its own Python.
    ...standardTool({ name: 'pyyaml', version: '6.0.3', title: 'Python', program: 'python3' }, 'python3-yaml'),
    folders: () => workingOnPath('python3', ['-c', 'import tomllib, yaml']),
  },
  java: {
    // Running a source file needs the compiler.
    ...standardTool({ name: 'openjdk', version: '17', title: 'Java', program: 'java' }, 'default-jdk-headless'),
    folders: () => workingOnPath('javac', ['--version']),
  },
  bash: standardTool({ name: 'bash', version: '5.2', title: 'bash', program: 'bash' }, 'bash'),
  git: standardTool({ name: 'git', version: '2', title: 'git', program: 'git' }, 'git'),
  php: standardTool({ name: 'php', version: '8.5', title: 'PHP', program: 'php' }, 'php-cli'),
  mysql: {
    ...standardTool({ name: 'mysql-server', version: '9', title: 'MySQL', program: 'my_print_defaults' }, 'mariadb-client'),
    ways: () => [...debian('mariadb-client'), ...condaForge()],
  },
};
