/** HTTP and TCP requests to a supervised program. They need neither a shell nor a command line. */
import { setMaxListeners } from 'node:events';
import type { ClientRequest } from 'node:http';
import { defaultTrust } from '../../../../../lib/client/node/certificate-authorities.ts';
import { connectSocket } from '../../../../../lib/client/node/open-socket.ts';
import { singleRequest } from '../../../../../lib/client/node/single-request.ts';
import { type Failure, type FailureSource, failureText } from '../../../../../lib/contract/instances.ts';
import { onAbort } from '../../../../../lib/kernel/on-abort.ts';
import { isLoopback, parseHostPort } from '../../../../libraries/config/units.ts';

/** A failure for the cluster, and a text for the local log, which may say more. */
export interface ActionFailure {
  readonly failure: Failure;
  readonly text: string;
}

export type Variables = Readonly<Record<string, string | undefined>>;

export interface ActionContext {
  readonly variables: Variables;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Resolves with null if it has succeeded, and never rejects. */
export type Action = (call: ActionContext) => Promise<ActionFailure | null>;

type Outcome = Omit<Failure, 'source'> | null;

const redirectsMax = 10;
const bodyBytesMax = 65_536;
const VARIABLE = /\$(?:\{([A-Za-z_]\w*)\}|([A-Za-z_]\w*))/g;

export function variablesIn(text: string): readonly string[] {
  return [...text.matchAll(VARIABLE)].map(([, braced, bare]) => braced ?? bare ?? '');
}

/** Replaces `$NAME` and `${NAME}` in a URL. A value cannot end the part that it stands in, so a port never becomes another host. */
export function expandUrl(url: string, variables: Variables): string {
  const pathAt = url.indexOf('/', url.indexOf('//') + 2);
  return expand(url, variables, (value, at) =>
    pathAt >= 0 && at > pathAt ? value.split('/').map(encodeURIComponent).join('/') : encodeURIComponent(value),
  );
}

function expand(text: string, variables: Variables, encode: (value: string, at: number) => string = (value) => value): string {
  return text.replaceAll(VARIABLE, (_, braced: string | undefined, bare: string | undefined, at: number) => {
    const name = braced ?? bare ?? '';
    const value = variables[name];
    if (typeof value !== 'string') throw new Error(`there is no variable ${name}`);
    return encode(value, at);
  });
}

/**
 * Passes with a status from 200 to 399. As the kubelet does, it follows redirects on the same host, and passes with a warning at any other.
 *
 * @throws Error if the URL is malformed
 */
export function httpProbe(url: string, onWarning: (text: string) => void = () => undefined): Action {
  let hasWarned = false;
  return httpAction('http-probe', 'GET', url, 400, (from, to) => {
    if (to.hostname === from.hostname && /^https?:$/.test(to.protocol)) return true;
    if (!hasWarned)
      onWarning('the HTTP probe is redirected to another host, and passes without proving anything: probe a path that responds by itself');
    hasWarned = true;
    return false;
  });
}

/** Sends an empty POST, which succeeds with a 2xx status. @throws Error if the URL is malformed */
export function httpReload(url: string): Action {
  return httpAction('reload', 'POST', url, 300);
}

/** Passes if the connection is accepted. @throws Error if the address is malformed */
export function tcpProbe(address: string): Action {
  parseHostPort(address.replaceAll(VARIABLE, '1'));
  return timedAction('tcp-probe', (variables, settle, signal) => {
    connectSocket({ ...parseHostPort(expand(address, variables)), tls: null }, signal).then((socket) => {
      socket.destroy();
      return settle(null);
    }, settle);
  });
}

function httpAction(
  source: FailureSource,
  method: string,
  url: string,
  statusEnd: number,
  shouldFollow?: (from: URL, to: URL) => boolean,
): Action {
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url.replaceAll(VARIABLE, (_, _braced, _bare, at) => (url[at - 1] === ':' ? '1' : 'x'))))
    throw new Error('a URL starts with http:// or https://, such as http://127.0.0.1:$PORT/health');
  return timedAction(source, (variables, settle, signal) => {
    const requests: ClientRequest[] = [];
    const send = (target: URL): void => {
      // A program's certificate names its public host, not the loopback address.
      const rejectUnauthorized = !isLoopback(target.hostname.replaceAll(/[[\]]/g, ''));
      const tls = { rejectUnauthorized, ...defaultTrust(target) };
      const request = singleRequest(target, { method, tls, signal }).on('response', (response) => {
        const {
          statusCode: status = 0,
          headers: { location },
        } = response;
        const next =
          status >= 300 && status < 400 && location !== undefined && URL.canParse(location, target.href) ? new URL(location, target) : null;
        if (next !== null && shouldFollow?.(target, next) === true) {
          response.on('error', () => undefined).resume();
          try {
            return requests.length > redirectsMax ? settle(new Error(`more than ${redirectsMax} redirects`)) : send(next);
          } catch {
            return settle(new Error('a redirect to a malformed URL'));
          }
        }
        const outcome = status >= 200 && status < statusEnd ? null : status < 100 ? {} : { status };
        // The body is read, because servers log an error for a response that they could not send.
        response.on('error', settle).on('end', () => settle(outcome));
        let bytes = 0;
        return void response.on('data', (chunk: Buffer) => void ((bytes += chunk.length) > bodyBytesMax && settle(outcome)));
      });
      requests.push(request.on('error', (error) => void (request === requests.at(-1) && settle(error))).end());
    };
    send(new URL(expandUrl(url, variables)));
  });
}

/** Gives a connection its time limit, and closes it. */
function timedAction(
  source: FailureSource,
  open: (variables: Variables, settle: (outcome: Outcome | Error) => void, ended: AbortSignal) => void,
): Action {
  return async ({ variables, timeoutMs, signal }) => {
    const cleanups: (() => unknown)[] = [];
    const outcome = await new Promise<Outcome | Error>((settle) => {
      const timer = setTimeout(settle, timeoutMs, { timedOut: true });
      cleanups.push(
        () => clearTimeout(timer),
        onAbort(signal, () => settle(new Error('interrupted'))),
      );
      const ended = new AbortController();
      // Each redirect adds a request that listens.
      setMaxListeners(2 * redirectsMax, ended.signal);
      cleanups.push(() => ended.abort());
      open(variables, settle, ended.signal);
    }).catch((error: unknown) => (error instanceof Error ? error : {}));
    for (const cleanup of cleanups) cleanup();
    if (outcome === null) return null;
    if (!(outcome instanceof Error)) return { failure: { source, ...outcome }, text: failureText({ source, ...outcome }) };
    // The message of a system error repeats the address, which may come from a restricted value.
    const detail = (outcome as NodeJS.ErrnoException).code ?? outcome.message;
    return { failure: { source }, text: `${failureText({ source })}: ${detail}` };
  };
}
