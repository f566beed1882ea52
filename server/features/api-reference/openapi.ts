/** Makes the OpenAPI 3.1 document from the route table and the schemas that validate requests. */
import * as z from 'zod';
import { PROBLEMS } from '../../../lib/contract/problems.ts';
import { Problem } from '../../../lib/contract/schemas/problem.ts';
import { type AnyRoute, type RouteKind, parametersOf } from '../../http/route.ts';
import { type JsonSchema, componentName, mergeSchemas } from './merge-schemas.ts';

type Json = Record<string, unknown>;

const READ_HEADERS = {
  'X-Confman-Min-Version': 'The `X-Confman-Token` of an earlier response: do not respond from an older state',
  'X-Confman-Consistency': 'eventual, read-your-writes or linearizable',
  'X-Confman-On-Timeout': 'fail, redirect or forward',
  'X-Confman-Restricted': 'omit: leave restricted values out, and mark them with `restricted: true`',
};
const WAIT_HEADERS = {
  'X-Confman-Max-Wait': 'How long the request may take, as 5s or 750ms; at most 30s',
  'X-Confman-Node': 'The node that should respond',
};
const WRITE_HEADERS = {
  'X-Confman-Min-Version': 'Version token: check the preconditions only when this version has been applied',
  'Idempotency-Key': 'The same request with the same key is done once; at most 128 characters',
  'X-Confman-Change-Key': 'A random text: writes and change requests of one caller with the same key form one change',
  'X-Confman-Forward': 'never: 307 to the leader instead of forwarding the write',
  'X-Confman-Clock': 'From an earlier response: the audit trail orders this write after that one, in whatever group',
};

const HEADERS_BY_KIND: Readonly<Record<RouteKind, Readonly<Record<string, string>>>> = {
  read: { ...READ_HEADERS, ...WAIT_HEADERS },
  write: { ...WRITE_HEADERS, ...WAIT_HEADERS },
  node: { 'X-Confman-Node': WAIT_HEADERS['X-Confman-Node'] },
  stream: { ...READ_HEADERS, 'X-Confman-Max-Wait': WAIT_HEADERS['X-Confman-Max-Wait'] },
};

const RESPONSE_HEADERS = {
  'X-Confman-Version': 'Token of the change, or of the state that was read',
  'X-Confman-Token': 'The same with its history. Send it in `X-Confman-Min-Version` to read nothing older',
  'X-Confman-Replica': 'Which replica responded, and how fresh it is (RFC 9651)',
  'X-Confman-Change': 'On a write: the id of its change',
  'X-Confman-Warning': 'On a direct write: what keeps it from instances',
  'X-Confman-Warning-Commands': 'The CLI commands suggested in `X-Confman-Warning`, spelled and encoded as there',
  'X-Request-Id': 'The id of the request',
};

/** Collects the named schemas for `components`. */
class Components {
  readonly schemas: Record<string, Json> = {};

  /**
   * A schema as JSON, with references to its named parts.
   *
   * @param io `input` for what a client sends, `output` for what it receives
   */
  schema(schema: z.ZodType, io: 'input' | 'output'): Json {
    const {
      $schema: _,
      $defs,
      ...rest
    } = z.toJSONSchema(schema, { io, target: 'draft-2020-12', unrepresentable: 'any' }) as Json & { $defs?: Record<string, Json> };
    for (const [name, definition] of Object.entries($defs ?? {})) this.schemas[name] ??= toComponent(definition, io);
    return toComponent(rest, io);
  }

  /** A reference to one type for all these named ones. They stay in the document, and say which fields come together. */
  merged(alternatives: readonly JsonSchema[]): Json {
    const names = alternatives.map(componentName);
    const name = names.join('Or');
    this.schemas[name] ??= {
      ...alternatives.reduce((a, b) => mergeSchemas(a, b, this.schemas)),
      description: `Has the fields of ${names.join(', or those of ')}`,
    };
    return { $ref: `#/components/schemas/${name}` };
  }
}

/**
 * Moves a schema into the document. References to its own definitions become references to the document's components, and zod's `id` is
 * removed. Responses stay open to the fields of later versions.
 */
function toComponent(schema: Json, io: 'input' | 'output'): Json {
  const entries = Object.entries(schema).filter(
    ([name, part]) =>
      !(name === 'id' && typeof part === 'string') && !(name === 'additionalProperties' && part === false && io === 'output'),
  );
  return Object.fromEntries(
    entries.map(([name, part]) => {
      if (name === '$ref' && typeof part === 'string') return [name, part.replace('#/$defs/', '#/components/schemas/')];
      // The keys of `properties` are names of fields, not keywords of JSON Schema.
      if (name === 'properties') return [name, mapValues(part as Readonly<Record<string, Json>>, (field) => toComponent(field, io))];
      if (Array.isArray(part)) return [name, part.map((one: unknown) => (isJson(one) ? toComponent(one, io) : one))];
      return [name, isJson(part) ? toComponent(part, io) : part];
    }),
  );
}

