/** `render --check`: prints how the files would change, without the lines that have secrets. */
import { hasCredential, isSecretKey } from '../../../../../lib/contract/secrets.ts';
import { flagOption } from '../../../arguments.ts';
import type { Run } from '../../../declaration.ts';
import { EXIT } from '../../../exit.ts';
import { unifiedDiff } from '../../../line-diff.ts';
import { MASK, MASKED_NOTE, readMasksOrUnknown } from '../../../masking.ts';
import { currentText } from '../../../output-file.ts';
import type { Settings } from '../subscription/settings.ts';
import { type RenderedFile, changedFiles, renderTargets, type Target } from './target.ts';
import type { Validate } from './validate.ts';

async function withoutSecrets(run: Run, settings: Settings): Promise<Settings> {
  const connection = await run.connect();
  return Promise.all(
    settings.map(async (layer) => {
      const masks = await readMasksOrUnknown(connection, layer.namespace);
      const entries = Array.from(layer.entries, ([key, setting]) => {
        return [key, isSecretKey(masks, key, setting.value) ? { ...setting, type: 'text' as const, value: MASK } : setting] as const;
      });
      return { ...layer, entries: new Map(entries) };
    }),
  );
}

/** The text of a file if no secret were known. It is empty if the template needs their content. */
function publicText(target: Target, settings: Settings): string {
  try {
    return renderTargets([target], settings).files[0]?.text ?? '';
  } catch {
    return '';
  }
}

/**
 * Masks the new lines that depend on a secret, in whatever encoding. What the old file's secrets were is not known, so a removed line is
 * masked too, unless lines without secrets replace it.
 */
function maskedDiff(diff: string, { text }: RenderedFile, withoutSecret: string): string {
  const publicLines = new Set(withoutSecret.split('\n'));
  const isSecret = (line: string): boolean => /^[+ ]/.test(line) && !publicLines.has(line.slice(1));
  return diff.replaceAll(/(?<=\n)(?:(?:[-+\\][^\n]*\n)+| [^\n]*\n)/g, (block) => {
    const lines = block.split('\n');
    const added = lines.filter((line) => line.startsWith('+'));
    const removed = lines.filter((line) => line.startsWith('-'));
    const hidesRemoved = added.some(isSecret) || (text !== withoutSecret && added.length < removed.length);
    const isMasked = (line: string): boolean => isSecret(line) || (line.startsWith('-') && (hidesRemoved || hasCredential(line)));
    return lines.map((line) => (isMasked(line) ? line.charAt(0) + MASK : line)).join('\n');
  });
}

export async function printChanges(run: Run, targets: readonly Target[], settings: Settings, validate: Validate): Promise<number> {
  const changed = changedFiles(renderTargets(targets, settings).files);
  const publicSettings = changed.length === 0 || flagOption(run, 'reveal') ? null : await withoutSecrets(run, settings);
  let isMasked = false;
  for (const rendered of changed) {
    const { file, text } = rendered;
    const diff = unifiedDiff(currentText(file) ?? '', text);
    const shown = publicSettings === null ? diff : maskedDiff(diff, rendered, publicText(rendered, publicSettings));
    isMasked ||= shown !== diff;
    await run.io.stdout.write(`--- ${file}\n+++ ${file}\n${shown}`);
  }
  if (isMasked) await run.io.stderr.write(MASKED_NOTE);
  await validate(changed);
  return changed.length === 0 ? EXIT.ok : flagOption(run, 'exitCode') ? EXIT.drift : EXIT.other;
}
