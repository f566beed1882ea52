/** Chooses how `import`, `plan` and `apply` read their argument, and refuses options that do not apply to it. */
import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { formatOfName } from '../../../../lib/values/documents.ts';
import { isFormat, SOURCES } from '../../../../lib/values/importers/convert.ts';
import { dialectOfName } from '../../../../lib/values/shape.ts';
import { flagOption, listOption, namespaceOption, numberArgument, refuseOptions, textOption, warnOfOptions } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import { declareSecrets, declares } from './declare-secrets.ts';
import { type SecretFiles, readDocument } from './read-document.ts';
import { scanDocuments, scanTree } from './scan.ts';
import { importShape } from './shape-options.ts';
import type { Run } from '../../declaration.ts';
import type { SourceReader } from '../../plan/source.ts';

/**
 * @param mayBeEncrypted whether the keys of a declared document are enough
 * @throws UsageError
 */
export function openSource(run: Run, path: string, mayBeEncrypted = false): SourceReader {
  const root = resolve(run.io.cwd, path);
  const stat = path === '-' ? null : statSync(root, { throwIfNoEntry: false });
  if (stat === undefined || path === '') throw new UsageError(`there is no file or folder "${path}"`);
  const isTree = textOption(run, 'from') === undefined && stat?.isDirectory() === true;
  const declaration = { patterns: listOption(run, 'secrets'), cwd: run.io.cwd, folder: stat && (isTree ? root : dirname(root)) };
  const secrets: SecretFiles = { isDeclared: (file) => declares(declaration, file), mayBeEncrypted };
  const read = isTree ? openFolder(run, path, root, secrets) : openFile(run, path, secrets);
  return async (listExisting) => declareSecrets(await read(listExisting), declaration);
}

function openFolder(run: Run, path: string, root: string, secrets: SecretFiles): SourceReader {
  refuseOptions(run, ['split'], 'works only with --from');
  const topNamespace = namespaceOption(run, 'namespace');
  const options = { topNamespace, prefix: namespaceOption(run, 'prefix') ?? topNamespace, shownAs: path };
  const shape = importShape(run, null);
  if (flagOption(run, 'documents')) return () => scanDocuments(root, options, shape, secrets);
  refuseOptions(run, ['flatten', 'dialect', 'springProfile', 'skipRefused'], 'works only with --from or --documents');
  return () => scanTree(root, options);
}

function openFile(run: Run, path: string, secrets: SecretFiles): SourceReader {
  const system = SOURCES.find((known) => known === (textOption(run, 'from') ?? formatOfName(path)));
  if (system === undefined) throw new UsageError(`name the format of ${path}: --from takes one of ${SOURCES.join(', ')}`);
  refuseOptions(run, ['documents'], 'works only with a folder, and without --from');
  if (!isFormat(system)) refuseOptions(run, ['flatten', 'dialect', 'springProfile'], `does not work with --from ${system}`);
  const [namespace, prefix, split] = [namespaceOption(run, 'namespace'), namespaceOption(run, 'prefix'), textOption(run, 'split')];
  const hasPaths = !isFormat(system) && system !== 'apollo';
  const unusedOptions = [
    ...(hasPaths ? [] : [['split', `with ${system}, which has no paths to split`] as const]),
    ...(namespace === null ? [] : [['prefix', `beside --namespace: use --namespace ${prefix}/${namespace}`] as const]),
  ];
  // A deletion must not run in another namespace than the intended one.
  if (flagOption(run, 'prune')) for (const [name, reason] of unusedOptions) refuseOptions(run, [name], `does not work ${reason}`);
  const shape = importShape(run, isFormat(system) ? system : null);
  const options = {
    ...shape,
    dialect: shape.dialect ?? (run.explicit('from') ? undefined : dialectOfName(path)),
    namespace,
    prefix: namespace === null ? prefix : null,
    split: split === undefined || !hasPaths ? null : numberArgument(split, '--split', 1, 8),
  };
  return async (listExisting) => {
    for (const [name, reason] of unusedOptions) await warnOfOptions(run, [name], reason);
    const existing = new Set(hasPaths && namespace === null && options.split === null ? await listExisting() : []);
    return readDocument(run.io, system, path, { ...options, existing, secrets });
  };
}
