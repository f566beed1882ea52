/** `--secrets`: marks all entries of the files that the user names. Variables, aliases and merges never reach into another file. */
import { resolve, sep } from 'node:path';
import { matchesPattern } from '../../../../lib/contract/patterns.ts';
import { UsageError } from '../../exit.ts';
import type { Origin, Refused, Source } from '../../plan/source.ts';

const SYNTAX_REASON =
  'this line is not valid: check its syntax, and put the value in quotes. Details could show a secret, and are left out';
const BARE_NAME_REASON =
  'this line has a name without a value, which may be a piece of a secret: put that in quotes, or write an empty value as KEY= or KEY: ""';
const QUOTES_REASON = String.raw`this value would lose the quotes within it: put all of it in one pair of double quotes, with a backslash before each ", $ and \ in it`;

interface Declaration {
  readonly patterns: readonly string[];
  readonly cwd: string;
  /** The folder that is read, or that of the file; null for standard input. */
  readonly folder: string | null;
}

const absolute = (base: string, path: string): string => resolve(base, path).replaceAll(sep, '/');

/** As in `.gitignore`, two stars between slashes also match no folder at all. */
function matchesPath(pattern: string, path: string, from = 0): boolean {
  const at = pattern.indexOf('/**/', from);
  if (at < 0) return matchesPattern(pattern, path);
  return matchesPath(pattern, path, at + 3) || matchesPath(pattern.slice(0, at) + pattern.slice(at + 3), path, at);
}

function matchesFile(pattern: string, file: string, { cwd, folder }: Declaration): boolean {
  return folder === null ? pattern === '-' : [cwd, folder].some((base) => matchesPath(absolute(base, pattern), absolute(cwd, file)));
}

export function declares(declaration: Declaration, file: string): boolean {
  return declaration.patterns.some((pattern) => matchesFile(pattern, file, declaration));
}

function filesOf(pattern: string, { files, refused }: Source, declaration: Declaration): readonly string[] {
  const found = files.filter((file) => matchesFile(pattern, file, declaration));
  if (found.length > 0) return found;
  const example =
    declaration.folder === null ? '- for standard input' : `a path such as ${files[0] ?? refused[0]?.path ?? 'config/secrets.yaml'}`;
  throw new UsageError(`--secrets ${pattern} matches no file that is read: give ${example}; * stops at /, and ** does not`);
}

/** A parser may quote the file, and an invalid key may be a piece of a value. */
export function withoutContent(refused: Refused): Refused {
  return refused.line === undefined ? refused : { path: refused.file ?? refused.path, line: refused.line, reason: SYNTAX_REASON };
}

/** @throws UsageError if a pattern matches no file */
export function declareSecrets(source: Source, declaration: Declaration): Source {
  const files = new Set(declaration.patterns.flatMap((pattern) => filesOf(pattern, source, declaration)));
  const isDeclared = ({ path, file = path }: Origin): boolean => files.has(file);
  const misread = source.entries.filter(isDeclared).flatMap(({ path, file = path, line, isBareName, dropsQuotes }) => {
    const reason = dropsQuotes === true ? QUOTES_REASON : isBareName === true ? BARE_NAME_REASON : null;
    return reason === null ? [] : { path: file, line, reason };
  });
  const errors: readonly Refused[] = [...source.refused.filter(isDeclared).map(withoutContent), ...misread];
  // In a file with an error, any other name may be a piece of a value too.
  const invalidFiles = new Set(errors.map(({ path, file = path }) => file));
  const isInValidFile = ({ path, file = path }: Origin): boolean => !invalidFiles.has(file);
  return {
    ...source,
    entries: source.entries
      .filter(isInValidFile)
      .map((entry) => (isDeclared(entry) ? { ...entry, isSecret: true, secretIn: undefined } : entry)),
    notes: source.notes.filter(isInValidFile),
    refused: [...source.refused.filter((one) => !isDeclared(one)), ...errors.map((one) => ({ ...one, isHazard: true }))],
  };
}
