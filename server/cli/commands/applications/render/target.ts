/** Parses and renders targets, which have the form `TEMPLATE:FILE[:COMMAND]`. */
import { hash } from 'node:crypto';
import { resolve } from 'node:path';
import { must } from '../../../../../lib/kernel/assert.ts';
import { UsageError } from '../../../exit.ts';
import { type OutputFileOptions, currentText, writeOutputFile } from '../../../output-file.ts';
import type { Settings } from '../subscription/settings.ts';
import { type TemplateEnv, templateEnvOf, unnamedVariableText } from './template-env.ts';
import type { Run } from '../../../declaration.ts';
import type * as Templates from './templates.ts';

/** The `file` of a target that goes to standard output. */
export const STDOUT = '-';

export interface Target {
  readonly template: string;
  readonly file: string;
  /** Command that `sh -c` runs when the file has changed. */
  readonly command: string | null;
  readonly env?: TemplateEnv | undefined;
}

export interface RenderedFile extends Target {
  readonly text: string;
}

export function parseTarget(text: string, cwd: string): Target {
  const match = /^([^:]+):([^:]+)(?::([^]+))?$/.exec(text);
  if (match === null) throw new UsageError('a template is given as TEMPLATE:FILE or TEMPLATE:FILE:COMMAND');
  const [, template = '', file = '', command = null] = match;
  if (file === STDOUT && command !== null) throw new UsageError('TEMPLATE:- prints to standard output and takes no command');
  return { template: resolve(cwd, template), file: file === STDOUT ? file : resolve(cwd, file), command };
}

/** The template engine. It is loaded with the first target, because it takes a third of the start and several megabytes. */
let templates: typeof Templates | null = null;

export async function parseTargets(run: Run, texts: readonly string[]): Promise<readonly Target[]> {
  const env = templateEnvOf(run);
  if (env !== undefined && texts.length === 0) throw new UsageError('--template-env works only with a template');
  const targets = texts.map((text) => ({ ...parseTarget(text, run.io.cwd), env }));
  const duplicate = targets.find(({ file }, at) => targets.findIndex((other) => other.file === file) !== at);
  if (duplicate !== undefined) throw new UsageError(`${duplicate.file} is made by two templates`);
  for (const { template } of targets) {
    const names = (templates ??= await import('./templates.ts')).checkTemplate(template);
    const unnamed = names.filter((name) => !Object.hasOwn(env ?? {}, name));
    if (unnamed.length === 0) continue;
    const text = `${template}: ${unnamed.map(unnamedVariableText).join('; ')}`;
    if (env !== undefined) throw new UsageError(text);
    // Without the flag, `env` is a missing variable like any other, which a condition or a default may allow.
    await run.io.stderr.write(`confman: ${text}\n`);
  }
  return targets;
}

export interface RenderResult {
  readonly files: readonly RenderedFile[];
  /** Keys that the templates have read; `*` stands for all. */
  readonly keys: readonly string[];
  /** Identifies the content of all files. Templates print it with `{{ checksum }}`, so that a probe can ask which files are loaded. */
  readonly checksum: string;
}

/** Renders all targets. @throws Error for the first template that cannot be rendered */
export function renderTargets(targets: readonly Target[], settings: Settings): RenderResult {
  if (targets.length === 0) return { files: [], keys: [], checksum: '' };
  const { templateData, renderTemplate } = must(templates, 'targets come from parseTargets');
  const keys = new Set<string>();
  const data = templateData(settings, keys);
  const render = (checksum: () => string): readonly RenderedFile[] =>
    targets.map((target) => ({ ...target, text: renderTemplate(target.template, { ...data, checksum }, target.env) }));
  let isPrinted = false;
  const filesWithoutChecksum = render(() => {
    isPrinted = true;
    return '';
  });
  const checksum = hash('sha256', JSON.stringify(filesWithoutChecksum.map(({ text }) => text))).slice(0, 16);
  return { files: (isPrinted as boolean) ? render(() => checksum) : filesWithoutChecksum, keys: [...keys], checksum };
}

export function checksumVariable({ checksum }: RenderResult): Readonly<Record<string, string>> {
  return checksum === '' ? {} : { RENDERED_CHECKSUM: checksum };
}

/** Returns the files whose present content differs. */
export function changedFiles(files: readonly RenderedFile[]): readonly RenderedFile[] {
  return files.filter(({ file, text }) => file === STDOUT || currentText(file) !== text);
}

/** Writes the files in order. @throws Error for the first one that cannot be written; the files before it have been replaced */
export function writeOutputFiles(files: readonly RenderedFile[], options: OutputFileOptions): void {
  for (const { file, text } of files) writeOutputFile(file, text, options);
}
