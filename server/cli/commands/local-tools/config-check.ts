import { checkCertificates } from '../../../libraries/config/certificate-files.ts';
import { type OutputFormat, clientTable } from '../../../libraries/config/client-table.ts';
import { loadNodeSettingsWithOrigins } from '../../../libraries/config/load-node-settings.ts';
import { secretBomAdvice } from '../../../libraries/config/secret-bom.ts';
import { nodeTable } from '../../../libraries/config/node-table.ts';
import { parseFlags } from '../../../libraries/config/flags.ts';
import { type ResolvedSettings, describeOrigin } from '../../../libraries/config/sources.ts';
import { resolveClientSettings } from '../../connect.ts';
import { EXIT, UsageError, explain } from '../../exit.ts';
import { print } from '../../print.ts';
import { type ClientSettings, chooseTarget } from '../../target/choose-target.ts';
import { surroundingsOf } from '../../target/surroundings.ts';
import { textTable } from '../../text-table.ts';
import type { SettingTable } from '../../../libraries/config/setting.ts';
import type { Io } from '../../io.ts';
import { hint } from '../../hints.ts';

/** Prints the settings of a node, or of a command with `--client`, the origin of each value, and a verdict. Invalid ones throw. */
export async function runConfigCheck(argv: readonly string[], io: Io): Promise<number> {
  const { forClient, rest, ...view } = splitArguments(argv);
  if (forClient) {
    const settings = await resolveClientSettings(parseFlags(clientTable, rest), io);
    await show(io, view, clientTable, settings, targetLine(settings, io));
  } else {
    const { settings, resolved } = loadNodeSettingsWithOrigins({ argv: rest, env: io.env, cwd: io.cwd });
    checkCertificates(settings);
    const { checkPeerCertificate } = await import('../../../main/peer-tls.ts');
    await checkPeerCertificate(settings);
    (await import('../../../main/public-tls.ts')).checkPublicCertificate(settings);
    const bomAdvice = secretBomAdvice(settings.clusterSecret);
    if (bomAdvice !== null) await io.stderr.write(`confman: ${bomAdvice}\n`);
    await show(io, view, nodeTable, resolved);
  }
  return EXIT.ok;
}

/** The settings alone do not tell where commands go: a context or `./.confman` may decide that. */
function targetLine(settings: ClientSettings, io: Io): string {
  try {
    const { endpoints, context, chosenBy } = chooseTarget(settings, surroundingsOf(io));
    return `Commands go to ${endpoints.join(', ')}${context === null ? ` (${chosenBy})` : `, with the context ${context}`}.\n`;
  } catch (error) {
    return `Commands would fail: ${explain(error)}\n`;
  }
}

/** Rejects global flags before the command's name. It runs only if there are any. */
export async function rejectMisplacedFlags(): Promise<undefined> {
  throw new UsageError(`the settings to check come after the command: ${hint('config check --id n1')} …`);
}

interface View {
  readonly format: OutputFormat | null;
  /** Whether the table has the defaults too. JSON and YAML always do. */
  readonly showsAll: boolean;
}

function splitArguments(argv: readonly string[]): View & {
  readonly forClient: boolean;
  readonly rest: readonly string[];
} {
  const forClient = argv.includes('--client');
  const rest: string[] = [];
  let format: OutputFormat | null = null;
  for (let at = 0; at < argv.length; at++) {
    const argument = argv[at] ?? '';
    if (argument === '--client' || argument === '--all') continue;
    const output = /^(?:-o|--output)(?:=(.*))?$/.exec(argument);
    if (output === null) rest.push(argument);
    else format = clientTable.output.parse(output[1] ?? argv[++at] ?? '');
  }
  return { format, showsAll: argv.includes('--all'), forClient, rest };
}

async function show(
  io: Io,
  { format, showsAll }: View,
  table: SettingTable,
  resolved: ResolvedSettings<SettingTable>,
  footer = '',
): Promise<void> {
  const rows = Object.entries(table).map(([name, setting]) => {
    const text = setting.format(resolved.values[name]);
    const origin = resolved.origins[name] ?? { kind: 'default' as const };
    return { setting: name, value: setting.secret && text !== '' ? '********' : text, from: describeOrigin(origin) };
  });
  for (const name of resolved.unknownVariables) await io.stderr.write(`confman: the variable ${name} has no effect here\n`);
  const shown = rows.filter(({ setting }) => showsAll || (resolved.origins[setting]?.kind ?? 'default') !== 'default');
  await print(io, format, rows, () => {
    const cells = shown.map(({ setting, value, from }) => [setting, value === '' ? '-' : value, from]);
    const list = cells.length === 0 ? '' : `${textTable(['SETTING', 'VALUE', 'FROM'], cells)}\n`;
    const defaults = showsAll ? '' : ` ${shown.length === 0 ? 'All' : 'All others'} have their defaults, which --all shows.`;
    return `${list}The settings are valid.${defaults}\n${footer}`;
  });
}
