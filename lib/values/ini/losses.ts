/** Finds what would be lost if an INI file were read without a dialect. */
import type { Dialect, Setting } from './dialect.ts';

/** The settings of a file in a dialect whose program accepts it. */
interface Reading {
  readonly name: string;
  readonly dialect: Dialect;
  readonly byLine: ReadonlyMap<number, Setting>;
}

/** @throws Error naming the first line of which all or a part would be lost, and what the user can do */
export function refuseLosses(settings: readonly Setting[], readings: readonly Reading[]): void {
  const earlier = new Map<string, Setting>();
  const refusal = (line: number, loss: string, remedy: string, keepers: readonly Reading[] = []): Error => {
    const keeping = keepers.length === 0 ? '' : `; ${namesOf(keepers)} keeps all values`;
    const choice =
      readings.length === 0
        ? 'store the whole file as one entry'
        : `choose the program's dialect (--dialect ${namesOf(readings)}${keeping})`;
    return new Error(`line ${line} ${loss}: ${choice}, or ${remedy}`);
  };
  for (const [at, setting] of settings.entries()) {
    const { line, path, value } = setting;
    const first = earlier.get(JSON.stringify(path));
    if (first !== undefined && first.value !== value) {
      const keepers = readings.filter(({ dialect }) => dialect.repeats(path.at(-1) ?? '') !== 'never');
      throw refusal(line, `repeats the name of line ${first.line}, whose value would be lost`, 'remove one of the lines', keepers);
    }
    earlier.set(JSON.stringify(path), first ?? setting);
    if (mayLoseEnd(setting, readings))
      throw refusal(line, 'has a ; or # that may be a part of its value', 'quote the value, or give the comment a line of its own');
    if (mayContinue(setting, settings[at + 1], readings))
      throw refusal(line, 'has a value that may continue in the next line', 'write the value on one line, in quotes');
  }
}

function namesOf(readings: readonly Reading[]): string {
  return readings.map(({ name }) => name).join(' or ');
}

/** Whether what was cut as a comment is a part of the value for some program. Nothing tells if no known program accepts the file. */
function mayLoseEnd({ isCut, line, value }: Setting, readings: readonly Reading[]): boolean {
  const marksIn = (text: Setting['value'] = ''): number => String(text).split(/[;#]/).length;
  return isCut === true && (readings.length === 0 || readings.some(({ byLine }) => marksIn(byLine.get(line)?.value) > marksIn(value)));
}

/** Whether some program takes the next setting as a part of this one: git after a backslash, and PHP after an open quote. */
function mayContinue({ value }: Setting, next: Setting | undefined, readings: readonly Reading[]): boolean {
  return next !== undefined && /^["']|\\$/.test(String(value)) && readings.some(({ byLine }) => !byLine.has(next.line));
}
