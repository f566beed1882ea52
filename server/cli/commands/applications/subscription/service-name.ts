/** Default names of services. They are shown to users, so they contain no argument that could be a secret. */
import { statSync } from 'node:fs';
import { basename, resolve } from 'node:path';

const INTERPRETER = /^(?:node(?:js)?|deno|bun|python|pypy|ruby|perl|php|java|dotnet|lua|(?:ba|da|a|z)?sh)[\d.]*$/;

/** The name of the program. That of an interpreter is followed by its script, archive or module. */
export function serviceOfProgram([program = '', ...words]: readonly string[], cwd: string): string {
  const name = basename(program);
  const at = words.findIndex((word) => !word.startsWith('-') && word !== 'run');
  const script = words[at];
  if (!INTERPRETER.test(name) || script === undefined) return sanitize(name);
  return sanitize(words[at - 1] === '-m' || isFile(resolve(cwd, script)) ? `${name}-${basename(script)}` : name);
}

export function serviceOfFiles(files: readonly string[]): string {
  return sanitize(['render', ...files.map((file) => basename(file)).toSorted()].join('-'));
}

export function serviceOfAgent(namespaces: readonly string[]): string {
  return sanitize(['agent', ...namespaces].join('-'));
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function sanitize(name: string): string {
  return name.replaceAll(/[^\w.@+-]/gu, '_').slice(0, 128) || '_';
}
