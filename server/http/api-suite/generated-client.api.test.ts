/** A client generated from the OpenAPI document: it compiles, and its calls return what its types promise. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { generateApi } from 'swagger-typescript-api';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { RealCluster } from '../../../e2e/cluster/cluster.ts';
import { uniqueName } from '../testing/suite-api.ts';
import { openapiViolations } from '../../features/api-reference/testing/openapi-violations.ts';

const COMPILER = join(import.meta.dirname, '../../../node_modules/.bin/tsc');
const OPTIONS = '--strict --target es2022 --module nodenext --lib es2023,dom,dom.iterable --types --ignoreConfig --outDir out'.split(' ');

/** A program that uses the generated client. The compiler checks bodies, parameters and responses against its types. */
const PROGRAM = `
import { Api, type Entry, type PutAccessRuleRequest, type Revision, type WriteAnswer } from './api.js';

export async function callAll(baseUrl: string, key: string, namespace: string, customFetch: typeof fetch): Promise<void> {
  const { api, health, metrics } = new Api({ baseUrl, customFetch, baseApiParams: { headers: { authorization: 'Bearer ' + key } } });
  const refused = async (call: Promise<unknown>): Promise<void> => {
    await call.then(() => { throw new Error('it was to be refused'); }, (answer: Response) => { if (answer.status === undefined) throw answer; });
  };
  const cut = async (call: (signal: AbortSignal) => Promise<unknown>): Promise<void> => {
    const controller = new AbortController();
    await call(controller.signal);
    controller.abort();
  };

  await health.health();
  await health.readiness();
  await health.readability();
  await metrics.metrics();
  await api.openapi();
  await api.putNamespace(namespace, { description: 'made by a generated client' });
  const written = await api.putEntry(namespace, 'k', { value: '1', type: 'number' });
  const first: number = (written.data as WriteAnswer).revision;
  await api.putEntry(namespace, 'k', { value: '2', type: 'number' });
  await api.putEntry(namespace, 'k', { value: '3', type: 'number' }, { dryRun: 'true' });
  const entry = (await api.getEntry(namespace, 'k')).data as Entry;
  const old = (await api.getEntry(namespace, 'k', { revision: String(first) })).data as Revision;
  if (entry.value !== '2' || old.value !== '1') throw new Error('the values are others');
  await api.restoreEntry(namespace, 'k', { revision: first });
  await api.purgeRevisions(namespace, 'k', { revisions: [first] }, { dryRun: 'true' });
  await api.writeBatch(namespace, { operations: [{ op: 'put', key: 'b', value: 'x' }, { op: 'delete', key: 'k' }] });
  await api.listEntries(namespace, { limit: '10' });
  await api.getResolved(namespace);
  await api.listInherited(namespace);
  await api.getReach(namespace, {});
  await api.planUndo({ namespace, to: new Date().toISOString() });
  await api.listDeleted(namespace);
  await api.listFingerprints(namespace);
  await api.entryHistory(namespace, 'k');
  await api.searchEntries({ search: 'x' });
  await api.putNamespace(namespace + '-beside', {});
  const compared = (await api.compareNamespaces({ namespace: [namespace, namespace + '-beside'] })).data;
  if (compared.items.map(({ key, state }) => key + ' ' + state).join() !== 'b missing') throw new Error('the comparison is another one');
  await api.deleteEntry(namespace, 'b');
  await api.listNamespaces();
  await api.getNamespace(namespace);
  await api.listAudit();
  await api.listTimeline(namespace);
  await api.listNamespaceAudit(namespace);
  await api.checkSchemas(namespace);

  const request = String((await api.createChangeRequest(namespace, { title: 'a', operations: [{ op: 'put', key: 'r', value: 'v' }] })).data.number);
  const { iteration } = (await api.editChangeRequest(namespace, request, { iteration: 1, title: 'b' })).data;
  await api.commentOnChangeRequest(namespace, request, { iteration, text: 'why' });
  await refused(api.reviewChangeRequest(namespace, request, { iteration, verdict: 'approve' }));
  await refused(api.dismissReview(namespace, request, { iteration, reviewer: 'nobody', reason: 'away' }));
  await api.closeChangeRequest(namespace, request, {});
  await api.supersedeChangeRequest(namespace, request, { iteration, reason: 'obsolete' });
  await refused(api.cancelAutoPublish(namespace, request, {}));
  await api.reopenChangeRequest(namespace, request, {});
  await api.previewRollout(namespace);
  await api.getRestarts({ namespace });
  await api.listStops({ prefix: namespace });
  await api.compareStops(namespace, { operations: [{ op: 'delete', key: 'k' }] });
  await refused(api.recordStops(namespace, { values: [{ key: 'k', revision: 999 }] }));
  await api.agreeWithStops(namespace, { stops: [{ key: 'k', id: 1, revision: 1 }] });
  await api.liftStops(namespace, { key: 'k' });
  await refused(api.requestPermit({ sequence: 1, status: 'requested', values: 'v', namespaces: [{ namespace }] }));
  await refused(api.getRollout(namespace, request));
  await refused(api.controlRollout(namespace, request, { id: '1.1', action: 'pause' }));
  await api.publishChangeRequest(namespace, request, { iteration });
  await refused(api.acknowledgeEmergency(namespace, request, {}));
  await api.getChangeRequest(namespace, request);
  await api.revertChangeRequest(namespace, request, {});
  await api.listChangeRequests(namespace);
  await api.listAllChangeRequests();
  await api.deleteNamespace(namespace);
  await cut((signal) => api.watch({}, { signal }));
  await cut((signal) => api.events({ topics: 'changes' }, { signal }));
  await cut((signal) => api.backup({ signal }));
  await api.confirmBackup();

  const made = (await api.createKey({ name: namespace, role: 'viewer' })).data;
  const keys = (await api.listKeys({ limit: '1000' })).data.items;
  if (!keys.some(({ id }) => id === made.id)) throw new Error('the key that was made is not listed');
  await api.revokeKey(made.id);
  await refused(api.recoverKey({ name: namespace, secretHash: '0'.repeat(64), proof: '0'.repeat(64) }));
  await api.whoAmI();
  const rule: PutAccessRuleRequest = { issuer: 'https://login.example.com', when: [{ claim: 'groups', is: namespace }], role: 'viewer' };
  await api.putAccessRule(namespace, rule);
  const kept = (await api.getAccessRule(namespace)).data.rule;
  if (kept.issuer !== rule.issuer) throw new Error('the rule is another one');
  await api.listAccessRules();
  await api.accessRuleHistory(namespace);
  const tried = (await api.tryAccess({ issuer: rule.issuer, claims: { groups: [namespace] } })).data;
  if (tried.rules.join() !== namespace) throw new Error('the rule does not fit');
  await api.deleteAccessRule(namespace);
  await api.redactText({ text: 'not in any message' }, { dryRun: 'true' });
  await api.putWebhook(namespace, { url: 'https://hooks.invalid/a', paused: true });
  await api.getWebhook(namespace);
  await api.listWebhooks();
  await refused(api.getWebhookPayload(namespace, 'none'));
  await api.rotateWebhookSecret(namespace);
  await api.deleteWebhook(namespace);
  await refused(api.testWebhook(namespace));
  await api.inviteUser({ username: 'generated' });
  await api.listUsers();
  await api.resetUser('generated', {});
  await refused(api.signInWithPassword({ username: 'generated', password: 'not set yet' }));
  await api.checkInvitation({ username: 'generated', invitation: 'wrong' });
  await api.updateUser('generated', { groups: ['leads'] });
  await api.revokeInvitation('generated');
  await api.listLeftovers('generated');
  await refused(api.changePassword({ password: 'none', newPassword: 'none' }));
  await api.removeUser('generated');
  await refused(api.removeAccess('nobody'));
  await api.createSignInLink();
  await api.listPeople();
  await refused(api.endSessions('nobody'));
  await refused(api.listOwnKeys());
  await refused(api.createOwnKey({ name: 'mine' }));
  await refused(api.revokeOwnKey('nothing'));
  // Without a provider, both routes redirect to the sign-in page.
  await api.startSignIn({}, { redirect: 'manual' }).catch(() => undefined);
  await api.finishSignIn({}, { redirect: 'manual' }).catch(() => undefined);
  await api.signIn({ key });
  await api.signOut();

  await api.putPolicy(namespace, { label: 'test' });
  if ((await api.getPolicy(namespace)).data.inForce.label?.value !== 'test') throw new Error('the policy is another one');
  await api.historyPolicy(namespace);
  await api.deletePolicy(namespace);
  await api.getClusterPolicy();
  await api.historyClusterPolicy();
  await api.listPolicies();
  await api.putClusterPolicy({ label: 'test' }, { dryRun: 'true' });
  await refused(api.deleteClusterPolicy({ dryRun: 'true' }));
  await api.reportReader({ namespace, version: (written.data as WriteAnswer).version });
  await api.listReaders({});

  await api.encryptionStatus();
  await refused(api.activateEncryptionKey({ keyId: '0123456789abcdef' }));
  const status = (await api.clusterStatus()).data;
  const leader = status.groups.find(({ id }) => id === 'default')?.leader ?? '';
  await api.transferLeader('default', { node: leader });
  await api.finalizeUpgrade();
  await api.replicaJournal('default');
  await api.addMember({ id: 'generated', peer: '127.0.0.1:9', url: 'http://127.0.0.1:9' });
  await refused(api.setMemberRole('nobody', { role: 'voter' }));
  await api.removeMember('generated');
  await refused(api.join({ id: 'generated', nonce: '0'.repeat(32), proof: '0'.repeat(64) }));
  await api.readRegistry();
  await api.placement({ namespace });
  const dryRun = { dryRun: 'true' } as const;
  await api.createGroup({ id: 'generated' }, dryRun);
  await refused(api.deleteGroup('default', dryRun));
  await api.putRoute({ prefix: namespace, group: 'default' }, dryRun);
  await refused(api.deleteRoute(namespace, dryRun));
  await refused(api.movePartitions({ partitions: [0], to: 'nowhere' }, dryRun));
  await refused(api.rebalance(dryRun));
  await refused(api.abortMove('nothing', dryRun));
  await api.labState();
  await api.setLab({});
}
`;

