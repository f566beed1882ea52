import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestAuthority } from '../../peers/testing/certificates.ts';

/** Password of the user `confman` on every test server. It has characters that URLs and password files must escape. */
export const STORE_PASSWORD = 'p@ss: w/rd%';

let authority: TestAuthority | undefined;

/** Writes `ca.crt`, and `server.crt` and `server.key` for 127.0.0.1. All servers of a process share one private CA. @returns the paths */
export function writeCertificates(dir: string): readonly string[] {
  authority ??= new TestAuthority();
  // psql 14 ignores IP addresses among the alternative names, and compares the common name.
  const { ca, cert, key } = authority.issue('127.0.0.1');
  return Object.entries({ 'ca.crt': ca, 'server.crt': cert, 'server.key': key }).map(([name, content]) => {
    writeFileSync(join(dir, name), content, { mode: 0o600 });
    return join(dir, name);
  });
}
