import { join } from 'node:path';
import { COMMAND } from '../../../../libraries/config/command-name.ts';
import { NO_CONTEXT } from '../../../../libraries/config/context-name.ts';
import type { Io } from '../../../io.ts';

/** Returns a write for the user to try. A command finds the default directory by itself, unless a variable names another cluster. */
export function firstCommand({ cwd, env }: Pick<Io, 'cwd' | 'env'>, directory: string, url: string, adminKey: string): string {
  const isSet = (name: string): boolean => (env[name] ?? '') !== '';
  const isFound = directory === join(cwd, '.confman') && !['CONFMAN_ENDPOINT', 'CONFMAN_CONTEXT', 'CONFMAN_CONFIG'].some(isSet);
  const context = isSet('CONFMAN_CONTEXT') ? `CONFMAN_CONTEXT=${NO_CONTEXT} ` : '';
  const variables = isFound ? '' : `${context}CONFMAN_ENDPOINT=${url} CONFMAN_KEY=${adminKey} `;
  return `${variables}${COMMAND} put demo greeting hello`;
}
