/** Settings of the commands that connect to a cluster. */
import { CONSISTENCY_MODES } from '../../../lib/contract/model.ts';
import { parseToken, TokenError } from '../../../lib/contract/token.ts';
import { parseContextName } from './context-name.ts';
import { list, nonEmpty, oneOf, optional, value, parseNodeId } from './setting.ts';
import { formatDuration, NotationError, parseBaseUrl, parseDurationMs, plainVersion } from './units.ts';

export const ON_TIMEOUT = ['fail', 'redirect', 'forward'] as const;
export const OUTPUT_FORMATS = ['table', 'json', 'yaml'] as const;
export type OutputFormat = (typeof OUTPUT_FORMATS)[number];

const waitMsMax = 30_000;

function parseWait(text: string): number {
  const ms = parseDurationMs(text);
  if (ms > waitMsMax) throw new NotationError(`expected a duration up to ${formatDuration(waitMsMax)}`);
  return ms;
}

function parseVersion(text: string): string {
  const version = plainVersion(text);
  try {
    parseToken(version);
    return version;
  } catch (error) {
    throw error instanceof TokenError ? new NotationError(error.message, { cause: error }) : error;
  }
}

export const clientTable = {
  context: optional({
    placeholder: 'NAME',
    parse: parseContextName,
    doc: 'Endpoints, CA and credential that login has saved under this name, or none.',
  }),
  endpoint: list({
    placeholder: 'URL',
    element: parseBaseUrl,
    fallback: [],
    doc: 'URL of a node; give several for failover. Default: the cluster of ./.confman, else the current context, else http://127.0.0.1:6100.',
  }),
  'endpoint-order': value({
    placeholder: 'ORDER',
    parse: oneOf(['listed', 'random']),
    fallback: 'listed' as const,
    doc: 'Which endpoint is preferred: listed for the first, or random to spread many processes over all.',
  }),
  key: optional({
    placeholder: 'KEY',
    parse: nonEmpty,
    secret: true,
    doc: 'API key. Default for nodes on this machine: the development key of ./.confman.',
  }),
  'token-file': optional({
    placeholder: 'FILE',
    parse: nonEmpty,
    doc: 'File with a workload identity token, instead of an API key; read before each request.',
  }),
  consistency: optional({
    placeholder: 'MODE',
    parse: oneOf(CONSISTENCY_MODES),
    doc: 'Read consistency: eventual, read-your-writes or linearizable.',
  }),
  'min-version': optional({
    placeholder: 'VERSION',
    parse: parseVersion,
    doc: 'Minimum version for reads and writes, in addition to the saved version token.',
  }),
  'max-wait': optional({
    placeholder: 'DURATION',
    parse: parseWait,
    format: formatDuration,
    doc: 'How long a node waits for that version, up to 30s.',
  }),
  'on-timeout': optional({
    placeholder: 'WHAT',
    parse: oneOf(ON_TIMEOUT),
    doc: 'Action when that wait ends: fail, redirect to the leader, or forward to it.',
  }),
  node: optional({ placeholder: 'NAME', parse: parseNodeId, doc: 'Node that serves the request, whichever endpoint receives it.' }),
  ca: optional({ placeholder: 'FILE', parse: nonEmpty, doc: 'Certificate authority (PEM) of the nodes’ certificates.' }),
  timeout: value({
    placeholder: 'DURATION',
    parse: parseDurationMs,
    fallback: waitMsMax,
    format: formatDuration,
    doc: 'Time limit for a request, including all retries. If it is set, retries last that long.',
  }),
  output: optional({ placeholder: 'FORMAT', parse: oneOf(OUTPUT_FORMATS), doc: 'Output format: table, json or yaml.' }),
} as const;
