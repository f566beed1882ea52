/** `render --check`: prints how the files would change, without the lines that have secrets. */
import { editId } from '../../../../../lib/changes/edit.ts';
import { hasCredential, isSecretKey, masksAmong, secretFinder } from '../../../../../lib/contract/secrets.ts';
import { flagOption } from '../../../arguments.ts';
import type { Connection } from '../../../connect.ts';
import type { Run } from '../../../declaration.ts';
import { EXIT } from '../../../exit.ts';
import { readLayers } from '../../../inherited.ts';
import { unifiedDiff } from '../../../line-diff.ts';
import { MASK, MASKED_NOTE, readMasksOrUnknown } from '../../../masking.ts';
import { currentText } from '../../../output-file.ts';
import type { NamespaceSettings, Setting, Settings } from '../subscription/settings.ts';
import { changedFiles, renderTargets, type Target } from './target.ts';
import type { Validate } from './validate.ts';

interface Secrets {
  /** The settings with a mask in place of each secret. */
  readonly publicSettings: Settings;
  /** Whether a line has a current secret, or a line of one. */
  readonly isIn: (line: string) => boolean;
}

/** Returns whether the source of an inherited setting masks it. The node has to tell, because the caller may not see that policy. */
async function readSourceMarks({ client, read }: Connection, layer: NamespaceSettings): Promise<(setting: Setting) => boolean> {
  const isInherited = ({ namespace = layer.namespace }: Setting): boolean => namespace !== layer.namespace;
  if (![...layer.entries.values()].some(isInherited)) return () => false;
  const layers = await readLayers(client, layer.namespace, { ...read, restricted: 'omit' }).catch(() => null);
  const unmarked = new Set(layers?.entries.filter(({ secret, restricted }) => secret !== true && restricted !== true).map(editId));
  return (setting) => isInherited(setting) && !unmarked.has(editId({ namespace: setting.namespace ?? '', key: setting.key }));
}

async function secretSettings(connection: Connection, layer: NamespaceSettings): Promise<readonly Setting[]> {
  const [stored, isMarked] = await Promise.all([readMasksOrUnknown(connection, layer.namespace), readSourceMarks(connection, layer)]);
  const settings = [...layer.entries.values()];
  // Restricted values have no fingerprints.
  const masks = masksAmong(
    stored,
    settings.map((setting) => ({ ...setting, secret: isMarked(setting) || undefined })),
  );
  return settings.filter((setting) => isMarked(setting) || isSecretKey(masks, setting.key, setting.value));
}

async function readSecrets(run: Run, settings: Settings): Promise<Secrets> {
  const connection = await run.connect();
  const secrets = await Promise.all(settings.map(async (layer) => secretSettings(connection, layer)));
  const publicSettings = settings.map((layer, at) => {
    const masked = (secrets[at] ?? []).map((setting) => [setting.key, { ...setting, type: 'text', value: MASK }] as const);
    return { ...layer, entries: new Map<string, Setting>([...layer.entries, ...masked]) };
  });
  return { publicSettings, isIn: secretFinder(secrets.flat().flatMap(({ value }) => value.split('\n'))) };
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
function maskedDiff(diff: string, target: Target, { publicSettings, isIn }: Secrets): string {
  const publicLines = new Set(publicText(target, publicSettings).split('\n'));
  const isSecret = (line: string): boolean => /^[+ ]/.test(line) && !publicLines.has(line.slice(1));
  return diff.replaceAll(/(?<=\n)(?:(?:[-+\\][^\n]*\n)+| [^\n]*\n)/g, (block) => {
    const lines = block.split('\n');
    const added = lines.filter((line) => line.startsWith('+'));
    const removed = lines.filter((line) => line.startsWith('-'));
    const hidesRemoved = added.some(isSecret) || added.length < removed.length;
    const isMasked = (line: string): boolean =>
      isSecret(line) || (line.startsWith('-') && (hidesRemoved || hasCredential(line) || isIn(line)));
    return lines.map((line) => (isMasked(line) ? line.charAt(0) + MASK : line)).join('\n');
  });
}

export async function printChanges(run: Run, targets: readonly Target[], settings: Settings, validate: Validate): Promise<number> {
  const changed = changedFiles(renderTargets(targets, settings).files);
  const secrets = changed.length === 0 || flagOption(run, 'reveal') ? null : await readSecrets(run, settings);
  let isMasked = false;
  for (const rendered of changed) {
    const { file, text } = rendered;
    const diff = unifiedDiff(currentText(file) ?? '', text);
    const shown = secrets === null ? diff : maskedDiff(diff, rendered, secrets);
    isMasked ||= shown !== diff;
    await run.io.stdout.write(`--- ${file}\n+++ ${file}\n${shown}`);
  }
  if (isMasked) await run.io.stderr.write(MASKED_NOTE);
  await validate(changed);
  return changed.length === 0 ? EXIT.ok : flagOption(run, 'exitCode') ? EXIT.drift : EXIT.other;
}
