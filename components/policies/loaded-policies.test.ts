import { expect, test } from 'vitest';
import { PolicyIndex } from '../../lib/contract/policy-selection.ts';
import { type PolicyContent, policyInForce } from '../../lib/contract/policy.ts';
import { isSecretKey } from '../../lib/contract/secrets.ts';
import { type Selection, type Subject, combineSelections, isAffectedBy } from './loaded-policies.ts';

const PATHS = ['a', 'a/b', 'a/b/c', 'ab', 's', 's/c'];
const LINKS: Readonly<Record<string, PolicyContent>> = { 'a/b': { inherits: ['s'] }, s: { sharedWith: ['a'] } };
const SUBJECTS = (['paths', 'namespaces', 'consumersOf'] as const).flatMap((filter) =>
  [...PATHS, 'consul-root'].map((path) => ({ filter, path })),
);

/** Each bit says whether a path masks `pin`. The cluster unmasks it, and the source is always shared. */
function policiesOf(bits: number): ReadonlyMap<string, PolicyContent> {
  const policies = new Map<string, PolicyContent>().set('', { secret: ['!pin'] }).set('s', { ...LINKS['s'] });
  for (const [at, path] of PATHS.entries()) if ((bits >> at) & 1) policies.set(path, { ...LINKS[path], secret: ['pin'] });
  return policies;
}

function selectionOf(bits: number, subject: Subject): Selection {
  const policies = policiesOf(bits);
  const [index, filters] = [new PolicyIndex(policies), { [subject.filter]: [subject.path] }];
  const selected = index.select(filters);
  return { ...subject, layers: index.layers(filters), items: [...policies].filter(([path]) => selected.has(path)) };
}

const CASES = Array.from({ length: 2 ** PATHS.length }, (_, bits) => SUBJECTS.map((subject) => ({ bits, subject }))).flat();

test('a selection masks its own layers exactly as all policies do, and never masks less elsewhere', () => {
  const wrong = CASES.filter(({ bits, subject }) => {
    const [all, selection] = [policiesOf(bits), selectionOf(bits, subject)];
    const { get } = combineSelections([selection]);
    return [...PATHS, 'consul-root'].some((namespace) =>
      ['pin', 'c/pin', 'a/b/pin'].some((key) => {
        const [shown, actual] = [get, (path: string) => all.get(path)].map((one) => isSecretKey(policyInForce(namespace, one), key));
        return shown !== actual && (actual === true || selection.layers.includes(namespace));
      }),
    );
  });
  expect(wrong).toEqual([]);
});

test('every write that changes a selection refetches it, and a write in another service does not', () => {
  const missed = CASES.filter(({ bits, subject }) => {
    const before = selectionOf(bits, subject);
    return PATHS.some(
      (path, at) => !isAffectedBy(before, path) && JSON.stringify(before) !== JSON.stringify(selectionOf(bits ^ (1 << at), subject)),
    );
  });
  expect(missed).toEqual([]);
  expect(isAffectedBy(selectionOf(63, { filter: 'namespaces', path: 'a' }), 'ab')).toBe(false);
});
