/** Chooses the forward proxy of a request. As in curl, the lower-case variables take precedence, and an empty one counts as unset. */
import { BlockList, isIP } from 'node:net';
import { ConfigurationError } from './failure.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const PROTOCOLS = new Set(['http:', 'https:', 'socks:', 'socks5:']);

/** Null if the text is not valid. */
function parseProxy(text: string): URL | null {
  try {
    const url = new URL(/^\w+:\/\//.test(text) ? text : `http://${text}`);
    decodeURIComponent(`${url.username}:${url.password}`);
    // After an unescaped "/", "?" or "#" in a password, the credentials would be taken for the host, which errors show.
    const isCut = `${url.pathname}${url.search}${url.hash}`.includes('@');
    return PROTOCOLS.has(url.protocol) && url.host !== '' && !isCut ? new URL('/', url) : null;
  } catch {
    return null;
  }
}

function variableOf(env: Environment, lowerCaseName: string): { readonly name: string; readonly text: string } {
  const name = (env[lowerCaseName]?.trim() ?? '') === '' ? lowerCaseName.toUpperCase() : lowerCaseName;
  return { name, text: env[name]?.trim() ?? '' };
}

function configuredProxy(env: Environment): URL | ConfigurationError | null {
  const { name, text } = variableOf(env, 'https_proxy');
  if (text === '') return null;
  const advice = 'expected a URL such as http://proxy.example.com:3128, with any credentials percent-encoded';
  return parseProxy(text) ?? new ConfigurationError(`${name} is not valid: ${advice}`);
}

const withoutBrackets = (host: string): string => host.replaceAll(/[[\]]/g, '');

function isInNetwork(host: string, network: string): boolean {
  const [, base = '', bits] = /^([^/%]+)(?:\/(\d+))?$/.exec(network) ?? [];
  const [family, bitsMax] = isIP(host) === 6 ? (['ipv6', 128] as const) : (['ipv4', 32] as const);
  if (isIP(base) !== isIP(host) || Number(bits) > bitsMax) return false;
  const list = new BlockList();
  list.addSubnet(base, Number(bits ?? bitsMax), family);
  return list.check(host, family);
}

/** Whether an entry of `NO_PROXY` covers an HTTPS URL. Names are not resolved. */
function isExempt(url: URL, entry: string): boolean {
  const [, pattern = entry, port] = /^(\[.+\]|[^:]+):(\d+)$/.exec(entry) ?? [];
  if (port !== undefined && port !== (url.port === '' ? '443' : url.port)) return false;
  const host = withoutBrackets(url.hostname);
  if (isIP(host) !== 0 && isInNetwork(host, withoutBrackets(pattern))) return true;
  return `.${host}`.endsWith(`.${pattern.replace(/^\*?\./, '')}`);
}

/**
 * The proxy for a URL; null for a direct connection. Plain HTTP never uses a proxy.
 *
 * @throws ConfigurationError if the URL needs the proxy, and its variable is not valid
 */
export function proxyFor(url: URL, env: Environment = process.env): URL | null {
  const exempt = variableOf(env, 'no_proxy').text.toLowerCase();
  const entries: readonly string[] = exempt.match(/[^\s,]+/g) ?? [];
  if (url.protocol !== 'https:' || exempt === '*' || entries.some((entry) => isExempt(url, entry))) return null;
  const proxy = configuredProxy(env);
  if (proxy instanceof ConfigurationError) throw proxy;
  return proxy;
}

/** What is wrong with the proxy variable, for a warning at the start; null if nothing. */
export function proxyAdvice(webhookProxy: boolean, env: Environment = process.env): string | null {
  const proxy = configuredProxy(env);
  if (proxy instanceof ConfigurationError) return proxy.message;
  return proxy === null && webhookProxy ? 'webhook-proxy has no effect: set HTTPS_PROXY too' : null;
}
