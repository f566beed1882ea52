/** Parses the command line of a node. It contains nothing but settings, so their table is the whole grammar. */
import { ownerOfSetting } from './setting-names.ts';
import { namesOf, SettingsError } from './sources.ts';
import type { SettingTable } from './setting.ts';
import { editDistance } from '../../../lib/kernel/edit-distance.ts';

/**
 * Parses `--name text`, `--name=text`, `--switch` and `--no-switch`, and returns the texts by the names of their settings. Lists may be
 * repeated.
 *
 * @throws SettingsError for an unknown flag, a missing text, a repetition, or anything that is not a flag
 */
export function parseFlags(table: SettingTable, argv: readonly string[]): Readonly<Record<string, string>> {
  const flags: Record<string, string> = {};
  const errors: string[] = [];
  for (let at = 0; at < argv.length; at++) {
    const argument = argv[at] ?? '';
    const match = /^--(no-)?([a-z][a-z0-9-]*)(?:=([^]*))?$/.exec(argument);
    const exactFlag = match === null ? null : lookUp(table, `${match[1] ?? ''}${match[2] ?? ''}`);
    const flag = exactFlag ?? (match?.[1] === undefined ? null : lookUp(table, match[2] ?? ''));
    if (match === null || flag === null || (exactFlag === null && flag.shape !== 'switch')) {
      errors.push(unknownFlagMessage(table, argument));
      continue;
    }
    let text = match[3];
    if (flag.shape === 'switch') text ??= exactFlag === null ? 'false' : 'true';
    else if (text === undefined) text = argv[++at];
    if (text === undefined) errors.push(`--${flag.name} needs a value`);
    else if (flags[flag.name] === undefined) flags[flag.name] = text;
    else if (flag.shape === 'list') flags[flag.name] += `,${text}`;
    else errors.push(`--${flag.name} is given twice`);
  }
  if (errors.length > 0) throw new SettingsError(errors);
  return flags;
}

interface Flag {
  readonly name: string;
  readonly shape: 'value' | 'switch' | 'list';
}

function lookUp(table: SettingTable, name: string): Flag | null {
  const setting = table[name];
  if (setting !== undefined) return { name, shape: setting.shape };
  const secret = name.endsWith('-file') ? table[name.slice(0, -'-file'.length)] : undefined;
  return name === 'config' || secret?.secret === true ? { name, shape: 'value' } : null;
}

function unknownFlagMessage(table: SettingTable, argument: string): string {
  const name = /^--([^=]+)/.exec(argument)?.[1];
  // The message does not repeat the argument, because it may be the secret of a misspelt flag before it.
  if (name === undefined) return 'an argument does not belong to any flag: settings are given as --name value';
  const owner = ownerOfSetting(name);
  if (owner !== null) return `unknown flag --${name}: it is a setting of ${owner}`;
  const suggestion = closestName(name, [...namesOf(table), 'config']);
  return `unknown flag --${name}${suggestion === null ? '' : ` (did you mean --${suggestion}?)`}`;
}

/** Returns the candidate that a misspelt word most likely means, or null if none is similar enough. */
function closestName(word: string, candidates: readonly string[]): string | null {
  let best: string | null = null;
  let bestDistance = Math.max(2, Math.floor(word.length / 3)) + 1;
  for (const candidate of candidates) {
    const distance = editDistance(word, candidate);
    if (distance >= bestDistance) continue;
    best = candidate;
    bestDistance = distance;
  }
  return best;
}
