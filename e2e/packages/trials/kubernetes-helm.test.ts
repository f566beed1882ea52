/** Installs the Helm chart and the application examples on an API server, at the `restricted` level: `npm run test:kubernetes`. */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { CHART, DEPLOY, restoreCommands } from '../manifests.ts';
import { helmProgram } from '../programs.ts';
import { ControlPlane, hasKubernetes, kubectlProgram } from './control-plane.ts';

const program = await helmProgram();
let plane: ControlPlane;

function createNamespace(name: string): void {
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted', 'pod-security.kubernetes.io/warn': 'restricted' };
  plane.kubectl(['create', '-f', '-'], { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } });
}

/** Pods exist only once admission has accepted them. */
async function podsOf(namespace: string, count: number): Promise<readonly unknown[]> {
  return until(`${namespace} has ${count} pods`, () => {
    const { items } = plane.read('--namespace', namespace, 'pods') as { items: readonly unknown[] };
    return items.length === count && items;
  });
}

function helmArguments(namespace: string, settings: string, chart: string): readonly string[] {
  return ['upgrade', '--install', 'confman', chart, '--namespace', namespace, '--set', settings, '--kubeconfig', plane.kubeconfig];
}

function install(namespace: string, settings: string) {
  return spawnSync(program!, helmArguments(namespace, settings, CHART), { encoding: 'utf8' });
}

interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string; readonly labels?: Readonly<Record<string, string>> };
  readonly spec: { readonly nodeName?: string };
  readonly status: { readonly phase: string };
}

/** Reports that scheduled nodes are ready, that jobs have succeeded, and that deleted pods have ended. */
function actAsKubelet(namespace: string): void {
  for (const { metadata, spec, status } of (plane.read('--namespace', namespace, 'pods') as { items: readonly Pod[] }).items) {
    const pod = ['pod', metadata.name, '--namespace', namespace];
    const ready = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    if (metadata.deletionTimestamp !== undefined) plane.try(['delete', ...pod, '--force', '--wait=false']);
    else if (spec.nodeName !== undefined && status.phase === 'Pending')
      plane.report(pod, metadata.labels?.['job-name'] === undefined ? ready : { phase: 'Succeeded' });
  }
}

/** Runs a command that may wait for pods. @returns its error; nothing if it has succeeded */
async function withKubelet(namespace: string, command: string, args: readonly string[]): Promise<string> {
  let result: { readonly error: string } | null = null;
  execFile(command, args, { cwd: join(DEPLOY, '..') }, (error) => (result = { error: error?.message ?? '' }));
  const { error } = await until<{ readonly error: string }>(`${args.join(' ')} ends`, () => {
    actAsKubelet(namespace);
    return result;
  });
  return error;
}

async function installAndWait(namespace: string, settings: string): Promise<string> {
  return withKubelet(namespace, program!, [...helmArguments(namespace, settings, CHART), '--wait', '--wait-for-jobs', '--timeout=2m']);
}

/** Adds a default storage class that binds a claim only for a scheduled pod, with volumes. */
function addLateBindingClass(name: string): void {
  const create = (object: object): string => plane.kubectl(['create', '-f', '-'], object);
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  const binding = { provisioner: 'kubernetes.io/no-provisioner', volumeBindingMode: 'WaitForFirstConsumer' };
  create({ apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name, annotations }, ...binding });
  for (const path of Array.from({ length: 20 }, (_, at) => `${name}-${at}`)) {
    const spec = { storageClassName: name, capacity: { storage: '50Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: `/${path}` } };
    create({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: path }, spec });
  }
}

/** Returns the chart of the release 0.4.0. */
function releasedChart(): string {
  const folder = mkdtempSync(join(tmpdir(), 'confman-chart-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const archive = execFileSync('git', ['archive', '1939e9a2', 'helm', 'prometheus'], { cwd: DEPLOY });
  execFileSync('tar', ['-x', '-C', folder], { input: archive });
  return join(folder, 'helm', 'confman');
}

describe.runIf(hasKubernetes && program !== null)('Kubernetes', () => {
  beforeAll(async () => {
    plane = await ControlPlane.start();
    for (const number of [1, 2, 3]) plane.addMachine(`machine-${number}`);
    addLateBindingClass('late');
  });
  afterAll(async () => plane.stop());

  test('admits the chart on embedded Raft and its backup job, and keeps the kind of log', async () => {
    createNamespace('raft');
    const installed = install(
      'raft',
      'backup.enabled=true,tlsSecret=tls,encryption.existingSecret=keys,trustedIssuers[0].issuer=https://i',
    );
    expect([installed.status, installed.stderr]).toEqual([0, expect.not.stringContaining('PodSecurity')]);
    plane.kubectl(['create', 'job', 'first', '--namespace', 'raft', '--from=cronjob/confman-backup']);
    await podsOf('raft', 5);
    expect(install('raft', 'externalLog.existingSecret=log').stderr).toContain('would not move the data');
  });

  test("lets Helm wait for an installation with backups on volumes that bind late, and accepts the manual's steps to restore it", async () => {
    createNamespace('confman');
    expect(await installAndWait('confman', 'backup.enabled=true')).toBe('');
    // `kubernetes.test.ts` runs the other commands on processes.
    for (const [, ...args] of restoreCommands().filter((words) => words[0] === 'kubectl' && !words.includes('exec')))
      expect(await withKubelet('confman', kubectlProgram(), [...args, '--kubeconfig', plane.kubeconfig, '--cache-dir='])).toBe('');
    expect(plane.read('--namespace', 'confman', 'statefulset', 'confman')).toMatchObject({ status: { readyReplicas: 3 } });
    expect(await installAndWait('confman', 'backup.enabled=true')).toBe('');
  });

  test('upgrades a release of 0.4.0 whose backup claim is unbound, and again with another image', async () => {
    createNamespace('old');
    const settings = 'backup.enabled=true';
    execFileSync(program!, helmArguments('old', settings, releasedChart()), { stdio: 'pipe' });
    expect(await installAndWait('old', settings)).toBe('');
    expect(await installAndWait('old', `${settings},image.tag=next,extraEnv[0].name=CONFMAN_PUBLIC_URL,extraEnv[0].value=https://c`)).toBe(
      '',
    );
  });

  test('admits the chart on an external log', async () => {
    createNamespace('external');
    expect(install('external', 'externalLog.existingSecret=log,replicas=2').status).toBe(0);
    await podsOf('external', 2);
  });

  test.each([
    ['agent', { restartPolicy: 'Always' }],
    ['run', { command: expect.arrayContaining(['cp']) as unknown }],
  ])('admits the example for %s', async (name, init) => {
    createNamespace(name);
    plane.kubectl(['apply', '--namespace', name, '-f', join(DEPLOY, 'examples', `${name}.yaml`)]);
    expect((await podsOf(name, 4))[0]).toMatchObject({ spec: { initContainers: [init] } });
  });
});
