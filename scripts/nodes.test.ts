import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, expect, test, vi } from 'vitest';

import { archiveFrom, NODES } from './nodes.mjs';
import { ensureTool, type Tool } from './tools.mjs';

const NAME = `node-v${NODES[24]}-${process.platform}-${process.arch}`;

let directory = '';
let site: Server;
/** Files that the site has. */
let files: Record<string, Buffer | string> = {};
let tool: Tool;
let stderr = '';

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'confman-nodes-'));
  mkdirSync(join(directory, NAME, 'bin'), { recursive: true });
  writeFileSync(join(directory, NAME, 'bin', 'node'), '#!/bin/sh\necho it runs\n');
  chmodSync(join(directory, NAME, 'bin', 'node'), 0o755);
  const archive = execFileSync('tar', ['-czf', '-', NAME], { cwd: directory });
  const sum = createHash('sha256').update(archive).digest('hex');
  files = {
    [`/v${NODES[24]}/SHASUMS256.txt`]: `${'0'.repeat(64)}  node-v${NODES[24]}.tar.gz\n${sum}  ${NAME}.tar.gz\n`,
    [`/v${NODES[24]}/${NAME}.tar.gz`]: archive,
  };
  site = createServer(({ url = '' }, response) => {
    const file = files[url];
    response.writeHead(file === undefined ? 404 : 200).end(file);
  });
  await new Promise<void>((resolve) => site.listen(0, '127.0.0.1', resolve));
  const { port } = site.address() as AddressInfo;
  tool = {
    name: 'nodejs',
    version: NODES[24],
    title: 'Node.js 24',
    program: 'node',
    variable: 'CONFMAN_NODE_24',
    folders: () => [],
    ways: () => [archiveFrom(`http://127.0.0.1:${port}`)],
    advice: 'install micromamba',
  };
  vi.stubEnv('CONFMAN_NODE_24', undefined);
  stderr = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    stderr += String(text);
    return true;
  });
});
afterEach(async () => {
  await new Promise((resolve) => site.close(resolve));
  rmSync(directory, { recursive: true });
});

test('unpacks the official archive', async () => {
  const programs = await ensureTool(tool, join(directory, 'tools'));
  expect(execFileSync(join(programs ?? '', 'node'), { encoding: 'utf8' })).toBe('it runs\n');
});

test.each([
  { when: 'has another checksum than published', change: { [`/v${NODES[24]}/${NAME}.tar.gz`]: 'something else' } },
  { when: 'is answered with 404', change: { [`/v${NODES[24]}/SHASUMS256.txt`]: undefined } },
])('installs nothing and says why when an archive $when', async ({ when, change }) => {
  files = { ...files, ...change } as typeof files;
  expect(await ensureTool(tool, join(directory, 'tools'))).toBeNull();
  expect(stderr).toContain(when);
  expect(stderr).toMatch(/Node\.js 24 are left out.*install micromamba.*CONFMAN_NODE_24\n$/);
});

test('are the lines that the manual names', () => {
  const manual = readFileSync(new URL('../docs/operating/installation.md', import.meta.url), 'utf8');
  const [, ...lines] = Object.keys(NODES);
  expect(manual).toContain(`tested on ${lines.slice(0, -1).join(', ')} and ${lines.at(-1)}`);
});
