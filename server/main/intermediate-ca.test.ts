/** Each kind of outgoing connection trusts an intermediate CA without its root, and none of its siblings. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { expect, onTestFinished, test, vi } from 'vitest';
import { fetchWithCa } from '../libraries/outbound/fetch.ts';
import { GrpcEndpoint } from '../external-log/etcd/grpc.ts';
import { tlsOptions } from '../external-log/postgres/credentials.ts';
import type { PostgresTarget } from '../libraries/config/postgres-url.ts';
import { TestAuthority } from '../peers/testing/certificates.ts';
import { SYSTEM_NETWORK } from '../services/outbound/send.ts';

const host = '127.0.0.1';

const CLIENTS: Readonly<Record<string, (port: number, caFile: string) => Promise<unknown>>> = {
  'an issuer': (port, caFile) => fetchWithCa(`https://${host}:${port}`, {}, caFile),
  etcd: (port, caFile) => new GrpcEndpoint(`etcds://${host}:${port}?ca=${caFile}`).call('KV/Range', {}, null, { timeoutMs: 60_000 }),
  'a webhook': (port, caFile) => {
    vi.stubEnv('NODE_EXTRA_CA_CERTS', caFile);
    const request = { url: `https://${host}:${port}`, timeoutMs: 60_000, signal: new AbortController().signal, allow: [host] };
    return SYSTEM_NETWORK.connect({ ...request, method: 'GET' }, [{ address: host, family: 4 }]);
  },
  PostgreSQL: async (port, sslrootcert) => {
    const socket = connect({ host, port, ...tlsOptions({ host, sslmode: 'verify-full', sslrootcert } as PostgresTarget, {}) });
    await once(socket, 'secureConnect');
    socket.destroy();
  },
};

test.each(Object.entries(CLIENTS))('the CA file for %s may hold only an intermediate', async (_name, call) => {
  const root = new TestAuthority();
  const own = new TestAuthority({}, root);
  const dir = mkdtempSync(join(tmpdir(), 'confman-ca-'));
  const server = createSecureServer({ ...own.issue('server'), allowHTTP1: true }, (_request, response) => {
    response.setHeader('grpc-status', '0');
    response.end();
  });
  server.on('session', (session) => session.once('stream', () => setImmediate(() => session.close())));
  onTestFinished(() => {
    server.close();
    vi.unstubAllEnvs();
    rmSync(dir, { recursive: true });
  });
  await once(server.listen(0, host), 'listening');
  const outcomeWith = async (name: string, { ca }: TestAuthority): Promise<string> => {
    writeFileSync(join(dir, name), ca);
    return call((server.address() as AddressInfo).port, join(dir, name)).then(
      () => 'connected',
      (error: unknown) => String((error as Error).cause ?? error),
    );
  };
  expect(await outcomeWith('own', own)).toBe('connected');
  expect(await outcomeWith('sibling', new TestAuthority({}, root))).toContain('issuer certificate');
});
