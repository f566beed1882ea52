/** Reads what `login` gets from its user: the arguments, and secrets that are not to be in the shell's history. */
import { decodeText } from '../../../../lib/values/decode-text.ts';
import { CommandError, UsageError } from '../../exit.ts';
import type { Io } from '../../io.ts';

export const [CURRENT_PROMPT, NEW_PROMPT, KEY_PROMPT] = ['Password', 'New password', 'API key'];

const nounOf = (prompt: string): string => (prompt === KEY_PROMPT ? prompt : prompt.toLowerCase());

/** Asks for secrets on a terminal, for a new password twice. Otherwise reads one per line of standard input. */
export async function readSecrets({ stdin, stderr }: Io, prompts: readonly string[]): Promise<readonly string[]> {
  if (!stdin.isTerminal) {
    const { text, fault } = decodeText(await stdin.readAll());
    if (fault !== null) throw new UsageError(`standard input cannot be read: ${fault}`);
    const lines = text.split(/\r?\n/);
    if (prompts.every((_, at) => (lines[at] ?? '') !== '')) return lines;
    throw new UsageError(`without a terminal, standard input needs a line with the ${prompts.map(nounOf).join(', then one with the ')}`);
  }
  const promptFor = async (prompt: string): Promise<string> => {
    const line = (await stdin.readLine({ prompt: async () => stderr.write(`${prompt}: `) })) ?? '';
    await stderr.write('\n');
    if (line === '') throw new CommandError(`no ${prompt === KEY_PROMPT ? prompt : 'password'} was entered`);
    return line;
  };
  const passwords: string[] = [];
  for (const prompt of prompts) passwords.push(await promptFor(prompt));
  if (prompts.includes(NEW_PROMPT) && (await promptFor('Repeat it')) !== passwords.at(-1))
    throw new CommandError('the passwords do not match');
  return passwords;
}

export interface Link {
  readonly username: string;
  readonly invitation: string;
  readonly endpoint: string;
}

function readLink(text: string): Link {
  const url = URL.canParse(text) ? new URL(text) : null;
  const fragment = new URLSearchParams(url?.hash.slice(1));
  const [username, invitation] = [fragment.get('user'), fragment.get('token')];
  if (url === null || username === null || invitation === null)
    throw new UsageError('this invitation link is incomplete: copy all of it, in quotes because it contains "&"');
  return { username, invitation, endpoint: url.origin };
}

export interface LoginArguments {
  /** Endpoints, separated by commas. */
  readonly url: string | null;
  readonly link: Link | null;
  readonly username: string | null;
}

/** Takes the URL and the user in either order. Unlike an endpoint, an invitation link has a path or a fragment. */
export function readArguments(args: readonly string[]): LoginArguments {
  const urls = args.filter((text) => /^https?:\/\/[^/#]+\/?(?:,|$)/.test(text));
  const users = args.filter((text) => !urls.includes(text));
  if (urls.length > 1 || users.length > 1)
    throw new UsageError('give one user, and one URL that begins with https:// or http://; separate several URLs by commas');
  const [url = null] = urls;
  const [user = null] = users;
  const link = user?.includes('/') === true ? readLink(user) : null;
  return { url, link, username: link?.username ?? user };
}
