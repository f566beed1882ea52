import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestAuthority } from '../../peers/testing/certificates.ts';

/** Password of the user `confman` on every test server. It has characters that URLs and password files must escape. */
export const STORE_PASSWORD = 'p@ss: w/rd%';

let authority: TestAuthority | undefined;

/**
 * Writes `server.crt` and `server.key` for 127.0.0.1, their issuer `intermediate.crt`, its `sibling.crt`, and the root `ca.crt`, which all
 * servers of a process share. @returns the paths
 */
export function writeCertificates(dir: string): readonly string[] {
  authority ??= new TestAuthority();
  // psql 14 ignores IP addresses among the alternative names, and compares the common name.
  const { ca, cert, key } = new TestAuthority({}, authority).issue('127.0.0.1');
  const authorities = { 'ca.crt': authority.ca, 'intermediate.crt': ca, 'sibling.crt': new TestAuthority({}, authority).ca };
  return Object.entries({ ...authorities, 'server.crt': cert, 'server.key': key }).map(([name, content]) => {
    writeFileSync(join(dir, name), content, { mode: 0o600 });
    return join(dir, name);
  });
}
