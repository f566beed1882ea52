/** Parses and renders targets, which are templates, `TEMPLATE:FILE[:COMMAND]`, or documents, `--document FILE[:COMMAND]`. */
import { hash } from 'node:crypto';
import { resolve } from 'node:path';
import { must } from '../../../../../lib/kernel/assert.ts';
import { listOption, refuseOptions } from '../../../arguments.ts';
import { UsageError } from '../../../exit.ts';
import { type OutputFileOptions, currentText, writeOutputFile } from '../../../output-file.ts';
import type { Settings } from '../subscription/settings.ts';
import { type TemplateEnv, templateEnvOf, unnamedVariableText } from './template-env.ts';
import type { Run } from '../../../declaration.ts';
import type * as Templates from './templates.ts';

/** The `file` of a target that goes to standard output. */
export const STDOUT = '-';

interface Output {
  readonly file: string;
  /** Command that `sh -c` runs when the file has changed. */
  readonly command: string | null;
}

interface TemplateTarget extends Output {
  readonly template: string;
  readonly env?: TemplateEnv | undefined;
}

interface DocumentTarget extends Output {
  /** @throws Error naming a key that the format cannot hold */
  readonly write: (settings: Settings) => string;
}

export type Target = TemplateTarget | DocumentTarget;
export type RenderedFile = Target & { readonly text: string };

export function parseTarget(text: string, cwd: string): TemplateTarget {
  const match = /^([^:]+):([^:]+)(?::([^]+))?$/.exec(text);
  if (match === null) throw new UsageError('a template is given as TEMPLATE:FILE or TEMPLATE:FILE:COMMAND');
  const [, template = '', file = '', command = null] = match;
  return { template: resolve(cwd, template), ...outputOf(file, command, cwd) };
}

function outputOf(file: string, command: string | null, cwd: string): Output {
  if (file === STDOUT && command !== null) throw new UsageError('the file "-" is standard output, and takes no command');
  return { file: file === STDOUT ? file : resolve(cwd, file), command };
}

async function parseDocuments(run: Run): Promise<readonly DocumentTarget[]> {
  const texts = listOption(run, 'document');
  if (texts.length === 0) refuseOptions(run, ['format', 'unflatten', 'separator', 'lists', 'dialect'], 'works only with --document');
  return Promise.all(
    texts.map(async (text) => {
      const [, file, command = null] = /^([^:]+)(?::([^]+))?$/.exec(text) ?? [];
      if (file === undefined) throw new UsageError('--document is given as FILE or FILE:COMMAND');
      const output = outputOf(file, command, run.io.cwd);
      return { ...output, write: await (await import('./document.ts')).documentWriter(run, output.file) };
    }),
  );
}

/** The template engine. It is loaded with the first template, because it takes a third of the start and several megabytes. */
let templates: typeof Templates | null = null;

export async function parseTargets(run: Run, texts: readonly string[]): Promise<readonly Target[]> {
  const env = templateEnvOf(run);
  if (env !== undefined && texts.length === 0) throw new UsageError('--template-env works only with a template');
  const templateTargets = texts.map((text) => ({ ...parseTarget(text, run.io.cwd), env }));
  const targets = [...templateTargets, ...(await parseDocuments(run))];
  const duplicate = targets.find(({ file }, at) => targets.findIndex((other) => other.file === file) !== at);
  if (duplicate !== undefined) throw new UsageError(`${duplicate.file} is named twice as a file to write`);
  for (const { template } of templateTargets) {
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
  /** Keys that the templates have read; `*` stands for all, which a document has. */
  readonly keys: readonly string[];
  /** Identifies the content of all files. Templates print it with `{{ checksum }}`, so that a probe can ask which files are loaded. */
  readonly checksum: string;
}

/** Renders all targets. @throws Error for the first one that cannot be rendered */
export function renderTargets(targets: readonly Target[], settings: Settings): RenderResult {
  if (targets.length === 0) return { files: [], keys: [], checksum: '' };
  const keys = new Set<string>(targets.some((target) => 'write' in target) ? ['*'] : []);
  let data: Templates.TemplateData | undefined;
  const textOf = (target: Target, checksum: () => string): string => {
    if ('write' in target) return target.write(settings);
    const { templateData, renderTemplate } = must(templates, 'targets come from parseTargets');
    return renderTemplate(target.template, { ...(data ??= templateData(settings, keys)), checksum }, target.env);
  };
  const render = (checksum: () => string): readonly RenderedFile[] =>
    targets.map((target) => ({ ...target, text: textOf(target, checksum) }));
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
