import { expect, test } from 'vitest';
import { CHANGES_LEVEL } from '../levels.ts';
import { ALL_AUDIT, Harness, put, write } from '../testing/harness.ts';
import type { Queries } from '../types.ts';

type Rows = Queries['audit']['a']['rows'];

function readAll(h: Harness, q: Partial<Queries['audit']['q']>): Rows {
  const rows: Rows[number][] = [];
  let before: Queries['audit']['q']['before'] = null;
  do {
    const page: Queries['audit']['a'] = h.query('audit', { ...ALL_AUDIT, ...q, before });
    rows.push(...page.rows);
    before = page.next;
  } while (before !== null);
  return rows;
}

const unfolded = (rows: Rows): readonly string[] =>
  rows.flatMap(({ version, folded = [], key, action, oldRevision, newRevision }) =>
    [...folded, [key, action, oldRevision, newRevision]].map((event) => `${version} ${event.join()}`),
  );

test.each([null, 'a'])('folded pages of any size have the events of plain ones, in their order: namespace %s', (namespace) => {
  const h = new Harness();
  h.run({ type: 'raise-level', level: CHANGES_LEVEL });
  h.log.level = CHANGES_LEVEL;
  for (const [at, length] of [200, 200, 1, 65, 66, 3, 130, 1, 70].entries()) {
    const operations = Array.from({ length }, (_, key) => put(`k${key}`, `${at}`));
    h.run(write(at % 3 === 1 ? 'b' : 'a', operations));
  }
  const plain = unfolded(readAll(h, { namespace, rowsMax: 1000 }));
  for (const rowsMax of [1, 2, 5, 16, 70, 135]) {
    const rows = readAll(h, { namespace, rowsMax, fold: true });
    expect(unfolded(rows), `pages of ${rowsMax}`).toEqual(plain);
    if (rowsMax <= 16) expect(rows.length).toBeLessThan(plain.length / 2);
  }
});
