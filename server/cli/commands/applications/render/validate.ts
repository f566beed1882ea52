/** Validates rendered files with the commands of `--validate`, before any of them replaces the old one. */
import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, extname, join, resolve } from 'node:path';
import { flagOption, listOption } from '../../../arguments.ts';
import { UsageError } from '../../../exit.ts';
import { withFailureSource, UnusableError } from '../supervision/desired.ts';
import { type RenderedFile, STDOUT, type Target } from './target.ts';
import { shellWord } from '../../../../../lib/kernel/shell-word.ts';
import type { Run } from '../../../declaration.ts';
import type { RunCommand } from './run-command.ts';

/** @throws UnusableError for the first file that is invalid */
export type Validate = (files: readonly RenderedFile[]) => Promise<void>;

/** Parses the options, each `[FILE:]COMMAND`. */
export function validatorOf(run: Run, targets: readonly Target[], runCommand: RunCommand): Validate {
  const checks = listOption(run, 'validate').map((text) => {
    if (targets.length === 0) throw new UsageError('--validate works only with a template or --document');
    if (!text.includes('{}')) throw new UsageError(`--validate needs {} in place of the new file, such as 'nginx -t -c {}'`);
    const [name = '', ...rest] = text.split(':');
    const only = targets.find(({ file }) => file === resolve(run.io.cwd, name))?.file;
    return { only, command: only === undefined ? text : rest.join(':') };
  });
  return async (files) => {
    for (const { file, text } of files) {
      for (const { command } of checks.filter(({ only }) => (only ?? file) === file)) {
        // Beside the real file, relative includes resolve as they will later.
        const folder = file === STDOUT || flagOption(run, 'inPlace') ? tmpdir() : dirname(file);
        const tempFile = join(folder, `.confman-${randomBytes(6).toString('hex')}${extname(file).slice(0, 32)}`);
        try {
          withFailureSource('validate', () => writeFileSync(tempFile, text, { flag: 'wx', mode: 0o600 }));
          const result = await runCommand(
            command.replaceAll(/(["']?)\{\}\1/g, () => shellWord(tempFile)),
            'validate',
          );
          if (result !== null) throw new UnusableError(`validation of ${file} failed: ${command}: ${result.ending}`, result.failure);
        } finally {
          rmSync(tempFile, { force: true });
        }
      }
    }
  };
}
