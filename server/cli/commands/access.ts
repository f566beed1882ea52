import { readConditions, conditionText } from '../../../lib/contract/conditions.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { Role } from '../../../lib/contract/model.ts';
import { flagOption, textOption } from '../arguments.ts';
import { CommandError, UsageError } from '../exit.ts';
import type { Run } from '../program.ts';
import { confirm, print } from '../print.ts';
import { withClient } from './with-client.ts';

export function grantsText(grants: readonly { readonly role: string; readonly scope: readonly string[] | null }[]): string {
  return grants.map(({ role, scope }) => `${role} ${scope === null ? 'everywhere' : `in ${scope.join(',')}`}`).join('; ') || 'nothing';
}

export async function listRules(run: Run): Promise<undefined> {
  await withClient(run, async ({ client, read, output }) => {
    const { items } = (await client.accessRules.list(read)).data;
    await print(run.io, output, items, () => ({
      header: ['NAME', 'ISSUER', 'WHEN', 'ROLE', 'NAMESPACES', 'REVISION'],
      rows: items.map(({ name, rule, revision }) => [
        name,
        rule.issuer,
        rule.when.map(conditionText).join('; '),
        `${rule.role}${rule.reveal === true ? '+reveal' : ''}`,
        rule.namespaces?.join(',') ?? 'all',
        String(revision),
      ]),
    }));
  });
}

export async function putRule(run: Run, [name = '']: readonly string[]): Promise<undefined> {
  const read = readConditions((textOption(run, 'when') ?? '').replaceAll(';', '\n'));
  if ('fault' in read)
    throw new UsageError(
      `--when: ${JSON.stringify(read.fault)} is not a condition; write "groups = platform-team" or "sub starts with repo:acme/"`,
    );
  const namespaces = textOption(run, 'scope')?.split(',');
  const rule = {
    issuer: textOption(run, 'issuer') ?? '',
    when: [...read.conditions],
    role: textOption(run, 'role') as Role,
    reveal: flagOption(run, 'reveal') || undefined,
    ...(namespaces === undefined ? {} : { namespaces }),
  };
  await change(run, name, async ({ client, write }, confirmed) => client.accessRules.put(name, rule, { ...write, confirm: confirmed }));
}

export async function deleteRule(run: Run, [name = '']: readonly string[]): Promise<undefined> {
  await change(run, name, async ({ client, write }, confirmed) => client.accessRules.delete(name, { ...write, confirm: confirmed }));
}

type Connected = Parameters<Parameters<typeof withClient>[1]>[0];
type Changed = Awaited<ReturnType<Connected['client']['accessRules']['put']>>;

/** Changes the access rules. If the change would lock out the caller, asks for confirmation first. */
async function change(run: Run, name: string, send: (connected: Connected, confirmed: boolean) => Promise<Changed>): Promise<void> {
  await withClient(run, async (connected) => {
    const { data } = await send(connected, flagOption(run, 'yes')).catch(async (error: unknown) => {
      if (!isConfmanError(error, 'confirmation-needed') || !run.io.stdin.isTerminal) throw error;
      if (!(await confirm(run.io, `${error.message} Do it?`))) throw new CommandError('nothing was changed', undefined, { cause: error });
      return send(connected, true);
    });
    const left = data.pending.length === 0 ? '' : `; not in force yet in: ${data.pending.join(', ')}`;
    await print(run.io, connected.output, data, () => `${name}: revision ${data.revision}, version ${data.version}${left}\n`);
  });
}

export async function listPeople(run: Run): Promise<undefined> {
  await withClient(run, async ({ client, read, output }) => {
    const people = await client.people.list({ ...read, limit: 1000 }).all();
    await print(run.io, output, people, () => ({
      header: ['ID', 'NAME', 'EMAIL', 'PERMISSIONS', 'SIGNED IN'],
      rows: people.map(({ id, name, email, grants, signedInAt }) => [id, name, email ?? '-', grantsText(grants), signedInAt]),
    }));
  });
}

export async function endSessions(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  await withClient(run, async ({ client, write, output }) => {
    const { data } = await client.people.endSessions(id, write);
    await print(run.io, output, data, () => `${id}: all sessions have ended\n`);
  });
}
