import { parseList } from '../../../../lib/kernel/parse-list.ts';
import { textOption } from '../../arguments.ts';
import type { Run } from '../../declaration.ts';

export function listOption(run: Run, name: string): string[] | undefined {
  const text = textOption(run, name);
  return text === undefined ? undefined : parseList(text);
}
