/** Recognizes `KEY=VALUE` in the place of a key. What follows the "=" may be a secret, so no message has it. */
import { COMMAND } from '../../../libraries/config/command-name.ts';
import { askOrWarn } from '../../likely-mistake.ts';
import type { Run } from '../../declaration.ts';

export const PAIRS_ADVICE = `To store pairs: ${COMMAND} set NAMESPACE KEY=VALUE...`;

export function isPair(text: string | undefined): boolean {
  return (text ?? '').indexOf('=') > 0;
}

/** For a key that does not exist yet. */
export async function checkNewKey(run: Run, key: string, mayAsk: boolean): Promise<void> {
  if (!isPair(key)) return;
  const warning = `the "=" and what follows it become part of the key's name. ${PAIRS_ADVICE}`;
  await askOrWarn(run, { warning, question: mayAsk ? 'Write a key with "=" in its name?' : null });
}
