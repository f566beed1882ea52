/** Commands for policies. The server validates the policy, so that the fields of a newer one can be set too. */
import { Policy, PutPolicyRequest } from '../../../../lib/contract/schemas/policies.ts';
import { yamlData } from '../../../../lib/values/yaml-entries.ts';
import { yamlViolation } from '../../../../lib/values/yaml.ts';
import { confirmOption, flagOption, namespaceArgument, readValueFile, textOption } from '../../arguments.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { CommandError, EXIT, UsageError, withHint } from '../../exit.ts';
import { preview } from '../../text-table.ts';
import { stringify } from '../../yaml.ts';
import { askOrWarn } from '../../likely-mistake.ts';
import { changeText } from './change-text.ts';
import { type Fields, confirmDeletion, confirmWeaker, requireNestedRestrictions } from './consent.ts';
import { type Coverage, coverageText, readCoverage } from './coverage.ts';
import { fieldAdvice } from './fields.ts';
import { inForceLines } from './in-force.ts';
import { warnOfMissedKeys } from './missed-keys.ts';
import type { Run } from '../../declaration.ts';
import { jsonData } from '../../../../lib/values/json-data.ts';
import { connectToSupported } from '../../supported-cluster.ts';

/** The API names the whole cluster by the empty path. */
function pathArgument(text: string | undefined): string {
  return text === '/' ? '' : namespaceArgument(text);
}

export async function listPolicies(run: Run): Promise<undefined> {
  const connection = await run.connect();
  const { client, read, print } = connection;
  const { items } = (await client.policies.list(read)).data;
  await warnOfMissedKeys(
    run,
    connection,
    items.flatMap(({ policy }) => policy?.restricted ?? []),
  );
  await print(items, () => ({
    header: ['PATH', 'REVISION', 'BY', 'POLICY'],
    rows: items.map(({ path, revision, author, policy }) => [path || '/', String(revision), author, preview(JSON.stringify(policy), 100)]),
  }));
}

/** Prints the policy as YAML that `policy set --file` accepts, and the settings in force as comments. */
export async function getPolicy(run: Run, [pathText]: readonly string[]): Promise<undefined> {
  const path = pathArgument(pathText);
  const connection = await connectToSupported(run);
  const { client, read, print } = connection;
  const { data } = await client.policies.get(path, read);
  const patterns = (data.inForce.restricted ?? []).map(({ value }) => value);
  await warnOfMissedKeys(run, connection, patterns, path === '' ? undefined : [path]);
  const inForce = inForceLines(data.inForce).map((line) => `# ${line}\n`);
  await print(data, () => stringify(data.own?.policy ?? {}) + inForce.join(''));
}

export async function setPolicy(run: Run, [pathText, ...assignments]: readonly string[]): Promise<undefined> {
  const [path, file] = [pathArgument(pathText), textOption(run, 'file')];
  if (file === undefined && assignments.length === 0)
    throw new UsageError('give fields, such as protected=true or review.approvals=1, or --file');
  const filePolicy = await readPolicyFile(run, file);
  const connection = await run.connect();
  const { client, write, output, print } = connection;
  const { own } = (await client.policies.get(path, { ...write, consistency: 'linearizable' })).data;
  let policy: Fields = filePolicy ?? own?.policy ?? {};
  for (const assignment of assignments) policy = await assign(run, policy, assignment);
  const edit = { path: path || '/', assignments, before: own?.policy ?? {}, after: policy };
  await requireNestedRestrictions(run, connection, edit);
  const condition = own === null ? { ifNoneMatch: '*' as const } : { ifMatch: String(own.revision) };
  const options = {
    ...write,
    ...condition,
    dryRun: flagOption(run, 'dryRun'),
    confirm: flagOption(run, 'yes') || undefined,
    emergency: textOption(run, 'emergency'),
    unlink: flagOption(run, 'unlink') || undefined,
  };
  const body = { message: textOption(run, 'message'), ...policy };
  const put = (
    changed: Partial<typeof options> | { readonly confirm: string | true | undefined },
  ): ReturnType<typeof client.policies.put> =>
    client.policies.put(path, body, { ...options, ...changed }).catch((error: unknown) => {
      throw withFieldAdvice(run, error, body);
    });
  const effect = options.dryRun || options.confirm === true ? null : (await put({ dryRun: true })).data;
  const before = await readCoverage(connection, path);
  await checkPath(run, path, before, file === '-' || assignments.some((assignment) => assignment.endsWith('=@-')));
  const shown = effect !== null && (await confirmWeaker(run, edit, effect)) ? effect : null;
  const { data } = await put({ confirm: confirmOption(run, path) ?? options.confirm });
  // A link creates the namespaces that it joins.
  const isOutdated = data.links !== undefined && !data.dryRun && (output ?? 'table') === 'table';
  const covers = coverageText(isOutdated ? await readCoverage(connection, path) : before, policy);
  await print(data, () => changeText(data, 'saved', `covers: ${covers}\n`, shown));
  if (data.pending.length > 0)
    throw new CommandError(`the policy is saved, but not yet in force in ${data.pending.join(', ')}: repeat the command`, EXIT.unavailable);
}

