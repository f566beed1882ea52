/** Writes the files of an export, each as a whole. */
import { closeSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { currentText, writeOutputFile } from '../../output-file.ts';

/**
 * Writes a file. If that fails, for example because the disk is full, an existing file is unchanged, and a new one does not stay.
 *
 * @throws Error that names the file
 */
export function writeWholeFile(path: string, text: string, { overwrite }: { readonly overwrite: boolean }): void {
  try {
    const before = overwrite ? currentText(path) : null;
    if (before === null) createFile(path, text);
    else if (before !== text) writeOutputFile(path, text, { mode: 0o600, inPlace: false });
  } catch (error) {
    // What `writeOutputFile` adds to the reason is advice for templates.
    const { message } = error instanceof Error && error.cause instanceof Error ? error.cause : (error as Error);
    throw new Error(`${path} cannot be written: ${message}`, { cause: error });
  }
}

function createFile(path: string, text: string): void {
  const fd = openSync(path, 'wx');
  try {
    writeFileSync(fd, text);
  } catch (error) {
    rmSync(path, { force: true });
    throw error;
  } finally {
    closeSync(fd);
  }
}
