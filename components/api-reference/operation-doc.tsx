import type { ReactElement } from 'react';
import { PROBLEMS } from '../../lib/contract/problems.ts';
import { Badge } from '../ui/badge.tsx';
import { Panel } from '../ui/page.tsx';
import { Table, Td, Th, TableHead } from '../ui/table.tsx';
import { DocText } from './doc-text.tsx';
import { type Operation, type Parameter, type Schema, refName } from './openapi.ts';
import { schemaRows, typeText } from './schema-rows.ts';

type Schemas = Readonly<Record<string, Schema>>;

export interface OperationDocProps {
  readonly operation: Operation;
  readonly schemas: Schemas;
}

/** Documentation of an operation, with every field of its request and its responses. */
export function OperationDoc({ operation, schemas }: OperationDocProps): ReactElement {
  const parametersIn = (...locations: readonly string[]): readonly Parameter[] =>
    operation.parameters.filter((each) => locations.includes(each.in));
  const [parameters, headers] = [parametersIn('path', 'query'), parametersIn('header')];
  return (
    <>
      {parameters.length === 0 ? null : (
        <Panel title="Parameters" flush>
          <ParameterTable label="Parameters" parameters={parameters} schemas={schemas} />
        </Panel>
      )}
      {operation.body === null ? null : (
        <Panel title={`Body · ${refName(operation.body) ?? 'JSON'}`} flush>
          <SchemaTable label="Body" schema={operation.body} schemas={schemas} />
        </Panel>
      )}
      {headers.length === 0 ? null : (
        <Panel title="Headers" flush>
          <ParameterTable label="Headers" parameters={headers} schemas={schemas} />
        </Panel>
      )}
      {operation.responses.map(({ status, description, media, schema }) => (
        <Panel
          key={status}
          flush
          title={
            <span className="flex flex-wrap items-center gap-2">
              <Badge tone="ok">{status}</Badge>
              <span>
                <DocText text={description} />
              </span>
              {schema === null ? null : <span className="font-mono text-xs font-normal text-ink-soft">{refName(schema)}</span>}
              {media.length < 2 ? null : <span className="text-xs font-normal text-ink-soft">or {media.slice(1).join(', ')}</span>}
            </span>
          }
        >
          {schema === null ? (
            <p className="px-4 py-3 text-sm text-ink-soft">{media.length === 0 ? 'No body' : media.join(', ')}</p>
          ) : (
            <SchemaTable label={`Responses ${status}`} schema={schema} schemas={schemas} />
          )}
        </Panel>
      ))}
      <Panel title="Errors" flush>
        <p className="px-4 py-3 text-sm text-ink-soft">
          Errors are returned as application/problem+json and identified by their code. If one is retryable, the same request may succeed a
          little later.
        </p>
        <details>
          <summary className="border-t px-4 py-2 text-sm text-accent">Code</summary>
          <ProblemTable />
        </details>
      </Panel>
    </>
  );
}

interface ParameterTableProps {
  readonly label: string;
  readonly parameters: readonly Parameter[];
  readonly schemas: Schemas;
}

function ParameterTable({ label, parameters, schemas }: ParameterTableProps): ReactElement {
  return (
    <Table label={label} className="border-t">
      <Head />
      <tbody>
        {parameters.map((parameter) => (
          <tr key={`${parameter.in}:${parameter.name}`}>
            <Name name={parameter.name} depth={0} required={parameter.required} />
            <Type type={parameter.in === 'header' ? '' : typeText(parameter.schema, schemas)} />
            <Td className="text-ink-soft max-sm:hidden">
              <DocText text={parameter.description} />
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

interface SchemaTableProps {
  readonly label: string;
  readonly schema: Schema;
  readonly schemas: Schemas;
}

function SchemaTable({ label, schema, schemas }: SchemaTableProps): ReactElement {
  return (
    <Table label={label}>
      <Head />
      <tbody>
        {schemaRows(schema, schemas).map((row) => (
          <tr key={row.path}>
            <Name name={row.name} depth={row.depth} required={row.required} />
            <Type type={row.type} />
            <Td className="text-ink-soft max-sm:hidden">
              <DocText text={row.meaning} />
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

function Head(): ReactElement {
  return (
    <TableHead>
      <Th className="w-64">Field</Th>
      <Th className="w-56">Type</Th>
      <Th className="max-sm:hidden">Meaning</Th>
    </TableHead>
  );
}

/** Classes that indent a row by its depth. Style attributes are not allowed in the first render. */
const indents = ['', 'pl-4', 'pl-8', 'pl-12', 'pl-16', 'pl-20'] as const;

function Name({ name, depth, required }: { readonly name: string; readonly depth: number; readonly required: boolean }): ReactElement {
  return (
    <Td>
      <span className={indents[Math.min(depth, indents.length - 1)]}>
        <span className="font-mono text-[0.8125rem] break-words">{name}</span>{' '}
        {required ? <span className="text-2xs text-ink-faint">required</span> : null}
      </span>
    </Td>
  );
}

function Type({ type }: { readonly type: string }): ReactElement {
  return <Td className="font-mono text-xs break-words text-ink-soft">{type}</Td>;
}

function ProblemTable(): ReactElement {
  return (
    <Table label="Errors">
      <TableHead>
        <Th className="w-20">Status</Th>
        <Th>Code</Th>
        <Th className="max-sm:hidden">Meaning</Th>
        <Th className="w-24 max-sm:hidden">Retryable</Th>
      </TableHead>
      <tbody>
        {Object.entries(PROBLEMS).map(([code, { status, title, retryable }]) => (
          <tr key={code}>
            <Td className="tnum">{status}</Td>
            <Td className="font-mono text-xs">{code}</Td>
            <Td className="text-ink-soft max-sm:hidden">{title}</Td>
            <Td className="text-ink-soft max-sm:hidden">{retryable ? 'yes' : ''}</Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
