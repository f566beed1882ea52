import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isKey } from '../../../../lib/contract/names.ts';
import { fileNameOf } from './file-name.ts';
import { scanTree } from './scan.ts';

describe('names and a foreign manifest', () => {
  test('gives every key a file name that fits', () => {
    const key = fc
      .string({ unit: fc.constantFrom('a', '/', '%', '2', 'F', '~', 'ü', '👍', '.'), minLength: 1, maxLength: 256 })
      .filter(isKey);
    fc.assert(
      fc.property(key, (text) => {
        const name = fileNameOf(text, true);
        expect(Buffer.byteLength(name)).toBeLessThanOrEqual(255);
        expect(name).not.toMatch(/\/|^\.{0,2}$|^\.confman\.json$/);
      }),
    );
  });

  test('gives different keys with a slash different names, also where these are cut', () => {
    const start = fc.constantFrom('/', 'x/'.repeat(120));
    const ends = fc.uniqueArray(fc.string({ unit: fc.constantFrom('/', '%', '%2F', '%25', 'a'), maxLength: 3 }), { minLength: 30 });
    fc.assert(
      fc.property(start, ends, (first, rests) => {
        expect(new Set(rests.map((rest) => fileNameOf(first + rest, false))).size).toBe(rests.length);
      }),
    );
  });

  test('refuses a manifest that export did not write, and reads the rest', () => {
    const root = mkdtempSync(join(tmpdir(), 'confman-tree-'));
    writeFileSync(join(root, '.confman.json'), '{"name":"somebody else’s"}');
    writeFileSync(join(root, 'k'), 'x');
    const scan = scanTree(root, { topNamespace: 'app', prefix: null, shownAs: '.' });
    expect(scan.refused).toMatchObject([{ path: '.confman.json' }]);
    expect(scan.entries).toMatchObject([{ path: 'k', namespace: 'app', key: 'k' }]);
    rmSync(root, { recursive: true });
  });
});
