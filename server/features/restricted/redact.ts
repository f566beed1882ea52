/** Where the results of queries have values, and how to leave them out. A query with values that is missing here does not compile. */
import type { QueryResult, EntryRow, Query, QueryName, RevisionRow } from '../../state/types.ts';
import type { ValueQueryName } from '../../services/routing/read-gate.ts';

/** Identifies a value: a revision, or what a change request proposes. */
export type ValueName = { readonly namespace: string; readonly key: string } & (
  | { readonly revision: number | null }
  | { readonly request: number; readonly iteration: number }
);

export interface Redaction {
  /** Whether to leave a value out. @throws ServiceError `reveal-required` */
  hides(name: ValueName): boolean;
  isRestricted(namespace: string, key: string): boolean;
  mayReveal(namespace: string, key: string): boolean;
}

type Redactor<N extends QueryName> = (data: QueryResult<N>, redaction: Redaction, query: Query<N>) => QueryResult<N>;

function redactEntry<Row extends EntryRow>(row: Row, redaction: Redaction): Row {
  return row.value !== undefined && redaction.hides(row) ? { ...row, value: undefined, restricted: true } : row;
}

function redactRevision(row: RevisionRow, redaction: Redaction): RevisionRow {
  return row.value !== null && redaction.hides(row) ? { ...row, value: null, restricted: true } : row;
}

function redactEntries<Page extends { readonly rows: readonly EntryRow[] }>(page: Page, redaction: Redaction): Page {
  return { ...page, rows: page.rows.map((row) => redactEntry(row, redaction)) };
}

const REDACTORS: { readonly [N in ValueQueryName]: Redactor<N> } = {
  entry: (row, redaction) => row && redactEntry(row, redaction),
  entries: redactEntries,
  search: redactEntries,
  paths: (data, redaction) => ({ ...data, answers: data.answers.map((result) => redactEntries(result, redaction)) }),
  revision: (row, redaction) => row && redactRevision(row, redaction),
  history: (page, redaction) => ({ ...page, rows: page.rows.map((row) => redactRevision(row, redaction)) }),
  // Nobody gets a preview. The hash would confirm a guess, so it needs the permission.
  prints: (page, redaction, { namespace }) => ({
    ...page,
    rows: page.rows.map((row) =>
      redaction.isRestricted(namespace, row.key)
        ? { ...row, preview: undefined, restricted: true, print: redaction.mayReveal(namespace, row.key) ? row.print : null }
        : row,
    ),
  }),
  // Nobody gets these either, nor learns whether they are short.
  shortValues: ({ rows, current, isPartial }, redaction, { namespace }) => ({
    isPartial,
    rows: rows.map((row) => (redaction.isRestricted(namespace, row.key) ? { key: row.key, state: 'restricted', value: null } : row)),
    current: current.filter(({ key }) => !redaction.isRestricted(namespace, key)),
  }),
  secretCandidates: (rows, redaction, { namespace }) => rows.filter(({ key }) => !redaction.isRestricted(namespace, key)),
  changes: (page, redaction) => {
    if (page.kind !== 'ok') return page;
    const commands = page.commands.map((command) => ({
      ...command,
      changes: command.changes.map((change) =>
        typeof change.value === 'string' && redaction.hides({ ...change, key: change.key ?? '' })
          ? { ...change, value: undefined, restricted: true }
          : change,
      ),
    }));
    return { ...page, commands };
  },
  // A view that omits restricted entries has no use for their changes, deletions included.
  rollout: (data, redaction, { namespace }) => {
    if (data === null || data.rollout === null) return data;
    const { number: request, iteration, changes } = data.rollout;
    return { rollout: { ...data.rollout, changes: changes.filter(({ key }) => !redaction.hides({ namespace, key, request, iteration })) } };
  },
  changeRequest: (request, redaction) => {
    if (request === null) return null;
    const { namespace, number } = request;
    const iteration = request.asOf ?? request.iteration;
    const changes = request.changes.map((change) => {
      const { key } = change;
      const isHidden =
        (change.value !== null && redaction.hides({ namespace, key, request: number, iteration })) ||
        (change.base !== null && redaction.hides({ namespace, key, revision: change.revision }));
      return isHidden ? { ...change, value: null, base: null, restricted: true } : change;
    });
    return { ...request, changes };
  },
};

/** The function that redacts the result of a query; undefined if the result has no values. */
export function redactorOf<N extends QueryName>(query: Query<N>): Redactor<N> | undefined {
  if ((query as { readonly values?: boolean }).values === false) return undefined;
  return (REDACTORS as { readonly [Name in QueryName]?: Redactor<Name> })[query.type];
}
