import { expect, test } from 'vitest';
import { byRelevance } from './name-rank.ts';

test.each<[string, string[], string[]]>([
  ['api prod', [], ['b/api/prod', 'a/api-gateway/prod', 'a/api-gateway/preprod']],
  ['SVC42 prod', [], ['z/svc42/prod', 'a/svc420/prod', 'a/svc4200/prod']],
  ['api/pr', [], ['b/api/prod', 'a/openapi/prod']],
  ['api prod', ['a/api-gateway', 'd/api', 'c/api'], ['d/api/prod', 'c/api/prod', 'b/api/prod', 'a/api-gateway/prod']],
  ['api/prod', ['a/api'], ['api/prod', 'a/api/prod']],
  ['', ['b'], ['a/prod', 'b/prod']],
])('“%s” with the recent services %j finds %j', (search, recent, expected) => {
  expect(expected.toReversed().toSorted(byRelevance(search, recent))).toEqual(expected);
});
