import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { TestAuthority } from '../peers/testing/certificates.ts';
import type { PeerTls } from '../peers/types.ts';
import { CertificateWatch } from './certificate-watch.ts';
import { checkPeerCertificate, PeerCertificates } from './peer-tls.ts';

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'confman-tls-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const filesIn = (): { certFile: string; keyFile: string; caFile: string } => ({
  certFile: join(dir, 'cert'),
  keyFile: join(dir, 'key'),
  caFile: join(dir, 'ca'),
});

function write(tls: Partial<PeerTls>): void {
  for (const [name, text] of Object.entries(tls)) writeFileSync(join(dir, name), text);
}

/** A node that runs with these certificates, what it has taken over since, and what it has logged. */
function running(
  tls: PeerTls,
  watch?: CertificateWatch,
): { readonly certificates: PeerCertificates; readonly taken: PeerTls[]; readonly logged: string[] } {
  write(tls);
  const [taken, logged]: [PeerTls[], string[]] = [[], []];
  const certificates = new PeerCertificates({
    files: filesIn(),
    advertisePeer: '127.0.0.1:1',
    onUsed: (used) => watch?.usePeer(used),
    transport: () => ({ reloadTls: (next) => void taken.push(next) }),
    logger: (_level, event, fields) => void logged.push(`${event}: ${String(fields?.['error'])}`),
  });
  return { certificates, taken, logged };
}

test('renewed certificates are loaded when all are there and fit together', async () => {
  const authority = new TestAuthority();
  const { certificates, taken, logged } = running(authority.issue('n1'));
  const renewed = authority.issue('n1');
  rmSync(join(dir, 'key'));
  write({ cert: renewed.cert });
  await certificates.reload();
  write({ key: authority.issue('n1').key });
  await certificates.reload();
  expect([taken, logged]).toEqual([[], [expect.stringMatching(/^peer-tls-not-reloaded: .*ENOENT/), expect.stringMatching(/mismatch/)]]);
  write({ key: renewed.key });
  await certificates.reload();
  expect(taken).toEqual([renewed]);
});

test('renewed certificates that other nodes would refuse replace none that they accept', async () => {
  const authority = new TestAuthority();
  const { certificates, taken, logged } = running(authority.issue('n1'));
  write(authority.issue('n1', { expired: true }));
  await certificates.reload();
  await certificates.reload();
  expect(taken).toEqual([]);
  expect(logged).toEqual(['peer-tls-not-reloaded: other nodes refuse this certificate as a server: certificate has expired']);
});

test('a node that starts with a certificate that other nodes refuse logs that, and loads the next one', async () => {
  const authority = new TestAuthority();
  const watch = new CertificateWatch('n1', () => undefined);
  const { certificates, taken, logged } = running(authority.issue('n1', { expired: true }), watch);
  await expect(checkPeerCertificate({ peerTls: filesIn(), advertisePeer: '127.0.0.1:1' })).rejects.toThrow(
    'peer-tls-cert: other nodes refuse this certificate as a server: certificate has expired',
  );
  await certificates.reload();
  expect(watch.metrics().find(({ labels }) => labels?.['setting'] === 'peer-tls-cert')?.value).toBe(Date.UTC(2020, 0, 2) / 1_000);
  taken.length = 0;
  const next = authority.issue('n1', { serverOnly: true });
  write(next);
  await certificates.reload();
  expect(taken).toEqual([next]);
  expect(logged).toEqual([
    'peer-tls-refused: other nodes refuse this certificate as a server: certificate has expired',
    'peer-tls-refused: other nodes refuse this certificate as a client: INVALID_PURPOSE',
  ]);
});

const DAY_MS = 86_400_000;

test('a node warns of the authority of its certificate, until the rotation has renewed that', async () => {
  const untilMs = Math.floor(Date.now() / 1_000) * 1_000 + 3 * DAY_MS;
  const [old, next] = [new TestAuthority({ untilMs }), new TestAuthority()];
  const watch = new CertificateWatch('n1', () => undefined);
  const { certificates } = running(old.issue('n1'), watch);
  const codesWith = async (tls: Partial<PeerTls>): Promise<readonly string[]> => {
    write(tls);
    await certificates.reload();
    return [-20, 0, 4].map((days) => watch.reasons(Date.now() + days * DAY_MS)[0]?.code ?? '');
  };
  const warned = ['', 'certificate-expiring', 'certificate-expired'];
  expect(await codesWith({})).toEqual(warned);
  expect(watch.reasons()).toMatchObject([{ text: expect.stringContaining('authority behind the peer-tls-cert of n1') as string }]);
  expect(watch.metrics()).toContainEqual(expect.objectContaining({ labels: { setting: 'peer-tls-ca' }, value: untilMs / 1_000 }));
  expect(await codesWith({ ca: next.ca + old.ca })).toEqual(warned);
  expect(await codesWith({ ...next.issue('n1'), ca: old.ca + next.ca })).toEqual(['', '', '']);
});

test('an authority that was reissued with its key replaces the expired issue beside it', async () => {
  const authority = new TestAuthority({ expired: true });
  const watch = new CertificateWatch('n1', () => undefined);
  const { certificates } = running(authority.issue('n1'), watch);
  await certificates.reload();
  expect(watch.reasons()).toMatchObject([{ code: 'certificate-expired' }]);
  for (const ca of [authority.ca + authority.reissue(), authority.reissue() + authority.ca]) {
    write({ ca });
    await certificates.reload();
    expect(watch.reasons()).toEqual([]);
    await checkPeerCertificate({ peerTls: filesIn(), advertisePeer: '127.0.0.1:1' });
  }
});

test('an intermediate authority counts like the root', () => {
  const [soon, late] = [{ untilMs: Date.now() + DAY_MS }, {}];
  for (const [ofRoot, ofIntermediate] of [
    [soon, late],
    [late, soon],
  ]) {
    const [root, intermediate] = [new TestAuthority(ofRoot), new TestAuthority()];
    const watch = new CertificateWatch('n1', () => undefined);
    watch.usePeer({ cert: intermediate.issue('n1').cert + intermediate.reissue(ofIntermediate, root), ca: root.ca });
    expect(watch.reasons()).toMatchObject([{ code: 'certificate-expiring' }]);
  }
});
