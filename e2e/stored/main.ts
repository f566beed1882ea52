/** `npm run freeze` freezes the data of this checkout's program, under the version in `package.json`. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import manifest from '../../package.json' with { type: 'json' };
import { PROGRAM } from '../cluster/node-process.ts';
import { KINDS, pathOf } from './archive.ts';
import { STEPS } from './content.ts';
import { freeze } from './freeze.ts';

const source = { program: PROGRAM, cli: join(dirname(PROGRAM), 'cli.mjs'), level: COMMAND_LEVEL_MAX, steps: Object.values(STEPS) };

for (const kind of KINDS) {
  const archive = { release: manifest.version, kind };
  const isFrozen = existsSync(pathOf(archive));
  if (!isFrozen) await freeze(archive, source);
  console.log(`${pathOf(archive)}: ${isFrozen ? 'exists, and stays as it is' : 'written'}`);
}
