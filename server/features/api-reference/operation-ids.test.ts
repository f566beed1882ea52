/** Generated clients name their methods after operation ids, so a released id never changes. Add a new route with `-u`. */
import { expect, test } from 'vitest';
import { routeTable } from '../route-table.ts';

test('routes keep their operation ids and their order', async () => {
  const lines = routeTable(true).map(({ method, path, id }) => `${method} ${path} ${id}\n`);
  await expect(lines.join('')).toMatchFileSnapshot('testing/operation-ids.golden.txt');
});
