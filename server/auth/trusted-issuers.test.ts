import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TrustedIssuers } from './trusted-issuers.ts';

test('a file that breaks before the first token comes leaves in force what the node has started with', () => {
  const folder = mkdtempSync(join(tmpdir(), 'confman-issuers-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'issuers.json');
  const content = [{ issuer: 'https://login.example.com', audience: 'https://config.example.com' }];
  writeFileSync(file, JSON.stringify(content));
  let laterMs = 0;
  const errors: unknown[] = [];
  const issuers = new TrustedIssuers({ file, clientId: null, monotonicMs: () => laterMs, failed: (error) => errors.push(error) });
  writeFileSync(file, '[{');
  laterMs = 60_000;
  expect(issuers.current()).toEqual(content);
  expect(errors).toHaveLength(1);
});
