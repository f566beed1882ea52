/** Generates the rows of docs/reference/settings.md. After a change of the settings, run this file with `-u`. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { nodeTable } from './node-table.ts';
import type { Setting } from './setting.ts';

const page = fileURLToPath(new URL('../../../docs/reference/settings.md', import.meta.url));
/** A row of the page. For a new setting, write ``| `name` |`` under its topic. */
const ROW = /^\| `([a-z-]+)` \|.*$/gm;

function rowOf(name: string, setting: Setting<unknown>): string {
  const fallback = setting.format(setting.fallback);
  const file = setting.secret ? ` Also \`${name}-file\`.` : '';
  const notation = setting.placeholder === '' ? 'switch' : `\`${setting.placeholder.replaceAll('|', '\\|')}\``;
  return `| \`${name}\` | ${notation} | ${fallback === '' ? '–' : `\`${fallback}\``} | ${setting.doc}${file} |`;
}

test('shows every setting of a node, with its default, in docs/reference/settings.md', async () => {
  const text = readFileSync(page, 'utf8');
  const rows = new Map(Object.entries<Setting<unknown>>(nodeTable).map(([name, setting]) => [name, rowOf(name, setting)]));
  expect([...text.matchAll(ROW)].map(([, name = '']) => name).toSorted()).toEqual([...rows.keys()].toSorted());
  await expect(text.replaceAll(ROW, (row, name: string) => rows.get(name) ?? row)).toMatchFileSnapshot(page);
});
