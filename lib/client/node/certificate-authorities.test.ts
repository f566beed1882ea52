import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { followAuthorities } from './certificate-authorities.ts';

const pem = (label: string, body: string): string => `-----BEGIN ${label}-----\n${body}\n-----END ${label}-----\n`;

test('a CA file is followed whole, and its last content stays while it is empty or missing', () => {
  const directory = mkdtempSync(join(tmpdir(), 'confman-ca-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'ca.pem');
  const [first, next] = [pem('CERTIFICATE', 'YQ==') + pem('TRUSTED CERTIFICATE', 'Yg=='), pem('TRUSTED CERTIFICATE', 'Yw==')];
  writeFileSync(file, first);
  const current = followAuthorities(file);
  expect(current()).toBe(first);
  writeFileSync(file, '');
  expect(current()).toBe(first);
  writeFileSync(file, next);
  expect(current()).toBe(next);
  rmSync(file);
  expect(current()).toBe(next);
});
