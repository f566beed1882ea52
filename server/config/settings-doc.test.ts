import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { nodeTable } from './node-table.ts';
import type { Setting } from './setting.ts';

const page = fileURLToPath(new URL('../../docs/reference/settings.md', import.meta.url));
const [start, end] = ['<!-- settings: begin -->', '<!-- settings: end -->'];

/** Returns the table of settings that docs/reference/settings.md has to contain. */
function settingsTable(): string {
  const rows = Object.entries<Setting<unknown>>(nodeTable).map(([name, setting]) => {
    const fallback = setting.format(setting.fallback);
    const file = setting.secret ? ` Also \`${name}-file\`.` : '';
    const notation = setting.placeholder === '' ? 'switch' : `\`${setting.placeholder.replaceAll('|', '\\|')}\``;
    return `| \`${name}\` | ${notation} | ${fallback === '' ? '–' : `\`${fallback}\``} | ${setting.doc}${file} |`;
  });
  return ['| Setting | Notation | Default | Meaning |', '|---|---|---|---|', ...rows].join('\n');
}

/** Checks the table in docs/reference/settings.md. With CONFMAN_REWRITE=1 it is written again, which is needed after every change of the settings. */
test('shows every setting of a node, with its default, in docs/reference/settings.md', () => {
  const text = readFileSync(page, 'utf8');
  const [from, to] = [text.indexOf(start) + start.length, text.indexOf(end)];
  expect(from).toBeGreaterThan(start.length);
  expect(to).toBeGreaterThan(from);
  const wanted = `\n\n${settingsTable()}\n\n`;
  if (process.env['CONFMAN_REWRITE'] === '1') writeFileSync(page, text.slice(0, from) + wanted + text.slice(to));
  else expect(text.slice(from, to)).toBe(wanted);
});
