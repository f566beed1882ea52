import { expect, test } from 'vitest';
import * as z from 'zod';
import { Policy } from '../../../../lib/contract/schemas/policies.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';
import { POLICY_FIELDS } from './fields.ts';

const { confman } = new CliFixture();

function fieldsOf(schema: z.core.$ZodType, name = ''): readonly string[] {
  if (schema instanceof z.ZodOptional) return fieldsOf(schema.unwrap(), name);
  if (!(schema instanceof z.ZodObject)) return [name];
  return Object.entries<z.ZodType>(schema.shape).flatMap(([key, inner]) => fieldsOf(inner, name === '' ? key : `${name}.${key}`));
}

test('the help lists exactly the fields of the schema', async () => {
  const listed = (await confman('policy set --help')).stdout.match(/(?<=^ {2})[\w.]+(?==)/gm);
  expect(listed?.toSorted()).toEqual(fieldsOf(Policy).toSorted());
});

test('the examples of the fields fit the schema', async () => {
  const examples = POLICY_FIELDS.filter(([, example]) => !example.startsWith('@')).map(([name, example]) => `${name}=${example}`);
  const { stderr } = await confman(`policy set shop ${examples.join(' ')} --dry-run`);
  // The cluster may refuse what they mean, but any value that does not fit the schema would get advice.
  expect(stderr).not.toContain('for example');
  expect((await confman('policy set shop review.approvals=1 rollout.required=true rollout.stages=10,100 rollout.bake=5m -y')).code).toBe(0);
});

test.each([
  ['review=true', /fields of review are review\.approvals, review\.approvers, .*\n {2}for example, review\.approvals=1: require review/],
  ['review.required=true', /fields of review are review\.approvals, /],
  ['rollout=required -y', /fields of rollout are rollout\.required, .*\n {2}for example, rollout\.required=true/],
  ['rollout.stages=10,50 --dry-run', /for example, rollout\.stages=10,100/],
  ['protect=true', /the fields are label, .*protected, .*review\.\*, rollout\.\*, .*\n {2}for example, /],
  ['bake=1m', /for example, rollout\.bake=5m/],
])('%s is refused with the right fields, and with the plain problem in JSON', async (line, advice) => {
  const [text, json] = [await confman(`policy set shop ${line}`), await confman(`policy set shop ${line} -o json`)];
  expect(text.stderr).toMatch(advice);
  expect([text.code, json.code]).toEqual([1, 1]);
  expect(JSON.parse(json.stderr)).toHaveProperty('errors');
});
