/**
 * A subscriber on a bare TLS socket, with its own eager retry rules, because nodes have to cope with other clients than
 * the library. Every handshake is a full one. To spare the generator, the certificate is not verified.
 */
import { connect, type Socket } from 'node:net';
import { connect as connectTls, createSecureContext } from 'node:tls';
import { headerOf } from '../load/connection.ts';
import { NAMESPACE, type Subscribe } from './fleet.ts';

/** The connect timeout of 5 s. The client's undici counts it in ticks too, so a stall of the own event loop is only one of them. */
const CONNECT_TICKS = { count: 10, ms: 500 } as const;
const OPENING_MS_MAX = 15_000;
const IDLE_MS_MAX = 16_000;
const PAUSE_MS = { base: 50, max: 2_000 } as const;
/** Time after a failure in which an endpoint is used only if all others have failed too. */
const COOL_DOWN_MS = 5_000;

const TLS = { secureContext: createSecureContext({ ca: [] }), rejectUnauthorized: false } as const;

export const subscribeOnSocket: Subscribe = async ({ ports, key }, name, { onValue, onRetry }) => {
  const failedAtMs = new Map<number, number>();
  const failedAt = (each: number): number => failedAtMs.get(each) ?? Number.NEGATIVE_INFINITY;
  let [port = 0] = ports;
  let token: string | undefined;
  let failures = 0;

  const retry = (retryAfterMs: number, onOpen: () => void): void => {
    onRetry();
    failedAtMs.set(port, performance.now());
    const healthy = ports.filter((each) => failedAt(each) <= performance.now() - COOL_DOWN_MS);
    port = healthy[Math.floor(Math.random() * healthy.length)] ?? ports.reduce((a, b) => (failedAt(b) < failedAt(a) ? b : a));
    setTimeout(attempt, retryAfterMs + Math.random() * Math.min(PAUSE_MS.max, PAUSE_MS.base * 2 ** failures++), onOpen);
  };

  const follow = (socket: Socket, first: string, idle: NodeJS.Timeout): void => {
    let rest = '';
    const take = (chunk: string): void => {
      idle.refresh();
      const events = (rest + chunk).split('\n\n');
      rest = events.pop() ?? '';
      for (const event of events) {
        token = /^id: (\S+)/m.exec(event)?.[1] ?? token;
        const value = /"value":"([^"]*)"/.exec(event)?.[1];
        if (value !== undefined) onValue(value);
      }
    };
    failures = 0;
    failedAtMs.delete(port);
    socket.on('data', take);
    take(first);
  };

  function attempt(onOpen: () => void): void {
    let socket = connect({ host: '127.0.0.1', port, noDelay: true }).on('error', () => undefined);
    let ticks = 0;
    let timer = setInterval(() => {
      if (++ticks === CONNECT_TICKS.count) socket.destroy();
    }, CONNECT_TICKS.ms);
    let retryAfterMs = 0;
    const limit = (ms: number): NodeJS.Timeout => {
      clearTimeout(timer);
      return (timer = setTimeout(() => socket.destroy(), ms));
    };
    socket.once('close', () => {
      clearTimeout(timer);
      retry(retryAfterMs, onOpen);
    });
    socket.once('connect', () => {
      socket = connectTls({ ...TLS, socket }, () => {
        limit(OPENING_MS_MAX);
        const resume = token === undefined ? '' : `Last-Event-ID: ${token}\r\n`;
        const headers = `Host: 127.0.0.1:${port}\r\nAuthorization: Bearer ${key}\r\nAccept: text/event-stream\r\nX-Confman-Client: ${name}`;
        socket.write(`GET /api/v1/watch?namespace=${NAMESPACE}&subtree=false&values=true HTTP/1.1\r\n${headers}\r\n${resume}\r\n`);
      });
      socket.setEncoding('latin1').on('error', () => undefined);
      socket.once('data', (head: string) => {
        retryAfterMs = Number(headerOf(head, 'x-confman-retry-after-ms'));
        if (!head.startsWith('HTTP/1.1 200')) return void socket.destroy();
        follow(socket, head, limit(IDLE_MS_MAX));
        onOpen();
      });
    });
  }

  return new Promise<void>(attempt);
};
