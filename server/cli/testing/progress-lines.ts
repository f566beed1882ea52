/** Removes the lines of progress from standard error. Whether a command prints any depends on the speed of the machine. */
export function withoutProgress(stderr: string): string {
  return stderr.replaceAll(/^confman: (?:saving|restoring|exporting|writing) \d+ of \d+\n/gm, '');
}
