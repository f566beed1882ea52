/** Lists the readers of a namespace on all nodes, and compares each with the present value of an entry. */
import { keyFault, namespaceFault } from '../../../lib/contract/names.ts';
import { formatToken, parseToken } from '../../../lib/contract/token.ts';
import type { Token } from '../../../lib/contract/token.ts';
import type { ReaderList, ReaderRow } from '../../../lib/contract/schemas/readers.ts';
import { encodePrincipal } from '../../auth/principal.ts';
import type { Call } from '../call.ts';
import type { Services } from '../context.ts';
import { getEntry } from '../entries/get-entry.ts';
import { ServiceError } from '../errors.ts';
import { requireNamespace, requireRight } from '../guards.ts';
import { toEntry } from '../rows.ts';
import { mergeReaders } from './readers.ts';
import type { KnownReader, Readers } from './readers.ts';

/** Longest time that another node may take to answer. Nodes that take longer are named in the result. */
const ASK_MS = 1_000;
const ROWS_MAX = 1_000;

export interface ReadersInput {
  /** Namespace whose readers are wanted; null if only the revision is. */
  readonly namespace: string | null;
  readonly key: string | null;
}

export async function listReaders(services: Services, readers: Readers, call: Call, { namespace, key }: ReadersInput): Promise<ReaderList> {
  if (namespace === null) requireRight(call.principal, 'read');
  else checkNames(call, namespace, key);
  const others = call.relayed ? [] : services.engine.members().filter(({ node }) => node !== services.engine.nodeId);
  const [entry, ...answers] = await Promise.all([
    namespace === null || key === null || call.relayed ? null : getEntry(services, call, { namespace, key }),
    ...others.map(async ({ node }) => ({ node, list: await ask(services, call, node, { namespace, key }) })),
  ]);
  const here = namespace === null ? [] : readers.of(namespace, key);
  const there = answers.flatMap(({ list }) => (list === null ? [] : list.readers.map(toKnown)));
  const version = entry === null ? null : toEntry(entry.group, entry.data).version;
  const rows = mergeReaders([...here, ...there]).map((reader) => toRow(reader, version));
  const count = (state: ReaderRow['state']): number => rows.filter((row) => row.state === state).length;
  const order = (row: ReaderRow): number => ['behind', 'told', 'has'].indexOf(row.state ?? 'has');
  return {
    namespace,
    key,
    version,
    counts: { has: count('has'), told: count('told'), behind: count('behind') },
    // A relayed answer is only a part of the whole list, which the asking node cuts to its limit.
    readers: rows.toSorted((a, b) => order(a) - order(b) || (a.name < b.name ? -1 : 1)).slice(0, call.relayed ? rows.length : ROWS_MAX),
    missing: answers.filter(({ list }) => list === null).map(({ node }) => node),
    revision: [readers.revision, ...answers.map(({ list }) => list?.revision ?? '')].join(),
  };
}

function checkNames(call: Call, namespace: string, key: string | null): void {
  const faults = [
    { parameter: 'namespace', detail: namespaceFault(namespace) },
    { parameter: 'key', detail: key === null ? null : keyFault(key) },
  ].flatMap(({ parameter, detail }) => (detail === null ? [] : [{ parameter, detail }]));
  if (faults[0] !== undefined) throw new ServiceError('invalid-name', faults[0].detail, { errors: faults });
  requireNamespace(call.principal, 'read', namespace);
}

async function ask(services: Services, call: Call, node: string, { namespace, key }: ReadersInput): Promise<ReaderList | null> {
  const query = new URLSearchParams({ ...(namespace === null ? {} : { namespace }), ...(key === null ? {} : { key }) });
  const url = `/api/v1/readers?${query.toString()}`;
  const headers = { accept: 'application/json', 'x-request-id': call.requestId };
  const request = { method: 'GET', url, headers, body: null, principal: encodePrincipal(call.principal) };
  const outcome = await services.engine.relay(node, request, { timeoutMs: ASK_MS, signal: call.gone() });
  // Nodes of an earlier version do not have this route.
  if (outcome.kind !== 'answered' || outcome.answer.status !== 200) return null;
  return JSON.parse(Buffer.from(outcome.answer.body).toString('utf8')) as ReaderList;
}

function toKnown({ name, told, has }: ReaderRow): KnownReader {
  return { name, told: told === null ? [] : parseToken(told), has: has === null ? [] : parseToken(has) };
}

function toRow({ name, told, has }: KnownReader, version: string | null): ReaderRow {
  const wanted = version === null ? null : parseToken(version);
  const state = wanted === null ? null : covers(has, wanted) ? 'has' : covers(told, wanted) ? 'told' : 'behind';
  return { name, state, told: told.length === 0 ? null : formatToken(told), has: has.length === 0 ? null : formatToken(has) };
}

function covers(token: Token, version: Token): boolean {
  return version.every(({ group, index }) => token.some((element) => element.group === group && element.index >= index));
}
