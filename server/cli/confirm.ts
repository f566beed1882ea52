/** The one place that asks for confirmation, so that every question names the cluster that it concerns. */
import { isConfmanError } from '../../lib/client/errors.ts';
import type { Connection } from './connect.ts';
import type { Run } from './declaration.ts';
import { unusedOptions } from './help/global-options.ts';
import { printable } from './text-table.ts';
import { withClient } from './with-client.ts';

/** Time limit for asking a cluster its name. */
const NAME_MS = 5000;

/** Asks a question on the terminal. Without a terminal the answer is no, so that no command waits for ever. */
export async function confirm(run: Run, question: string): Promise<boolean> {
  const { stdin, stderr } = run.io;
  if (!stdin.isTerminal || !stderr.isTerminal) return false;
  const isClient = !unusedOptions(run.kind).includes('endpoint');
  await stderr.write(`${isClient ? `${question.trimEnd()}\n${await withClient(run, clusterText)}` : question} [y/N] `);
  const answer = await stdin.readLine();
  return answer !== null && /^y(?:es)?$/i.test(answer.trim());
}

async function clusterText({ client, endpoints, read, target }: Connection): Promise<string> {
  const context = target.context === null ? '' : `, context ${target.context}`;
  try {
    const { data, meta } = await client.cluster.status({ signal: read.signal, session: false, timeoutMs: NAME_MS });
    return printable(`On the cluster ${data.cluster.name} (${data.cluster.id}) at ${meta.endpoint ?? endpoints.join(', ')}${context}`);
  } catch (error) {
    if (!isConfmanError(error) || error.code === 'aborted') throw error;
    return `On the cluster at ${endpoints.join(', ')}${context}`;
  }
}
