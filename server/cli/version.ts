/** Prints the version of the program. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Io } from './io.ts';

export async function printVersion({ io }: { readonly io: Io }): Promise<void> {
  await io.stdout.write(`${versionOf(io)}${buildOf(io)}\n`);
}

/** Returns the version from the manifest beside the built programs. */
function versionOf(io: Io): string {
  const manifest: unknown = JSON.parse(readFileSync(join(io.programs, '..', 'package.json'), 'utf8'));
  return typeof manifest === 'object' && manifest !== null && 'version' in manifest ? String(manifest.version) : 'unknown';
}

/** Names the builds of the server and of the console, which tell programs with the same version apart. */
function buildOf(io: Io): string {
  const files = { build: join(io.programs, 'build-id'), console: join(io.programs, '..', '.next', 'server', 'build-id') };
  const ids = Object.entries(files).flatMap(([part, file]) => (existsSync(file) ? [`${part} ${readFileSync(file, 'utf8')}`] : []));
  return ids.length === 0 ? '' : ` (${ids.join(', ')})`;
}
