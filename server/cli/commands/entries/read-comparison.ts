/** Reads the two namespaces that `diff-env` and `promote` compare. */
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { type ComparedEntry, compareEntries } from '../../../../lib/changes/compare.ts';
import { type ComparedRow, comparedRows } from '../../../../lib/changes/promotion.ts';
import { resolvedEntries } from '../../../../lib/changes/resolved-entries.ts';
import { readVerdicts, withVerdicts } from '../../../../lib/changes/verdicts.ts';
import { type PolicyOf, policyInForce } from '../../../../lib/contract/policy.ts';
import { flagOption, keyArgument, namespaceArgument } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT, UsageError, withHint } from '../../exit.ts';
import { givenOptions, hint, keyedWords } from '../../hints.ts';
import { readLayers } from '../../inherited.ts';
import { readPolicies } from '../../read-policies.ts';
import { failWithNamespace } from '../../resolve-namespace.ts';
import { connectToSupported } from '../../supported-cluster.ts';

export interface Comparison {
  readonly connection: Connection;
  readonly from: string;
  readonly to: string;
  /** Of the named keys, or else of all. */
  readonly rows: readonly ComparedRow[];
  /** Whether `to` does not exist. */
  readonly isNew: boolean;
  readonly policyOf: PolicyOf;
}

/** @param purpose only with `create` may the second namespace be absent */
export async function readComparison(
  run: Run,
  [fromText, toText, ...keyTexts]: readonly string[],
  purpose: 'compare' | 'promote' | 'create',
): Promise<Comparison> {
  const [from, to] = [namespaceArgument(fromText), namespaceArgument(toText)];
  const keys = keyTexts.map(keyArgument);
  if (from === to) throw new UsageError('name two different namespaces');
  const connection = await (purpose === 'compare' ? run.connect() : connectToSupported(run));
  const { rows, absence, policyOf } = await compare(connection, from, to, !flagOption(run, 'own'));
  if (absence !== null && purpose !== 'create')
    await failWithNamespace(connection, to, absence).catch((error: unknown) => {
      if (purpose === 'compare' || connection.output === 'json') throw error;
      throw withHint(
        error,
        `to create ${to}, add --create, as in: ${hint('promote --create', from, to, ...keyedWords(keys, givenOptions('promote')))}`,
      );
    });
  const known = new Set(rows.map(({ key }) => key));
  const unknown = keys.find((key) => !known.has(key));
  if (unknown !== undefined) throw new CommandError(`neither ${from} nor ${to} has the key ${unknown}`, EXIT.notFound);
  const named = new Set(keys);
  return { connection, from, to, policyOf, isNew: absence !== null, rows: rows.filter(({ key }) => named.size === 0 || named.has(key)) };
}

/** If `to` does not exist, it counts as empty, and `absence` is the node's error. */
async function compare(
  connection: Connection,
  from: string,
  to: string,
  inherited: boolean,
): Promise<Pick<Comparison, 'rows' | 'policyOf'> & { readonly absence: unknown }> {
  const { client, read } = connection;
  const listOptions = { ...read, values: true, limit: 1000, restricted: 'omit' } as const;
  const policyOf = await readPolicies(client, read);
  const entriesOf = async (namespace: string): Promise<readonly ComparedEntry[]> =>
    !inherited || policyOf(namespace)?.inherits === undefined
      ? client.config.list(namespace, listOptions).all()
      : resolvedEntries(namespace, await readLayers(client, namespace, listOptions));
  let absence: unknown = null;
  const [left, right] = await Promise.all([
    entriesOf(from).catch(async (error: unknown) => failWithNamespace(connection, from, error)),
    entriesOf(to).catch((error: unknown) => {
      if (!isConfmanError(error, 'namespace-not-found')) throw error;
      absence = error;
      return [];
    }),
  ]);
  const keys = compareEntries(left, right);
  const verdicts = absence === null ? await readVerdicts(client, [from, to], keys, { ...read, inherited }) : null;
  return {
    rows: comparedRows(withVerdicts(keys, verdicts), policyInForce(from, policyOf), policyInForce(to, policyOf)),
    absence,
    policyOf,
  };
}
