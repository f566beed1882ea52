/** Options that many commands have. */
import { InvalidArgumentError, Option } from 'commander';
import type { Setting } from '../libraries/config/setting.ts';
import { parseDurationMs } from '../libraries/config/units.ts';
import type { CommandDeclaration } from './declaration.ts';

/** Title of the options that plan a rollout. Only the help of `rollout start` describes them. */
export const ROLLOUT_OPTIONS = 'Rollout options';

export const messageOption = ['-m, --message <text>', 'why the change is made; kept with the revision'] as const;
export const limitOption = ['--limit <n>', 'at most this many'] as const;
export const yesOption = ['-y, --yes', 'do not ask for confirmation'] as const;
export const revealOption = ['--reveal', 'show secrets, which are otherwise masked'] as const;
export const exitCodeOption = ['--exit-code', 'exit with 8 if there are differences'] as const;
export const allowStaleOption = ['--allow-stale', 'if no node is current, take values that may be out of date instead of failing'] as const;
export const dryRunOption = ['--dry-run', 'only validate, and show what would change'] as const;
export const iterationOption = ['--iteration <n>', 'the iteration that you have read; needed once the request was edited'] as const;
export const allowOptions = [
  ['--allow-unrestricted', 'store a restricted value where it is not restricted'],
  repeatedOption('--allow-unrestricted-key <key>', 'allow that only for this key, or NAMESPACE/KEY; may be given several times'),
  ['--allow-encrypted', 'store a value that is still encrypted'],
] as const;
export const confirmOption = repeatedOption(
  '--confirm <namespace>',
  'confirm a mass deletion in this protected namespace; may be given several times',
);

const WAIT_MAX_MS = 7 * 86_400_000;

function isWaitTime(text: string): boolean {
  try {
    return parseDurationMs(text) <= WAIT_MAX_MS;
  } catch {
    return false;
  }
}

/** Returns the option that limits how long a command follows change requests. The parser checks it, before anything is written. */
export function waitOption(description: string): Option {
  return new Option('--wait <duration>', description).argParser((text: string) => {
    if (!isWaitTime(text)) throw new InvalidArgumentError('It is a duration of up to 7d, such as 90s or 30m.');
    return text;
  });
}

/** Returns options that several commands share. The help lists them under their title, and the reference prints them once. */
export function optionSet(title: string, options: NonNullable<CommandDeclaration['options']>): readonly Option[] {
  return options.map((option) => copyOf(option).helpGroup(`${title}:`));
}

function copyOf(option: Option | readonly [flags: string, description: string]): Option {
  return option instanceof Option ? Object.assign(new Option(option.flags), option) : new Option(...option);
}

/** Returns an option that may be given several times. */
export function repeatedOption(flags: string, description: string): Option {
  return new Option(flags, description).argParser((text: string, before: readonly string[] | undefined) => [...(before ?? []), text]);
}

/** Returns an option that may be repeated or contain commas. */
export function commaSeparated(flags: string, description: string): Option {
  return new Option(flags, description).argParser((text: string, before: string | undefined) =>
    before === undefined ? text : `${before},${text}`,
  );
}

/** Converts the sentences that describe a setting to the style of all other options: lower case, and no full stops. */
export function optionText(doc: string): string {
  return doc
    .replaceAll(/(^|\. )([A-Z](?![A-Z])[a-z]*)(?![A-Za-z])/g, (_, before: string, word: string) => before + word.toLowerCase())
    .replaceAll('. ', '; ')
    .replace(/\.$/, '');
}

/** Returns a command's option for a setting of the settings table. */
export function settingOption([name, setting]: readonly [string, Setting<unknown>]): Option {
  const text = optionText(setting.doc);
  if (setting.shape !== 'switch') return new Option(`--${name} <${setting.placeholder.toLowerCase()}>`, text);
  return setting.fallback === true ? new Option(`--no-${name}`, `do not ${text}`) : new Option(`--${name}`, text);
}
