import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, expect, test, vi } from 'vitest';

import { condaForge, debian, ensureTool, onPath, programsOf, type Tool } from './tools.mjs';

/** A tool that no machine has. */
const GRANARY: Tool = {
  name: 'granary',
  version: '1.2',
  title: 'Granary',
  program: 'granaryd',
  variable: 'CONFMAN_GRANARY',
  folders: onPath,
  ways: () => [...condaForge(), ...debian('granary-server')],
  advice: 'install the package `granary-server`',
};

let directory = '';
let tools = '';
let commands = '';
let stderr = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'confman-tools-'));
  tools = join(directory, 'tools');
  commands = join(directory, 'commands');
  mkdirSync(commands);
  vi.stubEnv('PATH', commands);
  stderr = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    stderr += String(text);
    return true;
  });
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

/** Puts a command on the PATH that notes its arguments and then runs these lines, in which `$folder` is the folder of the programs. */
function putCommand(name: string, lines: string): void {
  const file = join(commands, name);
  writeFileSync(file, `#!/bin/sh\nPATH=/usr/bin:/bin\necho "${name} $*" >> ${directory}/journal\n${lines}\n`);
  chmodSync(file, 0o755);
}
const PUT_PROGRAM = `mkdir -p "$folder" && printf '#!/bin/sh\\n' > "$folder/granaryd" && chmod +x "$folder/granaryd"`;
/** `--prefix` is the fourth argument, and its value the fifth. Packages that somebody else was downloading are in the way. */
const CONDA = `[ ! -e "$CONDA_PKGS_DIRS" ] || exit 1; folder="$5/bin"; ${PUT_PROGRAM}`;
const putDebian = () => {
  putCommand('apt-get', 'case "$*" in *update) ;; *lists*) touch granary-server_1.1_all.deb ;; *) exit 100 ;; esac');
  putCommand('dpkg-deb', `folder="$3/usr/bin"; ${PUT_PROGRAM}`);
};
const journal = () => (existsSync(join(directory, 'journal')) ? readFileSync(join(directory, 'journal'), 'utf8').trim().split('\n') : []);

test('installs a tool that is missing, once, in a folder that is found again', async () => {
  putCommand('micromamba', CONDA);
  expect(programsOf(GRANARY, tools)).toBeNull();
  await Promise.all([ensureTool(GRANARY, tools), ensureTool(GRANARY, tools)]);
  await ensureTool(GRANARY, tools);
  expect(journal()).toEqual([expect.stringMatching(/^micromamba create .* --channel conda-forge --override-channels granary=1\.2$/)]);
  expect(programsOf(GRANARY, tools)).toMatch(new RegExp(`^${tools}/granary-1.2/`));
});

test('does not mistake an interrupted installation for a complete one', async () => {
  const home = join(tools, 'granary-1.2');
  mkdirSync(join(home, 'bin'), { recursive: true });
  writeFileSync(join(home, 'bin', 'granaryd'), 'the first half');
  mkdirSync(join(`${home}-cache`, 'pkgs'), { recursive: true });
  expect(programsOf(GRANARY, tools)).toBeNull();
  putCommand('micromamba', CONDA);
  await ensureTool(GRANARY, tools);
  expect(readFileSync(join(programsOf(GRANARY, tools) ?? '', 'granaryd'), 'utf8')).toBe('#!/bin/sh\n');
});

test("unpacks Debian's package where conda-forge gives nothing, with lists of its own if the machine has none", async () => {
  putCommand('micromamba', 'exit 1');
  putDebian();
  await ensureTool(GRANARY, tools);
  expect(journal().map((line) => line.replace(/ .* /, ' … '))).toEqual([
    'micromamba … granary=1.2',
    'apt-get … granary-server',
    'apt-get … update',
    'apt-get … granary-server',
    'dpkg-deb … root',
  ]);
  expect(existsSync(join(programsOf(GRANARY, tools) ?? '', 'granaryd'))).toBe(true);
});

test('says what would help, and keeps nothing, if a tool cannot be installed or does not run', async () => {
  await ensureTool(GRANARY, tools);
  expect(stderr).toMatch(/Granary are left out.*package `granary-server`.*CONFMAN_GRANARY\n$/);
  putCommand('micromamba', `${CONDA}; echo 'exit 127' >> "$folder/granaryd"`);
  stderr = '';
  await ensureTool(GRANARY, tools);
  expect(stderr).toContain('left out');
  expect(programsOf(GRANARY, tools)).toBeNull();
  expect(readdirSync(tools).filter((name) => !name.includes('.lock.'))).toEqual([]);
});

test('installs nothing where the machine has the tool, or somebody has named a folder', async () => {
  putCommand('micromamba', CONDA);
  vi.stubEnv('CONFMAN_GRANARY', join(directory, 'nowhere'));
  await ensureTool(GRANARY, tools);
  expect(stderr).toContain('left out');
  vi.stubEnv('CONFMAN_GRANARY', undefined);
  putCommand('granaryd', '');
  await ensureTool(GRANARY, tools);
  expect(programsOf(GRANARY, tools)).toBe(commands);
  expect(journal()).toEqual([]);
});
