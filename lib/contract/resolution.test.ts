import { expect, test } from 'vitest';
import { type LayerEntry, type ResolvedChange, resolveChanges, resolveIn } from './resolution.ts';

const entry = (namespace: string, key: string, value?: string): LayerEntry => ({ namespace, key, type: 'text', value });
const put = (namespace: string, key: string, value?: string) => ({ op: 'put' as const, entry: entry(namespace, key, value) });
const sideOf = (one: LayerEntry | null): string => (one === null ? '-' : `${one.value}@${one.namespace}`);
const summarize = (changes: readonly ResolvedChange<LayerEntry>[] = []): readonly string[] =>
  changes.map(({ key, effect, before, after }) => `${key} ${effect} ${sideOf(before)} ${sideOf(after)}`);

const entries = [entry('base', 'a', '0'), entry('shared', 'a', '1'), entry('shared', 'b', '1'), entry('web', 'b', '1')];

test('resolves every consumer after all changes together', () => {
  const links = new Map(Object.entries({ web: ['base', 'shared'], api: ['base'] }));
  const outcomes = resolveChanges({ links, entries }, [
    put('shared', 'b', '2'),
    { op: 'delete', namespace: 'web', key: 'b' },
    put('base', 'a', '9'),
    put('api', 'c', '1'),
  ]);
  expect(summarize(outcomes.get('web')?.changes())).toEqual(['b changed 1@web 2@shared']);
  expect(summarize(outcomes.get('api')?.changes())).toEqual(['a changed 0@base 9@base', 'c added - 1@api']);
  expect(outcomes.get('web')?.at('a')).toMatchObject({ effect: 'same', isReplaced: false, after: { value: '1', overrides: ['base'] } });
  expect(summarize(outcomes.get('web')?.all())).toEqual(['a same 1@shared 1@shared', 'b changed 1@web 2@shared']);
});

test('a change of links counts like one of entries', () => {
  const relinked = (sources: readonly string[]) =>
    summarize(resolveIn('web', { sources: ['base', 'shared'], entries }, [{ op: 'link', namespace: 'web', sources }]).changes());
  expect([relinked(['shared', 'base']), relinked([]), relinked(['shared'])]).toEqual([
    ['a changed 1@shared 0@base'],
    ['a removed 1@shared -'],
    [],
  ]);
});

test('a value that moves is the same, unless its type changes or it is not known', () => {
  const effectOf = (own: LayerEntry, inherited: LayerEntry) =>
    resolveIn('web', { sources: ['shared'], entries: [own, inherited] }, [{ op: 'delete', namespace: 'web', key: 'k' }]).at('k').effect;
  expect([
    effectOf(entry('web', 'k', '1'), entry('shared', 'k', '1')),
    effectOf(entry('web', 'k', '1'), { ...entry('shared', 'k', '1'), type: 'number' }),
    effectOf(entry('web', 'k'), entry('shared', 'k')),
  ]).toEqual(['same', 'changed', 'changed']);
});
