import { bringOperations, compareEntries, differsInValueOnly } from '../../../lib/contract/compare.ts';
import type { Compared, ComparedKey } from '../../../lib/contract/compare.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { PolicyInForce } from '../../../lib/contract/policy.ts';
import { isOwnKey, isSecretKey } from '../../../lib/contract/policy.ts';
import { BATCH_OPERATIONS_MAX } from '../../../lib/contract/schemas/common.ts';
import { flagOption, keyArgument, namespaceArgument, textOption } from '../arguments.ts';
import type { Connection } from '../connect.ts';
import { CommandError, EXIT, UsageError } from '../exit.ts';
import { confirm, print } from '../print.ts';
import type { Run } from '../program.ts';
import { preview } from '../text-table.ts';
import { withClient } from './with-client.ts';

const VALUE_CHARS = 40;
const NO_POLICY: PolicyInForce = { label: null, colour: null, protectedBy: [], own: [], secret: [] };

interface Row extends ComparedKey {
  /** Whether the values are environment-specific, according to the policy of either namespace. */
  readonly own: boolean;
  readonly secret: boolean;
}

/** Compares two namespaces. With `--bring`, copies the entries of the first one to the second, either the given keys or all that differ. */
export async function diffEnv(run: Run, [fromText, toText, ...keyTexts]: readonly string[]): Promise<undefined> {
  const [from, to] = [namespaceArgument(fromText), namespaceArgument(toText)];
  const keys = keyTexts.map(keyArgument);
  if (from === to) throw new UsageError('name two different namespaces');
  await withClient(run, async (connection) => {
    const rows = await compare(connection, from, to);
    const unknown = keys.find((key) => !rows.some((row) => row.key === key));
    if (unknown !== undefined) throw new CommandError(`neither ${from} nor ${to} has the key ${unknown}`, EXIT.notFound);
    const named = keys.length === 0 ? rows : rows.filter(({ key }) => keys.includes(key));
    if (flagOption(run, 'bring')) {
      // Deletions, secrets and environment-specific values are included only if they are named.
      const candidates = named.filter(({ own, state }) => !own && state !== 'only-right' && state !== 'same');
      const skipped = keys.length > 0 ? [] : candidates.filter(({ secret }) => secret).map(({ key }) => key);
      if (skipped.length > 0) await run.io.stderr.write(`confman: secrets are promoted only when named; skipped: ${skipped.join(', ')}\n`);
      await bring(run, connection, from, to, keys.length > 0 ? named : candidates.filter(({ secret }) => !secret));
      return;
    }
    const shown = flagOption(run, 'all') ? named : named.filter(({ state }) => state !== 'same');
    await print(run.io, connection.output, shown.map(told), () =>
      shown.length === 0
        ? `${from} and ${to} are the same\n`
        : {
            header: ['KEY', 'DIFFERENCE', from, to],
            rows: shown.map((row) => [row.key, words(row, to), side(row, row.left), side(row, row.right)]),
          },
    );
  });
}

async function compare({ client, read }: Connection, from: string, to: string): Promise<readonly Row[]> {
  const everything = { ...read, values: true, limit: 1000 };
  const [left, right, ...policies] = await Promise.all([
    client.config.list(from, everything).all(),
    client.config.list(to, everything).all(),
    policyOf({ client, read }, from),
    policyOf({ client, read }, to),
  ]);
  return compareEntries(left, right).map((compared) => ({
    ...compared,
    own: differsInValueOnly(compared) && policies.some((policy) => isOwnKey(policy, compared.key)),
    secret: policies.some((policy) => isSecretKey(policy, compared.key, compared.left?.value, compared.right?.value)),
  }));
}

/** Returns the policy of a namespace, or an empty one if the node has an earlier version without policies. */
async function policyOf({ client, read }: Pick<Connection, 'client' | 'read'>, namespace: string): Promise<PolicyInForce> {
  try {
    return (await client.policies.get(namespace, read)).data.inForce;
  } catch (error) {
    if (isConfmanError(error) && error.status === 404) return NO_POLICY;
    throw error;
  }
}

async function bring(run: Run, { client, write, output }: Connection, from: string, to: string, rows: readonly Row[]): Promise<void> {
  const operations = bringOperations(rows);
  if (operations.length === 0) {
    await run.io.stderr.write(`confman: nothing to promote from ${from} to ${to}\n`);
    return;
  }
  if (operations.length > BATCH_OPERATIONS_MAX)
    throw new CommandError(`${operations.length} keys differ, and one change takes ${BATCH_OPERATIONS_MAX}: name the keys, in parts`);
  const list = rows.filter(({ state }) => state !== 'same').map(({ key, left }) => `  ${key}${left === null ? ' (deleted)' : ''}\n`);
  if (!flagOption(run, 'yes') && !(await confirm(run.io, `Change these keys of ${to}?\n${list.join('')}`)))
    throw new CommandError(run.io.stdin.isTerminal ? 'nothing was changed' : 'without a terminal, promoting needs --yes');
  const message = textOption(run, 'message') ?? `From ${from}`;
  const { data } = await client.config.batch(to, { operations: [...operations], message }, write);
  await print(run.io, output, data, () => `${to}: ${data.changes.length} keys as in ${from}, version ${data.version}\n`);
}

function told({ key, state, own, left, right, renamed }: Row): unknown {
  const about = (one: Compared | null): unknown =>
    one === null
      ? null
      : { type: one.type, revision: one.revision, version: one.version, updatedAt: one.updatedAt, updatedBy: one.updatedBy };
  return { key, state, own, renamed, from: about(left), to: about(right) };
}

function words({ state, own, renamed }: Row, to: string): string {
  if (own) return 'environment-specific';
  const said = { same: 'same', value: 'different', type: 'other type', 'only-left': `missing in ${to}`, 'only-right': `only in ${to}` }[
    state
  ];
  return renamed === null ? said : `${said}, perhaps renamed: ${renamed}`;
}

function side({ secret }: Row, one: Compared | null): string {
  if (one === null) return '';
  return secret ? '********' : preview(one.value, VALUE_CHARS);
}
