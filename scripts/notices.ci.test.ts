import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import manifest from '../package.json' with { type: 'json' };
import { notices } from './notices.mjs';

test('THIRD-PARTY-NOTICES has the licence of every package that the build contains', async () => {
  const text = await notices();

  // The manifest is an independent source, in case the generator overlooks a bundle. An alias has the form `npm:NAME@VERSION`.
  const declared = Object.entries(manifest.devDependencies)
    .filter(([name]) => manifest.bundled.includes(name))
    .map(([name, version]) => (version.startsWith('npm:') ? version.replace(/^npm:(.+)@/, '$1 ') : `${name} ${version}`));
  expect(declared.filter((title) => !text.includes(`\n${title} (`))).toEqual([]);

  // Vitest would silently create a missing snapshot.
  expect.soft(existsSync(new URL('../THIRD-PARTY-NOTICES', import.meta.url))).toBe(true);
  await expect(text).toMatchFileSnapshot('../THIRD-PARTY-NOTICES', 'update it with `npm run notices`');
});
