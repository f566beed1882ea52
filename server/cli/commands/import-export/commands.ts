import { Option } from 'commander';
import { INI_DIALECTS, LIST_STYLES } from '../../../../lib/values/shape.ts';
import {
  allowOptions,
  allowStaleOption,
  confirmOption,
  dryRunOption,
  exitCodeOption,
  messageOption,
  optionSet,
  repeatedOption,
  yesOption,
} from '../../shared-options.ts';
import { proposeOptions } from '../change-requests/commands.ts';
import type { Declaration } from '../../declaration.ts';

function repeatable(flags: string, description: string): Option {
  return repeatedOption(flags, `${description}; may be given several times`);
}

const dialectOption = new Option('--dialect <program>', 'follow the INI rules of this program').choices(INI_DIALECTS);

/** The formats that `export`, `run` and `render` write. */
export const DOCUMENT_FORMATS = ['env', 'json', 'yaml', 'properties', 'toml', 'ini'] as const;

/** What `export`, `run` and `render` take beside `--unflatten`. */
export const shapeOptions = [
  ['--separator <text>', 'with --unflatten: what joins the keys (/)'],
  new Option('--lists <style>', 'with --unflatten: make lists of keys such as hosts/0 or hosts[0]').choices(LIST_STYLES),
  dialectOption,
] as const;

const sourceOptions = optionSet('Source options', [
  ['-n, --namespace <namespace>', 'namespace of a document, or of the files at the top of a folder; subfolders go below it'],
  ['--prefix <namespace>', 'put the namespaces below this one'],
  ['--documents', 'each file of the folder is a namespace, such as shop/prod.yaml, instead of a key'],
  ['--from <format>', 'env, properties, json, yaml, toml, ini, consul, etcd, vault, kubernetes, apollo, nacos or spring'],
  ['--split <n>', 'with --from: how many segments of a path make up the namespace'],
  ['--flatten', 'make an entry for each value in the nested maps of a document'],
  ['--separator <text>', 'with --flatten: what joins the keys (/)'],
  new Option('--lists <style>', 'with --flatten: make an entry for each item of a list, as hosts/0 or hosts[0]').choices(LIST_STYLES),
  repeatable('--spring-profile <names>', "merge the documents of Spring's file for these profiles, into keys such as server.port"),
  dialectOption,
  ['--infer-types', 'in formats without types: give new entries the type number, boolean or json if their value is one'],
  ['--retype', 'in formats without types: choose the types of existing entries as if they were new'],
  repeatable('--retype-key <key>', 'like --retype, for this entry only'),
  ['--trim-newline', 'drop the line end of one-line values'],
  repeatable('--secrets <pattern>', 'files whose values are never printed and need restricted keys, or "-" for standard input'),
  ...allowOptions,
]);

const pruneOptions = [
  repeatable('--keep <pattern>', 'never delete the keys, or NAMESPACE/KEY paths, that match'),
  ['--prune-restricted', 'also delete entries whose restricted values you cannot read'],
] as const;

const applyOptions = [
  ...sourceOptions,
  ['--prune', 'delete entries that the files lack; needs --prefix or --namespace'],
  ...pruneOptions,
  repeatable('--overwrite <namespace[:key]>', 'replace ordinary writes there, but no undo, emergency or stopped request'),
  ['--secrets-from <path>', 'with a saved plan that has secrets: the file or folder that was planned'],
  ['--allow-split', 'write a namespace in several batches if it does not fit in one'],
] as const;

export const importExportCommands: readonly Declaration[] = [
  {
    usage: 'import <path>',
    description: 'import a folder, a document or the export of another system; "-" reads standard input',
    section: 'Files and git',
    kind: 'update',
    options: [
      ...sourceOptions,
      ['--prune', 'delete entries that the source lacks, in the namespaces that it has'],
      ...pruneOptions,
      ['--skip-refused', 'with --from or --documents: import the rest when something is refused'],
      dryRunOption,
      exitCodeOption,
      confirmOption,
      messageOption,
      yesOption,
      ...proposeOptions,
    ],
    examples: ['import config --dry-run', 'import --from env .env -n shop/dev --infer-types'],
    load: async () => (await import('./import.ts')).importPath,
  },
  {
    usage: 'export [path]',
    description: 'write entries as a folder, or print a namespace as one document',
    section: 'Files and git',
    kind: 'read',
    options: [
      ['-n, --namespace <namespace>', 'only this namespace, its entries at the top'],
      ['--prefix <namespace>', 'only namespaces below this one, without it in their names'],
      new Option('--format <format>', 'write one document, to the path or to standard output').choices(DOCUMENT_FORMATS),
      ['--documents', 'write a folder with a document per namespace, as YAML or in --format'],
      [
        '--resolved',
        'with --format: include inherited values. Unlike run, env adds no LOG_LEVEL to log_level, and adds _2 to a taken name',
      ],
      ['--skip-restricted', 'leave out entries with restricted values, which need the reveal permission'],
      ['--skip-secrets', 'with --format or --documents: leave out restricted and masked entries, also documents with a secret field'],
      ['--plain', 'with --format json or yaml: a map of keys to values, without types'],
      ['--structured', 'like --plain, but JSON and YAML values stay maps and lists'],
      ['--unflatten', 'like --structured, and nest the keys: the inverse of import --flatten'],
      ...shapeOptions,
      ['--force', 'also into a folder that is not empty, or over an existing file'],
      allowStaleOption,
      yesOption,
    ],
    examples: ['export out --prefix shop', 'export -n shop/prod --format env'],
    load: async () => (await import('./export.ts')).exportTree,
  },
  {
    usage: 'plan <path>',
    description: 'validate files, and show what apply would change',
    section: 'Files and git',
    kind: 'read',
    options: [
      ...applyOptions,
      ['--out <file>', 'save the plan for apply; the file contains the new values, except secrets that need restricted keys'],
      ['--read-only', 'validate schemas and required keys here, without write permission'],
      exitCodeOption,
      confirmOption,
    ],
    examples: ['plan config --documents --prefix shop --prune --out plan.json'],
    load: async () => (await import('./apply.ts')).showPlan,
  },
  {
    usage: 'apply <path>',
    description: 'write files or a saved plan, in one atomic batch per namespace',
    section: 'Files and git',
    kind: 'update',
    options: [
      ...applyOptions,
      ['--keep-requests', 'do not supersede the open change requests of your earlier runs'],
      confirmOption,
      messageOption,
      yesOption,
      ...proposeOptions,
    ],
    examples: ['apply config --documents --prefix shop --yes', 'apply plan.json'],
    load: async () => (await import('./apply.ts')).apply,
  },
];
