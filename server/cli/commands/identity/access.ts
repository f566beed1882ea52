import { readConditions, conditionText } from '../../../../lib/contract/conditions.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { Role } from '../../../../lib/contract/model.ts';
import { ruleEffect, widenings } from '../../../../lib/contract/rule-changes.ts';
import type { AccessRule, AccessRuleChange, AccessRuleDocument } from '../../../../lib/contract/schemas/people.ts';
import type { Connection } from '../../connect.ts';
import { flagOption, textOption } from '../../arguments.ts';
import { CommandError, ConsentError, exitCodeOf, explain, UsageError } from '../../exit.ts';
import type { Run } from '../../declaration.ts';
import { confirm, requireConsent } from '../../confirm.ts';
import { printList } from '../../print-list.ts';
import { grantsText, roleText } from './grant-text.ts';
import { listOption } from './options.ts';

/** Maximum number of attempts at changing a rule that others keep changing. */
const ATTEMPTS_MAX = 5;

export async function listRules(run: Run): Promise<undefined> {
  const { client, read, print } = await run.connect();
  const { items } = (await client.accessRules.list(read)).data;
  await print(items, () => ({
    header: ['NAME', 'ISSUER', 'WHEN', 'ROLE', 'NAMESPACES', 'REVISION'],
    rows: items.map(({ name, rule, revision, removedUser }) => [
      name,
      rule.issuer,
      `${rule.when.map(conditionText).join('; ')}${removedUser === undefined ? '' : ' (removed user: grants nothing)'}`,
      `${roleText(rule)}${rule.manageRules === true ? '+manage-rules' : ''}`,
      rule.namespaces?.join(',') ?? 'all',
      String(revision),
    ]),
  }));
}

/** The settings of a rule that the options name. One that is present but undefined is cleared. */
function settingsOf(run: Run): Partial<AccessRule> {
  const [issuer, when, role] = ['issuer', 'when', 'role'].map((name) => textOption(run, name));
  const [scope, sources] = [listOption(run, 'scope'), listOption(run, 'revealSources')];
  const parsed = readConditions((when ?? '').replaceAll(';', '\n'));
  if ('fault' in parsed)
    throw new UsageError(
      `--when: ${JSON.stringify(parsed.fault)} is not a condition; write "groups = platform-team" or "sub starts with system:serviceaccount:shop:"`,
    );
  const everywhere = flagOption(run, 'allNamespaces');
  if (everywhere && scope !== undefined) throw new UsageError('give either --scope or --all-namespaces');
  return {
    ...(issuer === undefined ? {} : { issuer }),
    ...(when === undefined ? {} : { when: [...parsed.conditions] }),
    ...(role === undefined ? {} : { role: role as Role }),
    ...(everywhere || scope !== undefined ? { namespaces: scope } : {}),
    ...(run.explicit('reveal') ? (flagOption(run, 'reveal') ? { reveal: true } : { reveal: undefined, revealSources: undefined }) : {}),
    ...(sources === undefined ? {} : { revealSources: sources.length === 0 ? undefined : sources }),
    ...(run.explicit('manageRules') ? { manageRules: flagOption(run, 'manageRules') || undefined } : {}),
  };
}

function applySettings(name: string, before: AccessRule | undefined, settings: Partial<AccessRule>): AccessRule {
  const { issuer, when, role, ...rest } = { ...before, ...settings };
  if (issuer === undefined || when === undefined || role === undefined)
    throw new UsageError(`there is no access rule ${name}, and a new one needs --issuer, --when and --role`);
  // `manageRules` is only for cluster administrators, so it is removed together with that role.
  const isDemoted = !('manageRules' in settings) && (role !== 'admin' || rest.namespaces !== undefined);
  return { issuer, when, role, ...rest, ...(isDemoted ? { manageRules: undefined } : {}) };
}

