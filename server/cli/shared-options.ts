/** Options that many commands have. */
import { Option } from 'commander';
import type { Setting } from '../config/setting.ts';

export const messageOption = ['-m, --message <text>', 'why the change is made; kept with the revision'] as const;
export const limitOption = ['--limit <n>', 'at most this many'] as const;
export const yesOption = ['-y, --yes', 'do not ask for confirmation'] as const;
export const exitCodeOption = ['--exit-code', 'exit with 8 if there are differences'] as const;

export function confirmOption(): Option {
  return new Option('--confirm <namespace>', 'confirm a mass deletion in this protected namespace; may be given several times').argParser(
    (text: string, before: readonly string[] | undefined) => [...(before ?? []), text],
  );
}

/** Returns a command's option for a setting of the settings table. */
export function settingOption([name, setting]: readonly [string, Setting<unknown>]): Option {
  if (setting.shape !== 'switch') return new Option(`--${name} <${setting.placeholder.toLowerCase()}>`, setting.doc);
  if (setting.fallback !== true) return new Option(`--${name}`, setting.doc);
  return new Option(`--no-${name}`, `Do not ${setting.doc.charAt(0).toLowerCase()}${setting.doc.slice(1)}`);
}