function mapValues(fields: Readonly<Record<string, Json>>, change: (field: Json) => Json): Json {
  return Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, change(field)]));
}

function isJson(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function parametersFor(route: AnyRoute, components: Components): Json[] {
  const path = parametersOf(route.path).map((name) => ({ name, in: 'path', required: true, schema: { type: 'string' } }));
  const query = route.query === undefined ? [] : queryParameters(components.schema(route.query, 'input'));
  const headers = Object.entries({ ...HEADERS_BY_KIND[route.kind], ...route.headers })
    // OpenAPI describes `Accept` by the media types of the responses.
    .filter(([name]) => name !== 'Accept')
    .map(([name, description]) => ({ name, in: 'header', required: false, description, schema: { type: 'string' } }));
  return [...path, ...query, ...headers];
}

function queryParameters(schema: Json): Json[] {
  const properties = (schema['properties'] ?? {}) as Record<string, Json>;
  const required = (schema['required'] ?? []) as readonly string[];
  return Object.entries(properties).map(([name, { description, ...rest }]) => ({
    name,
    in: 'query',
    required: required.includes(name),
    ...(description === undefined ? {} : { description }),
    schema: rest,
  }));
}

function responsesFor(route: AnyRoute, components: Components): Json {
  const responses: Json = {};
  const headers =
    route.right === 'open'
      ? {}
      : Object.fromEntries(
          Object.entries(RESPONSE_HEADERS).map(([name, description]) => [name, { description, schema: { type: 'string' } }]),
        );
  const declared = Object.entries(route.responses).map(([status, response]) => {
    const body: JsonSchema | null = response.schema === undefined ? null : components.schema(response.schema, 'output');
    return { ...response, status, body };
  });
  // A method of a generated client has one return type, whatever the status and the query.
  const alternatives = declared.find(({ body }) => body?.anyOf !== undefined)?.body?.anyOf ?? [];
  for (const { status, description: text, body, media } of declared) {
    const isAlternative = body?.$ref !== undefined && alternatives.some(({ $ref }) => $ref === body.$ref);
    const description = isAlternative ? `${text}; always a ${componentName(body)}` : text;
    const content: Json = {};
    if (body !== null)
      content['application/json'] = { schema: isAlternative || body.anyOf !== undefined ? components.merged(alternatives) : body };
    for (const type of media ?? []) content[type] = { schema: { type: 'string' } };
    responses[status] = { description, headers, ...(Object.keys(content).length === 0 ? {} : { content }) };
  }
  responses['default'] = {
    description: 'A problem',
    content: { 'application/problem+json': { schema: components.schema(Problem, 'output') } },
  };
  return responses;
}

/** Makes the document of a route table. */
export function openapiDocument(routes: readonly AnyRoute[], version: string): Json {
  const components = new Components();
  const paths: Record<string, Json> = {};
  for (const route of routes) {
    const path = route.path.replaceAll(/:([a-z]+)/g, '{$1}');
    const operation: Json = {
      operationId: route.id,
      summary: route.summary,
      description: route.description,
      tags: [route.path.split('/')[3] ?? 'node'],
      'x-confman-right': route.right,
      parameters: parametersFor(route, components),
      responses: responsesFor(route, components),
      ...(route.right === 'open' ? { security: [] } : {}),
      ...(route.body === undefined
        ? {}
        : { requestBody: { required: true, content: { 'application/json': { schema: components.schema(route.body, 'input') } } } }),
    };
    paths[path] = { ...paths[path], [route.method.toLowerCase()]: operation };
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Confman',
      version,
      description: `A distributed configuration service in which every write returns a version token that a read on any node can require. Problem codes: ${Object.keys(PROBLEMS).join(', ')}.`,
    },
    security: [{ bearer: [] }, { apiKey: [] }, { session: [] }],
    paths,
    components: {
      schemas: components.schemas,
      securitySchemes: {
        bearer: { type: 'http', scheme: 'bearer' },
        apiKey: { type: 'apiKey', in: 'header', name: 'X-Api-Key' },
        session: { type: 'apiKey', in: 'cookie', name: 'confman_session_{clusterId}' },
      },
    },
  };
}
