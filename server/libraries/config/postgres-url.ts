/** Parses PostgreSQL connection URLs by the rules of libpq. `URL` cannot: they may list several hosts, or none. */
import { isLoopback, NotationError } from './units.ts';

/** Supported parameters, each with the environment variable that provides its default. */
const VARIABLES = {
  host: 'PGHOST',
  hostaddr: 'PGHOSTADDR',
  port: 'PGPORT',
  dbname: 'PGDATABASE',
  user: 'PGUSER',
  passfile: 'PGPASSFILE',
  options: 'PGOPTIONS',
  application_name: 'PGAPPNAME',
  fallback_application_name: null,
  connect_timeout: 'PGCONNECT_TIMEOUT',
  keepalives: null,
  keepalives_idle: null,
  channel_binding: 'PGCHANNELBINDING',
  gssencmode: 'PGGSSENCMODE',
  sslmode: 'PGSSLMODE',
  sslnegotiation: 'PGSSLNEGOTIATION',
  sslrootcert: 'PGSSLROOTCERT',
  sslcert: 'PGSSLCERT',
  sslkey: 'PGSSLKEY',
  sslcrl: 'PGSSLCRL',
  ssl_min_protocol_version: 'PGSSLMINPROTOCOLVERSION',
  ssl_max_protocol_version: 'PGSSLMAXPROTOCOLVERSION',
  target_session_attrs: null,
  // Extensions of node-postgres.
  statement_timeout: null,
  lock_timeout: null,
  idle_in_transaction_session_timeout: null,
} as const;

type Name = keyof typeof VARIABLES;
type Parameters = Partial<Record<Name, string>>;

/** Connection parameters of one server. An empty value is absent. */
export type PostgresTarget = Readonly<Parameters & Record<'host' | 'port' | 'sslmode', string> & { isModeStated?: boolean }>;

/** Accepted without effect: they tune what Confman does by itself. */
const IGNORED_PARAMETERS: ReadonlySet<string> = new Set([
  'client_encoding',
  'keepalives_interval',
  'keepalives_count',
  'tcp_user_timeout',
  'load_balance_hosts',
  'sslcompression',
  'sslsni',
  'query_timeout',
  'uselibpqcompat',
  'pgbouncer',
]);

const TLS_VERSIONS = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'];
const CHOICES: Partial<Record<Name, readonly string[]>> = {
  sslmode: ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full', 'no-verify'],
  sslnegotiation: ['postgres', 'direct'],
  channel_binding: ['disable', 'prefer', 'require'],
  gssencmode: ['disable', 'prefer'],
  target_session_attrs: ['any', 'read-write', 'primary'],
  ssl_min_protocol_version: TLS_VERSIONS,
  ssl_max_protocol_version: TLS_VERSIONS,
};
/** The `sslmode` for each value of the parameter `ssl`. libpq knows only `true`; the others are those of node-postgres. */
const SSL_ALIASES: ReadonlyMap<string, string> = new Map([
  ['true', 'require'],
  ['1', 'verify-full'],
  ['0', 'disable'],
]);

export const PASSWORD_IN_URL =
  'everybody can read the arguments of a process: give the password by --log-password-file or CONFMAN_LOG_PASSWORD';

/**
 * Returns one target for each host of the URL.
 *
 * @param insecure whether a server beyond loopback may do without TLS if no `sslmode` is stated
 * @throws NotationError
 */
export function parsePostgresUrl(
  url: string,
  env: Readonly<Record<string, string | undefined>>,
  insecure = false,
): readonly PostgresTarget[] {
  const urlParams = parametersOf(url);
  const params: Parameters = {};
  for (const [name, variable] of Object.entries(VARIABLES) as [Name, string | null][]) {
    const value = urlParams[name] ?? (variable === null ? undefined : env[variable]) ?? '';
    if (value === '') continue;
    if (CHOICES[name]?.includes(value) === false) throw new NotationError(`${name} must be one of ${CHOICES[name].join(', ')}`);
    if (/timeout$|^keepalives/.test(name) && !/^\d{1,9}$/.test(value)) throw new NotationError(`${name} must be a whole number`);
    params[name] = value;
  }
  const statedMode = params.sslmode ?? (params.sslrootcert === 'system' || params.sslnegotiation === 'direct' ? 'verify-full' : undefined);
  if (params.sslrootcert === 'system' && statedMode !== 'verify-full')
    throw new NotationError('sslrootcert=system needs sslmode=verify-full');
  const hosts = (params.host ?? params.hostaddr ?? '').split(',');
  const addresses = params.hostaddr?.split(',') ?? hosts;
  const ports = (params.port ?? '').split(',');
  if (addresses.length !== hosts.length) throw new NotationError('expected one hostaddr for each host');
  if (ports.length > 1 && ports.length !== hosts.length) throw new NotationError('expected one port, or one for each host');
  return hosts.map((name, at) => {
    const port = orElse(ports[at] ?? ports[0], '5432');
    if (!/^\d+$/.test(port) || Number(port) < 1 || Number(port) > 65_535) throw new NotationError('expected a port from 1 to 65535');
    const host = orElse(name, 'localhost');
    const hostaddr = orElse(addresses[at], host);
    const sslmode = statedMode ?? (insecure || isLoopback(hostaddr) || hostaddr.startsWith('/') ? 'prefer' : 'verify-full');
    return { ...params, sslmode, isModeStated: statedMode !== undefined, host, hostaddr, port };
  });
}

function orElse(text: string | undefined, fallback: string): string {
  return text === undefined || text === '' ? fallback : text;
}

function parametersOf(url: string): Parameters {
  const match = /^postgres(?:ql)?:\/\/(?:([^/?]*)@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/is.exec(url);
  if (match === null) throw new NotationError('expected postgres://user@host:port/database');
  const [, user = '', authority = '', dbname = '', query = ''] = match;
  if (/:./s.test(user)) throw new NotationError(PASSWORD_IN_URL);
  const servers = authority.split(',').map((server) => {
    const parts = /^(?:\[([^\]]+)\]|([^:[]*))(?::(.*))?$/s.exec(server);
    if (parts === null) throw new NotationError('expected host:port, with an IPv6 address in brackets');
    return { host: parts[1] ?? parts[2] ?? '', port: parts[3] ?? '' };
  });
  const params: Parameters = {};
  const [host, port] = [servers.map((each) => each.host).join(), servers.map((each) => each.port).join()];
  for (const [name, value] of Object.entries({ user: user.replace(/:$/, ''), dbname, host, port }))
    if (value !== '') params[name as Name] = decode(value);
  for (const pair of query.split('&').filter((each) => each !== '')) {
    const at = pair.indexOf('=');
    if (at < 0) throw new NotationError('expected parameters as name=value, separated by &');
    const [name, value] = [decode(pair.slice(0, at)), decode(pair.slice(at + 1))];
    if (name === 'password') throw new NotationError(PASSWORD_IN_URL);
    // An explicit sslmode is never weakened by the alias.
    if (name === 'ssl') params.sslmode ??= SSL_ALIASES.get(value) ?? value;
    else if (Object.hasOwn(VARIABLES, name)) params[name as Name] = value;
    else if (!IGNORED_PARAMETERS.has(name))
      throw new NotationError(
        `the parameter ${JSON.stringify(name)} is not supported; expected one of ${Object.keys(VARIABLES).join(', ')}`,
      );
  }
  return params;
}

function decode(text: string): string {
  try {
    const decoded = decodeURIComponent(text);
    if (!decoded.includes('\0')) return decoded;
  } catch {
    // Reported below.
  }
  throw new NotationError('invalid percent-encoding: write a percent sign as %25');
}