async function confirmWidening(run: Run, name: string, widens: readonly string[]): Promise<void> {
  if (widens.length === 0) return;
  await run.io.stderr.write(`confman: this change of ${name} widens access: ${widens.join('; ')}\n`);
  await requireConsent(run, 'Save it?', 'nothing was changed', 'that');
}

async function currentRule({ client, write }: Connection, name: string): Promise<AccessRuleDocument | undefined> {
  return (await client.accessRules.list({ ...write, consistency: 'linearizable' })).data.items.find((one) => one.name === name);
}

async function mergeRule(run: Run, connection: Connection, name: string, settings: Partial<AccessRule>): Promise<void> {
  const { client, write, print } = connection;
  const before = await currentRule(connection, name);
  const rule = applySettings(name, before?.rule, settings);
  const options = { ...write, ...(before === undefined ? { ifNoneMatch: '*' as const } : { ifMatch: String(before.revision) }) };
  if (flagOption(run, 'dryRun')) {
    const { data } = await client.accessRules.preview(name, rule, { ...options, confirm: flagOption(run, 'yes') });
    const widens = (data.widens ?? []).map((text) => `  widens access: ${text}\n`).join('');
    return print({ ...data, rule }, () => `${name}: not saved (dry run)\n  would grant ${ruleEffect(rule)}\n${widens}`);
  }
  await confirmWidening(run, name, before === undefined ? [] : widenings(before, rule));
  const data = await sendWithConfirmation(run, async (yes) => client.accessRules.put(name, rule, { ...options, confirm: yes }));
  return print({ ...data, rule }, () => `${changeText(data)}  grants ${ruleEffect(rule)}\n`);
}

export async function putRule(run: Run, [name = '']: readonly string[]): Promise<void> {
  const settings = settingsOf(run);
  const connection = await run.connect();
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await mergeRule(run, connection, name, settings);
    } catch (error) {
      if (!isConfmanError(error, 'version-conflict') || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

export async function deleteRule(run: Run, [name = '']: readonly string[]): Promise<undefined> {
  const { client, write, print } = await run.connect();
  const data = await sendWithConfirmation(run, async (yes) => client.accessRules.delete(name, { ...write, confirm: yes }));
  await print(data, () => `${changeText(data)}  deleted\n`);
}

function changeText({ name, revision, version, pending }: AccessRuleChange): string {
  return `${name}: revision ${revision}, version ${version}${pending.length === 0 ? '' : `; not in force yet in: ${pending.join(', ')}`}\n`;
}

/** Changes the access rules. If the change would lock out the caller, asks for confirmation first. */
async function sendWithConfirmation(
  run: Run,
  send: (isConfirmed: boolean) => Promise<{ readonly data: AccessRuleChange }>,
): Promise<AccessRuleChange> {
  const { data } = await send(flagOption(run, 'yes')).catch(async (error: unknown) => {
    if (!isConfmanError(error, 'confirmation-needed')) throw error;
    if (!run.io.stdin.isTerminal) throw new ConsentError(explain(error), exitCodeOf(error), { cause: error });
    if (!(await confirm(run, `${error.message} Do it?`))) throw new CommandError('nothing was changed', undefined, { cause: error });
    return send(true);
  });
  return data;
}

export async function listPeople(run: Run): Promise<undefined> {
  const { client, read, output } = await run.connect();
  await printList(run, output, {
    open: (limit) => client.people.list({ ...read, limit }),
    header: ['ID', 'NAME', 'EMAIL', 'PERMISSIONS', 'SIGNED IN'],
    row: ({ id, name, email, grants, signedInAt }) => [id, name, email ?? '-', grantsText(grants), signedInAt],
  });
}

export async function endSessions(run: Run, [id = '']: readonly string[]): Promise<undefined> {
  const { client, write, print } = await run.connect();
  const { data } = await client.people.endSessions(id, write);
  await print(data, () => `${id}: all sessions have ended\n`);
}