interface Program {
  readonly callAll: (baseUrl: string, key: string, namespace: string, customFetch: typeof fetch) => Promise<void>;
}

describe('a client that is generated from the OpenAPI document', () => {
  let directory = '';
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'confman-generated-'));
  });
  afterAll(async () => {
    await rm(directory, { recursive: true, force: true });
  });

  test('compiles, and calls every route', async () => {
    const cluster = await RealCluster.start({ nodes: 1 });
    onTestFinished(() => cluster.stop());
    const leader = await cluster.leader();
    const document = (await cluster.api(leader, '/api/v1/openapi.json')).json;
    const { files } = await generateApi({
      fileName: 'api.ts',
      output: false,
      spec: document,
      httpClientType: 'fetch',
      generateUnionEnums: true,
      silent: true,
    });
    await writeFile(join(directory, 'package.json'), '{"type":"module"}');
    await writeFile(join(directory, 'api.ts'), files[0]?.fileContent ?? '');
    await writeFile(join(directory, 'program.ts'), PROGRAM);
    const compiled = await promisify(execFile)(COMPILER, [...OPTIONS, 'program.ts'], { cwd: directory }).catch((error: unknown) => error);
    expect(compiled).toEqual({ stdout: '', stderr: '' });

    const called: string[] = [];
    const program = (await import(pathToFileURL(join(directory, 'out/program.js')).href)) as Program;
    await program.callAll(leader.url, cluster.adminKey, uniqueName('generated'), async (url, init) => {
      const response = await fetch(url, init);
      const { pathname } = new URL(url as string);
      called.push(`${init?.method} ${pathname}`);
      if (response.headers.get('content-type')?.includes('json') === true)
        expect(openapiViolations(init?.method ?? '', pathname, response.status, await response.clone().json())).toEqual([]);
      return response;
    });

    const patterns = Object.entries(document['paths'] as Readonly<Record<string, object>>).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => new RegExp(`^${method.toUpperCase()} ${path.replaceAll(/\{[a-z]+\}/g, '[^/]+')}$`)),
    );
    expect(patterns.length).toBeGreaterThan(40);
    expect(patterns.filter((pattern) => !called.some((call) => pattern.test(call)))).toEqual([]);
  });
});
