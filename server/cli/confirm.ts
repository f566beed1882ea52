/** The one place that asks for confirmation, so that every question names the cluster that it concerns. */
import { isConfmanError } from '../../lib/client/errors.ts';
import { flagOption } from './arguments.ts';
import type { Connection } from './connect.ts';
import type { Run } from './declaration.ts';
import { CommandError, ConsentError } from './exit.ts';
import { unusedOptions } from './help/global-options.ts';
import { withClient } from './with-client.ts';

/** Time limit for asking a cluster its name. */
const NAME_MS = 5000;

/** Asks a question on the terminal. Without a terminal the answer is no, so that no command waits for ever. */
export async function confirm(run: Run, question: string): Promise<boolean> {
  const { stdin, stderr } = run.io;
  if (!stdin.isTerminal || !stderr.isTerminal) return false;
  const isClient = !unusedOptions(run.kind).includes('endpoint');
  await stderr.write(`${isClient ? `${question.trimEnd()}\n${await withClient(run, clusterText)}` : question} [y/N] `);
  return (await readAnswer(run)) === true;
}

/**
 * Asks on a terminal whether to include one of several items. A call of `confirm` has to follow, because this names no cluster.
 * @returns null if the input has ended
 */
export async function askToInclude(run: Run, question: string): Promise<boolean | null> {
  await run.io.stderr.write(`${question} [y/N] `);
  return readAnswer(run);
}

async function readAnswer({ io }: Run): Promise<boolean | null> {
  const answer = await io.stdin.readLine();
  return answer === null ? null : /^y(?:es)?$/i.test(answer.trim());
}

/**
 * Requires `--yes`, or a yes on the terminal.
 * @param outcome such as "nothing was deleted"
 * @param subject what a script has to consent to, such as "deleting a namespace"
 */
export async function requireConsent(run: Run, question: string, outcome: string, subject: string): Promise<void> {
  if (flagOption(run, 'yes') || (await confirm(run, question))) return;
  const { stdin, stderr } = run.io;
  if (stdin.isTerminal && stderr.isTerminal) throw new CommandError(outcome);
  throw new ConsentError(`without a terminal, ${subject} needs --yes; ${outcome}`);
}

async function clusterText({ client, endpoints, read, target }: Connection): Promise<string> {
  const context = target.context === null ? '' : `, context ${target.context}`;
  try {
    const { data, meta } = await client.cluster.status({ signal: read.signal, session: false, timeoutMs: NAME_MS });
    return `On the cluster ${data.cluster.name} (${data.cluster.id}) at ${meta.endpoint ?? endpoints.join(', ')}${context}`;
  } catch (error) {
    if (!isConfmanError(error) || error.code === 'aborted') throw error;
    return `On the cluster at ${endpoints.join(', ')}${context}`;
  }
}
