import { describe, expect, test } from 'vitest';
import { type TokenElement, parseToken } from '../../lib/contract/token.ts';
import { type Ancestry, type TermAt, checkApplied, checkHistory } from './token-check.ts';

const CLUSTER = 'c0ffee00';
const ANCESTRY: Ancestry = {
  clusterId: CLUSTER,
  lineages: [
    { id: '00000001', forkIndex: 80 },
    { id: '00000002', forkIndex: 50 },
    { id: '00000003', forkIndex: null },
  ],
};
const ONE: Ancestry = { clusterId: CLUSTER, lineages: [{ id: '00000003', forkIndex: null }] };

/** Terms of a replica that has applied 100 entries: 1 to 9 are below the floor, 10 to 40 have term 5, 41 to 100 have term 6. */
const termAt: TermAt = (index) => (index > 100 ? 'not-applied' : index < 10 ? 'below-floor' : index <= 40 ? 5 : 6);
const element = (text: string): TokenElement => parseToken(text)[0] as TokenElement;
const check = (text: string, applied = 100, ancestry = ANCESTRY) => {
  const verdict = checkHistory(element(text), ancestry) ?? checkApplied(element(text), applied, termAt);
  return verdict.kind === 'refuse' ? verdict.code : verdict.kind;
};

describe('checking the history, then the applied entry', () => {
  test.each([
    // Rule 2: the history is checked at once, whatever has been applied.
    [`deadbeef.00000003/6:100`, 100, 'version-of-another-cluster'],
    [`deadbeef.00000003/6:1000`, 100, 'version-of-another-cluster'],
    [`${CLUSTER}.99999999/6:100`, 100, 'version-of-another-lineage'],
    [`${CLUSTER}.99999999/6:1000`, 0, 'version-of-another-lineage'],
    [`${CLUSTER}.00000002/6:50`, 100, 'serve'],
    [`${CLUSTER}.00000002/6:51`, 100, 'version-lost-in-restore'],
    [`${CLUSTER}.00000002/9:9007199254740993`, 100, 'version-lost-in-restore'],
    [`${CLUSTER}.00000001/6:50`, 100, 'serve'],
    // The second lineage kept these entries, but the third did not.
    [`${CLUSTER}.00000001/6:60`, 100, 'version-lost-in-restore'],
    [`${CLUSTER}.00000001/6:81`, 100, 'version-lost-in-restore'],
    [`${CLUSTER}.00000001/6:50`, 20, 'wait'],
    [`${CLUSTER}.00000003/6:100`, 100, 'serve'],
    // Rule 3: the index shows whether the entry is applied, and the term whether it is the same entry.
    ['6:100', 100, 'serve'],
    ['6:41', 100, 'serve'],
    ['5:40', 100, 'serve'],
    ['5:41', 100, 'version-of-another-history'],
    ['6:40', 100, 'version-of-another-history'],
    ['7:100', 100, 'version-of-another-history'],
    ['9223372036854775807:100', 100, 'version-of-another-history'],
    [`${CLUSTER}.00000003/5:100`, 100, 'version-of-another-history'],
    ['1:9', 100, 'serve-unproven'],
    ['3:9', 100, 'serve-unproven'],
    ['0:0', 100, 'serve'],
    ['0:0', 0, 'serve'],
    // Rule 4: an entry that is not applied is waited for, whether its term is lower or higher.
    ['6:101', 100, 'wait'],
    ['5:101', 100, 'wait'],
    ['99:101', 100, 'wait'],
    ['5:100', 50, 'wait'],
    ['6:9007199254740991', 100, 'wait'],
    ['6:9007199254740992', 100, 'wait'],
    ['6:9007199254740993', 100, 'wait'],
    ['6:9223372036854775807', 100, 'wait'],
  ])('evaluates %s with %i applied: %s', (text, applied, expected) => {
    expect(check(text, applied)).toBe(expected);
  });

  test('keeps an earlier lineage unknown when the ancestry does not have it', () => {
    expect(check(`${CLUSTER}.00000002/6:50`, 100, ONE)).toBe('version-of-another-lineage');
  });

  test('waits when the state is behind the applied index that was passed in', () => {
    expect(checkApplied(element('6:101'), 200, termAt)).toEqual({ kind: 'wait' });
  });
});