/** A path that covers nothing, but resembles one that does, is probably mistyped. */
async function checkPath(run: Run, path: string, coverage: Coverage | null, hasReadInput: boolean): Promise<void> {
  if (coverage === null || coverage.alternative === null) return;
  const warning = `the policy would cover no namespace: there is no ${path} yet${coverage.alternative}`;
  await askOrWarn(run, { warning, question: hasReadInput ? null : 'Save it anyway?' });
}

/** Adds the right fields to the server's refusal of wrong ones. With `--output json`, the problem stays as it is. */
function withFieldAdvice(run: Run, error: unknown, body: Fields): unknown {
  if (!isConfmanError(error) || error.problem?.errors === undefined || run.flags['output'] === 'json') return error;
  const names = (PutPolicyRequest.safeParse(body).error?.issues ?? []).flatMap((issue) =>
    issue.code === 'unrecognized_keys' ? issue.keys.map((key) => [...issue.path, key].join('.')) : [issue.path.join('.')],
  );
  return names.length === 0 ? error : withHint(error, [...new Set(names.flatMap(fieldAdvice))].join('\n  '));
}

export async function deletePolicy(run: Run, [pathText]: readonly string[]): Promise<undefined> {
  const [path, dryRun, unlink] = [pathArgument(pathText), flagOption(run, 'dryRun'), flagOption(run, 'unlink') || undefined];
  const { client, write, print } = await run.connect();
  const effect = dryRun || flagOption(run, 'yes') ? null : (await client.policies.delete(path, { ...write, unlink, dryRun: true })).data;
  if (effect !== null) await confirmDeletion(run, path || '/', effect);
  const { data } = await client.policies.delete(path, {
    ...write,
    // The consent holds for the revision that was shown.
    ...(effect !== null && { ifMatch: String(effect.revision - 1) }),
    dryRun,
    unlink,
    confirm: confirmOption(run, path),
    emergency: textOption(run, 'emergency'),
  });
  await print(data, () => changeText(data, 'deleted'));
}

async function readData(run: Run, file: string): Promise<unknown> {
  const text = await readValueFile(run.io, file);
  const syntaxError = yamlViolation(text);
  if (syntaxError !== null) throw new UsageError(`${file}:${syntaxError.line}: ${syntaxError.detail}`);
  return yamlData(text) ?? null;
}

async function readPolicyFile(run: Run, file: string | undefined): Promise<Fields | undefined> {
  if (file === undefined) return undefined;
  const data = await readData(run, file);
  if (!isFields(data)) throw new UsageError(`${file} must contain a map of policy fields`);
  return data;
}

/** Applies `a.b=value`. The value is read as JSON, text, or a list of texts or numbers, whichever the schema of the field accepts first. */
async function assign(run: Run, policy: Fields, assignment: string): Promise<Fields> {
  const [, name, text] = /^(\w+(?:\.\w+)*)=([^]*)$/.exec(assignment) ?? [];
  if (name === undefined || text === undefined) throw new UsageError(`"${assignment}" is not FIELD=VALUE, such as protected=true`);
  const names = name.split('.');
  if (text === '') return withField(policy, names, undefined);
  if (text.startsWith('@')) return withField(policy, names, await readData(run, text.slice(1)));
  const parts = text.split(',').map((part) => part.trim());
  const values: unknown[] = [text, parts, parts.map(Number)];
  try {
    values.unshift(jsonData(text));
  } catch (cause) {
    if (/^[[{]/.test(text)) throw new UsageError(`the value of ${name} is not valid JSON: check its quotes`, { cause });
  }
  const fits = (value: unknown): boolean =>
    Policy.safeParse(withField(policy, names, value)).error?.issues.some(
      ({ code, path }) => code === 'invalid_type' && (path.join('.') === name || (value === parts && path.slice(0, -1).join('.') === name)),
    ) !== true;
  return withField(policy, names, values.find(fits) ?? values[0]);
}

function withField(fields: Fields, [name = '', ...below]: readonly string[], value: unknown): Fields {
  const inner = fields[name];
  if (value === undefined && inner === undefined) return fields;
  return { ...fields, [name]: below.length === 0 ? value : withField(isFields(inner) ? inner : {}, below, value) };
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
