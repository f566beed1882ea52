/** What `put --dry-run` says about a write that would be refused. */
import { beforeEach, expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture({ runsJobs: true });
const { confman } = cli;
const codesIn = (text: string): readonly string[] => (text.match(/(?<=\()[a-z-]+(?=\)$)/gm) ?? []).toSorted();

beforeEach(async () => {
  cli.api.put('shop', 'pool', '5', 'number');
  await confman(`policy set shop rollout.required=true 'schemas=[{"keys":"pool","schema":{"maximum":10}}]'`);
});

test.each([
  ['pool 50 --create', ['rollout-required', 'schema-mismatch', 'version-conflict']],
  ['pool many', ['invalid-value', 'rollout-required']],
  ['pool 6', ['rollout-required']],
  ['absent --description text', ['entry-not-found', 'rollout-required']],
  ['pool 50 --create --propose', ['schema-mismatch', 'version-conflict']],
  ['pool 6 --create --propose', ['version-conflict']],
])('the dry run of "put shop %s" names each refusal once', async (words, codes) => {
  const { code, stderr } = await confman(`put shop ${words} --dry-run`);
  expect(code).not.toBe(0);
  expect(codesIn(stderr), stderr).toEqual(codes);
});
