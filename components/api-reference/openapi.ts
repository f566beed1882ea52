/**
 * Converts the OpenAPI document of a node for the API reference. It understands only what Confman's own document contains, and ignores the
 * rest.
 */

/** A JSON schema or a part of one. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly examples?: readonly unknown[];
  readonly format?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly maxLength?: number;
  readonly maxItems?: number;
  readonly additionalProperties?: boolean | Schema;
}

export interface Parameter {
  readonly name: string;
  readonly in: 'path' | 'query' | 'header';
  readonly required: boolean;
  readonly description: string;
  readonly schema: Schema;
}

export interface OperationResponse {
  readonly status: string;
  readonly description: string;
  readonly media: readonly string[];
  readonly schema: Schema | null;
}

export type GroupName = 'entries' | 'namespaces' | 'audit' | 'streams' | 'cluster' | 'access' | 'node';

export interface Operation {
  readonly id: string;
  readonly method: string;
  readonly path: string;
  readonly group: GroupName;
  readonly summary: string;
  /** Necessary right: `open`, `read`, `write` or `admin`. */
  readonly right: string;
  readonly parameters: readonly Parameter[];
  readonly body: Schema | null;
  /** Possible responses, without the one for errors, which is the same for all operations. */
  readonly responses: readonly OperationResponse[];
}

export interface ApiDocument {
  readonly version: string;
  readonly operations: readonly Operation[];
  readonly schemas: Readonly<Record<string, Schema>>;
}

interface RawOperation {
  readonly operationId?: string;
  readonly summary?: string;
  readonly description?: string;
  readonly 'x-confman-right'?: string;
  readonly parameters?: readonly (Partial<Parameter> & { readonly name: string })[];
  readonly requestBody?: { readonly content?: Readonly<Record<string, { readonly schema?: Schema }>> };
  readonly responses?: Readonly<
    Record<string, { readonly description?: string; readonly content?: Readonly<Record<string, { readonly schema?: Schema }>> }>
  >;
}

interface RawDocument {
  readonly info?: { readonly version?: string };
  readonly paths?: Readonly<Record<string, Readonly<Record<string, RawOperation>>>>;
  readonly components?: { readonly schemas?: Readonly<Record<string, Schema>> };
}

export const GROUPS: readonly GroupName[] = ['entries', 'namespaces', 'audit', 'streams', 'cluster', 'access', 'node'];

/** Returns the group of an operation. Groups follow the subjects that people look for, and not the paths. */
function groupOf(path: string): GroupName {
  if (/\/(?:watch|events)$/.test(path)) return 'streams';
  if (path.endsWith('/audit')) return 'audit';
  if (/\/(?:config|configs|batch|deleted)(?:\/|$)/.test(path)) return 'entries';
  if (path.startsWith('/api/v1/namespaces')) return 'namespaces';
  if (/^\/api\/v1\/(?:keys|session)/.test(path)) return 'access';
  if (!path.startsWith('/api/v1/') || path.endsWith('/openapi.json')) return 'node';
  return 'cluster';
}

/** Returns the parts of a document that the reference shows. */
export function readDocument(document: unknown): ApiDocument {
  const { info, paths = {}, components } = document as RawDocument;
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, raw]): Operation => {
      const body = Object.values(raw.requestBody?.content ?? {})[0]?.schema ?? null;
      return {
        id: raw.operationId ?? `${method} ${path}`,
        method: method.toUpperCase(),
        path,
        group: groupOf(path),
        summary: [raw.summary, raw.description].filter((text) => text !== undefined).join('. '),
        right: raw['x-confman-right'] ?? 'read',
        parameters: (raw.parameters ?? []).map((parameter) => ({
          name: parameter.name,
          in: parameter.in ?? 'query',
          required: parameter.required ?? false,
          description: parameter.description ?? parameter.schema?.description ?? '',
          schema: parameter.schema ?? {},
        })),
        body,
        responses: Object.entries(raw.responses ?? {})
          .filter(([status]) => status !== 'default')
          .map(([status, { description = '', content = {} }]) => ({
            status,
            description,
            media: Object.keys(content),
            schema: content['application/json']?.schema ?? null,
          })),
      };
    }),
  );
  return { version: info?.version ?? '', operations, schemas: components?.schemas ?? {} };
}

/** Returns the operations that contain a text, in the order of their groups. */
export function findOperations(operations: readonly Operation[], filter: string): readonly Operation[] {
  const needle = filter.trim().toLowerCase();
  const matching = operations.filter(({ id, method, path, summary }) =>
    `${method} ${path} ${id} ${summary}`.toLowerCase().includes(needle),
  );
  return GROUPS.flatMap((group) => matching.filter((operation) => operation.group === group));
}

export function refName(schema: Schema): string | null {
  return schema.$ref?.split('/').at(-1) ?? null;
}
