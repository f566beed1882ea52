import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { TestAuthority } from '../../peers/testing/certificates.ts';
import { checkCertificates } from './certificate-files.ts';

test('certificates that a node cannot use are refused by the names of their settings', () => {
  const folder = mkdtempSync(join(tmpdir(), 'confman-certificates-'));
  try {
    const authority = new TestAuthority();
    const file = (name: string, text: string): string => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    };
    const [own, other] = [authority.issue('n1'), authority.issue('n2')];
    const certFile = file('node.pem', own.cert);
    const keyFile = file('node.key', own.key);
    const caFile = file('ca.pem', own.ca);
    const good = { tls: { certFile, keyFile }, peerTls: { certFile, keyFile, caFile }, oidc: null };
    expect(() => {
      checkCertificates(good);
    }).not.toThrow();
    const otherKey = file('other.key', other.key);
    expect(() => {
      checkCertificates({ ...good, tls: { certFile, keyFile: otherKey } });
    }).toThrow(/^tls-cert, tls-key: these files cannot be used together: /);
    expect(() => {
      checkCertificates({ ...good, peerTls: { certFile: join(folder, 'absent'), keyFile, caFile } });
    }).toThrow(/^peer-tls-cert: ENOENT.*absent/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
