/** Messages suggest commands without the flags that chose the cluster. Pasted beside a context, those would reach another one. */
import { NO_CONTEXT } from '../libraries/config/context-name.ts';
import type { Flags } from './connect.ts';
import type { Io, Output } from './io.ts';

/** Matches the start of a command that goes to a cluster. The node writes some of these texts, so only the output has them all. */
const SUGGESTION = /confman (?!login|context)[a-z]/;

export interface SuggestionWatch {
  readonly io: Io;
  /** Says where the suggested commands would go, if that is not where these flags lead. */
  warn(flags: Flags): Promise<void>;
}

export function watchSuggestions(original: Io): SuggestionWatch {
  let hasSuggested = false;
  const watch = (output: Output): Output => {
    const write: Output['write'] = async (data) => {
      hasSuggested ||= typeof data === 'string' && SUGGESTION.test(data);
      return output.write(data);
    };
    return new Proxy(output, { get: (target, name): unknown => (name === 'write' ? write : Reflect.get(target, name)) });
  };
  const io = { ...original, stdout: watch(original.stdout), stderr: watch(original.stderr) };
  return {
    io,
    warn: async (flags) => {
      // The command is over, so a damaged file or a closed pipe must not change its exit code.
      if (hasSuggested) await warnOfOtherCluster(io, flags).catch(() => undefined);
    },
  };
}

async function warnOfOtherCluster(io: Io, { context, endpoint }: Flags): Promise<void> {
  if (context === undefined && endpoint === undefined) return;
  const [{ chooseTarget }, { resolveClientSettings }, { surroundingsOf }] = await Promise.all([
    import('./choose-target.ts'),
    import('./connect.ts'),
    import('./surroundings.ts'),
  ]);
  const other = chooseTarget(await resolveClientSettings({}, io), surroundingsOf(io));
  if ((other.context ?? NO_CONTEXT) === (context ?? NO_CONTEXT)) return;
  const option = context === undefined ? 'the same --endpoint and credential' : `--context ${context}`;
  const own = context === undefined || context === NO_CONTEXT ? [] : surroundingsOf(io).context(context).endpoints;
  const where = other.context === null ? other.endpoints.join(', ') : `the context ${other.context}`;
  const effect = own.some((one) => other.endpoints.includes(one)) ? 'may run as another user' : `goes to ${where}`;
  await io.stderr.write(`confman: warning: add ${option} to a command from this output, or it ${effect}\n`);
}
