import { isNotFound } from '../../../../lib/client/errors.ts';
import { pendingNodesText } from '../../../../lib/contract/pending-nodes.ts';
import { flagOption, textOption } from '../../arguments.ts';
import { CommandError, EXIT, UsageError } from '../../exit.ts';
import { confirm } from '../../confirm.ts';
import type { Role } from '../../../../lib/contract/model.ts';
import type { Run } from '../../declaration.ts';
import { hint } from '../../hints.ts';
import { roleText } from './grant-text.ts';
import { printList } from '../../print-list.ts';
import { listOption } from './options.ts';

export async function listKeys(run: Run): Promise<undefined> {
  const { client, read, output } = await run.connect();
  await printList(run, output, {
    open: (limit) => client.keys.list({ ...read, limit }),
    header: ['ID', 'NAME', 'ROLE', 'SCOPE', 'CREATED', 'EXPIRES', 'LAST USED', 'REVOKED', 'CREATED BY'],
    row: (key) => [
      key.id,
      key.owner === undefined ? key.name : `${key.name} (personal token of ${key.owner.name})`,
      key.backupOnly === true ? 'backup-only' : roleText(key),
      key.scope === null ? 'all' : key.scope.join(',') || '-',
      key.createdAt,
      key.expiresAt ?? 'never',
      key.lastUsedAt ?? 'unrecorded',
      key.revokedAt ?? '-',
      key.createdBy,
    ],
  });
}

export async function createKey(run: Run, [name = '']: readonly string[]): Promise<undefined> {
  const expires = textOption(run, 'expires');
  if (expires !== undefined && Number.isNaN(Date.parse(expires))) throw new UsageError('--expires is a time such as 2027-01-31T00:00:00Z');
  // The parser has checked that the option is a role.
  const role = textOption(run, 'role') as Role | undefined;
  const backupOnly = flagOption(run, 'backupOnly');
  if (role === undefined && !backupOnly) throw new UsageError('give the key a --role (viewer, editor or admin), or --backup-only');
  const scope = listOption(run, 'scope');
  const body = {
    name,
    role: role ?? 'viewer',
    scope,
    expiresAt: expires,
    reveal: flagOption(run, 'reveal') || undefined,
    revealSources: listOption(run, 'revealSources'),
    ...(backupOnly ? { backupOnly } : {}),
  };
  const { client, write, output, print } = await run.connect();
  const { data } = await client.keys.create(body, write);
  if (data.secret === null)
    throw new CommandError(`the key ${data.id} was created, but the response with its secret was lost: revoke it and create another`);
  const { secret } = data;
  await print(data, () => `${secret}\n`);
  if (output === null || output === 'table')
    await run.io.stderr.write(
      `confman: key ${data.id} (${data.name}, ${backupOnly ? 'backup-only' : roleText(data)}); its secret is shown only this once\n`,
    );
}

export async function revokeKey(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  if (!flagOption(run, 'yes') && run.io.stdin.isTerminal && !(await confirm(run, `Revoke the key ${id}?`)))
    throw new CommandError('nothing was revoked');
  const { client, read, write, print } = await run.connect();
  const { data } = await client.keys.revoke(id, write).catch(async (error: unknown) => {
    if (!isNotFound(error)) throw error;
    const named = (await client.keys.list({ ...read, limit: 1000 }).all()).filter((key) => key.name === id && key.revokedAt === null);
    if (named.length === 0) throw error;
    throw new CommandError(
      `keys are revoked by their id, because names may be used twice: ${named.map((key) => hint('keys revoke', key.id)).join(' or ')}`,
      EXIT.notFound,
      { cause: error },
    );
  });
  await print(data, () => `${data.id}: revoked, version ${data.version}\n`);
  const warning = pendingNodesText(data);
  if (warning !== null) await run.io.stderr.write(`confman: ${warning}\n`);
}
