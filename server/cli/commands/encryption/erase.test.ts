/** An administrator erases a leaked password wherever it is stored. */
import { hash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { EncryptionFixture } from '../../../features/encryption/testing/encryption-fixture.ts';
import { put } from '../../../features/change-requests/testing/review-fixture.ts';
import { groupRule, signInUser } from '../../../features/identity/testing/test-users.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';

// The CLI remembers version tokens, so each cluster needs a home of its own.
let workspace: TestWorkspace;
beforeEach(() => {
  workspace = new TestWorkspace();
  return () => workspace.remove();
});

async function cli(n: EncryptionFixture, line: string, key = n.fixture.apis.adminKey): Promise<CliResult> {
  return workspace.run(line.split(' '), { env: { CONFMAN_ENDPOINT: n.fixture.urls.join(), CONFMAN_KEY: key } });
}

test("a purge discards other users' drafts on request, also of a user without access, and leaves other requests alone", async () => {
  const n = await EncryptionFixture.start();
  const { api, apis } = n.fixture;
  await n.write('leaked', 'safe');
  for (const group of ['team', 'former']) await api.put(`/api/v1/access-rules/${group}`, groupRule(group, 'editor'));
  const [ann, bob] = [signInUser(apis.cluster, 'ann', ['team']), signInUser(apis.cluster, 'bob', ['former'])];
  const draft = { title: 'Change', operations: [put('k', 'leaked'), put('other', 'work')], draft: true };
  for (const who of [ann, bob]) await n.propose(who, draft.operations, { draft: true });
  await n.propose(ann, [put('other', 'work')], { draft: true });
  await n.propose(ann, [put('k', 'proposed')]);
  await api.delete('/api/v1/access-rules/former');
  await n.fixture.group('g');
  await n.fixture.routed('shop', 'g');
  const admin = (await api.key('admin', ['shop'])).secret;

  const kept = (await cli(n, 'purge shop k 1 --yes', admin)).stdout;
  expect(kept).toMatch(/Not included:\n.*draft #1 of ann: add --discard-drafts.*\n.*draft #2 of bob.*\n.*#4 is open: close it/);
  expect((await cli(n, 'purge shop k 1 --discard-drafts --dry-run', admin)).stdout).toMatch(/draft #2 of bob.*\nNot included:\n.*#4.*\n$/);
  await cli(n, 'purge shop k 1 --discard-drafts', admin);
  expect(await n.show(ann, 1)).toMatchObject({ state: 'draft', changes: [{ value: 'leaked' }, {}] });

  expect((await api.delete(n.path)).status).toBeLessThan(300);
  const purged = await cli(n, 'purge shop k --requests-only --discard-drafts --yes', admin);
  expect(purged.stdout).toMatch(/draft #1 of ann, and closes it\n.*draft #2 of bob, and closes it\nNot included:\n.*#4.*\n$/);
  expect(['leaked', hash('sha256', JSON.stringify(draft))].flatMap((text) => n.tablesWith(text))).toEqual([]);
  expect(await n.show(ann, 1)).toMatchObject({ state: 'closed', changes: [{ purged: true }, { value: 'work' }] });
  expect([(await n.show(ann, 3)).state, (await n.show(ann, 4)).state]).toEqual(['draft', 'open']);
  expect((await api.get('/api/v1/audit?action=config.purged')).text).toContain('2 drafts discarded');
});

test('a purge distinguishes the draft of a removed user from that of a new user with the same name', async () => {
  const n = await EncryptionFixture.start();
  const { api, apis } = n.fixture;
  await n.write('leaked', 'safe');
  await api.put('/api/v1/access-rules/team', groupRule('team', 'editor'));
  await n.propose(signInUser(apis.cluster, 'ann', ['team']), [put('k', 'leaked')], { draft: true });
  expect((await api.delete('/api/v1/people/person_ann')).status).toBe(200);
  await n.propose(signInUser(apis.cluster, 'ann', ['team'], 'editor'), [put('k', 'work')], { draft: true });
  expect((await cli(n, 'purge shop k 1 --dry-run')).stdout).toMatch(/draft #1 of ann \(removed\): .*\n.*draft #2 of ann: /);
});

test('redact previews, needs a confirmation, says what it has erased, and never prints the text', async () => {
  const n = await EncryptionFixture.start();
  await cli(n, 'put shop k v -m was:hunter2');
  writeFileSync(join(workspace.cwd, 'leaked'), 'hunter2\r\n');
  expect((await cli(n, 'redact')).code).toBe(2);
  expect((await cli(n, 'redact --text-file leaked')).stderr).toContain('needs --yes');
  const locations = '2 texts\n  1 in history of shop\n  1 in audit of shop\n';
  expect((await cli(n, 'redact --text-file leaked --dry-run --yes')).stdout).toBe(`Would redact ${locations}`);
  expect((await cli(n, 'redact --text-file leaked --yes')).stdout).toBe(`Redacted ${locations}`);
  expect((await cli(n, 'history shop k')).stdout).toContain('was:███████');
  expect((await cli(n, 'redact --text-file leaked --yes')).stdout).toMatch(/^No message/);
});
