/**
 * Installs the Helm chart and the application examples on an API server, at the `restricted` level: `npm run test:release -- kubernetes`.
 */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { PREVIOUS_RELEASE } from '../../../lib/contract/upgrades.ts';
import { until } from '../../../testing/harness/until.ts';
import { PREVIOUS_COMMIT } from '../../cluster/builds.ts';
import { CHART, DEPLOY, type PodSpec, restoreCommands } from '../manifests.ts';
import { helmProgram } from '../programs.ts';
import { runUpgradeCheck } from '../upgrade-check.ts';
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
  readonly spec: PodSpec & { readonly nodeName?: string };
  readonly status: { readonly phase: string; readonly conditions?: readonly { readonly status: string }[] };
}

const listPods = (namespace: string): readonly Pod[] => (plane.read('--namespace', namespace, 'pods') as { items: readonly Pod[] }).items;

/** Runs the upgrade check against the reported states of the pods. @returns the phase in which it ends */
async function checkPhase(check: PodSpec, pods: readonly Pod[]): Promise<string> {
  const states = pods.map(({ metadata, status }) => [metadata.name, status.conditions?.[0]?.status === 'True' ? 200 : 503] as const);
  return (await runUpgradeCheck(check, Object.fromEntries(states))).passed ? 'Succeeded' : 'Failed';
}

/**
 * Runs the upgrade check, and reports that scheduled nodes are ready, that other jobs have succeeded, and that deleted pods have ended. A
 * node with the image tag `broken` never gets ready.
 */
async function actAsKubelet(namespace: string): Promise<void> {
  const pods = listPods(namespace);
  for (const { metadata, spec, status } of pods) {
    const pod = ['pod', metadata.name, '--namespace', namespace];
    const isBroken = spec.containers[0].image === 'confman:broken';
    const running = { phase: 'Running', conditions: [{ type: 'Ready', status: isBroken ? 'False' : 'True' }] };
    if (metadata.deletionTimestamp !== undefined) plane.try(['delete', ...pod, '--force', '--wait=false']);
    else if (spec.nodeName !== undefined && status.phase === 'Pending') {
      const job = metadata.labels?.['job-name'];
      const phase = job === 'confman-upgrade-check' ? await checkPhase(spec, pods) : 'Succeeded';
      plane.report(pod, job === undefined ? running : { phase });
    }
  }
}

/** Runs a command that may wait for pods. @returns its error; nothing if it has succeeded */
async function withKubelet(namespace: string, command: string, args: readonly string[]): Promise<string> {
  let result: { readonly error: string } | null = null;
  execFile(command, args, { cwd: join(DEPLOY, '..') }, (error) => (result = { error: error?.message ?? '' }));
  const { error } = await until<{ readonly error: string }>(`${args.join(' ')} ends`, async () => {
    await actAsKubelet(namespace);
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
  for (const path of Array.from({ length: 40 }, (_, at) => `${name}-${at}`)) {
    const spec = { storageClassName: name, capacity: { storage: '50Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: `/${path}` } };
    create({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: path }, spec });
  }
}

function previousChart(): string {
  const folder = mkdtempSync(join(tmpdir(), 'confman-chart-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const archive = execFileSync('git', ['archive', PREVIOUS_COMMIT, 'helm', 'prometheus'], { cwd: DEPLOY });
  execFileSync('tar', ['-x', '-C', folder], { input: archive });
  return join(folder, 'helm', 'confman');
}

describe.runIf(hasKubernetes && program !== null)('Kubernetes', () => {
  beforeAll(async () => {
    plane = await ControlPlane.start();
    for (const number of [1, 2, 3, 4]) plane.addMachine(`machine-${number}`);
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

  test('upgrades the previous release with its values, but while a voter is down only the pods that are deleted', async () => {
    const namespace = 'guarded';
    createNamespace(namespace);
    const helm = async (settings: string, chart: string) =>
      withKubelet(namespace, program!, [...helmArguments(namespace, settings, chart), '--reuse-values', '--wait']);
    const set = () => plane.read('--namespace', namespace, 'statefulset', 'confman');
    expect(await helm('backup.enabled=true', previousChart())).toBe('');
    expect(await helm('image.tag=next', CHART)).toBe('');
    expect(set()).toMatchObject({ spec: { template: { spec: { securityContext: { runAsUser: 10_001, fsGroup: 10_001 } } } } });
    plane.report(['pod', 'confman-0', '--namespace', namespace], { conditions: [{ type: 'Ready', status: 'False' }] });
    expect(await helm('image.tag=last', CHART)).toContain('pre-upgrade hooks failed');
    expect(set()).toMatchObject({ metadata: { generation: 2 } });
    expect(await helm('image.tag=last,updateStrategy=OnDelete', CHART)).toBe('');
    await expect.poll(set, { timeout: 60_000 }).toMatchObject({ status: { observedGeneration: 3 } });
    plane.kubectl(['delete', 'pod', 'confman-0', '--namespace', namespace, '--wait=false']);
    await until('it is replaced', async () => {
      await actAsKubelet(namespace);
      return (
        listPods(namespace).filter(({ status }) => status.phase === 'Running' && status.conditions?.[0]?.status === 'True').length === 3
      );
    });
    expect(listPods(namespace).slice(0, 3)).toMatchObject(
      ['last', 'next', 'next'].map((tag) => ({ spec: { containers: [{ image: `confman:${tag}` }] } })),
    );
    expect(await helm('replicas=4,updateStrategy=RollingUpdate', CHART)).toBe('');
  });

  test('reverts a bad upgrade of the previous release in one step that replaces only the broken pod', async () => {
    const namespace = 'reverted';
    createNamespace(namespace);
    const helm = async (settings: string, chart: string, ...flags: readonly string[]) =>
      withKubelet(namespace, program!, [...helmArguments(namespace, settings, chart), '--reuse-values', ...flags]);
    const healthyIds = () =>
      plane.kubectl(['get', 'pods', 'confman-0', 'confman-1', '--namespace', namespace, '--output=jsonpath={.items[*].metadata.uid}']);
    const untilLastPodRuns = async (image: string) =>
      until(`the last pod runs ${image}`, async () => {
        await actAsKubelet(namespace);
        const { spec, status } = plane.read('--namespace', namespace, 'pod', 'confman-2') as Pod;
        return spec.containers[0].image === image && status.phase === 'Running';
      });
    const settings = `image.tag=${PREVIOUS_RELEASE},backup.enabled=true,podLabels.team=a,podAnnotations.inject=enabled`;
    expect(await helm(settings, previousChart(), '--wait')).toBe('');
    const before = healthyIds();
    const rollback = ['rollback', 'confman', '--namespace', namespace, '--kubeconfig', plane.kubeconfig, '--wait'];
    for (const revert of [
      async () => withKubelet(namespace, program!, rollback),
      async () => helm(`image.tag=${PREVIOUS_RELEASE},jobs.podAnnotations.inject=disabled`, CHART, '--wait'),
    ]) {
      expect(await helm('image.tag=broken', CHART)).toBe('');
      await untilLastPodRuns('confman:broken');
      expect(await revert()).toBe('');
      await untilLastPodRuns(`confman:${PREVIOUS_RELEASE}`);
      expect(healthyIds()).toBe(before);
    }

    // After OnDelete the last pod may be up to date, so that another one would be replaced first.
    expect(await helm('updateStrategy=OnDelete', CHART)).toBe('');
    plane.report(['pod', 'confman-2', '--namespace', namespace], { conditions: [{ type: 'Ready', status: 'False' }] });
    expect(await helm('updateStrategy=RollingUpdate', CHART)).toContain('pre-upgrade hooks failed');
  });

  test('completes the upgrade check in an empty namespace, where Argo CD runs it before the first sync', async () => {
    createNamespace('argo');
    const hook = execFileSync(program!, ['template', CHART, '--namespace=argo', '--show-only=templates/upgrade-check.yaml']);
    plane.kubectl(['create', '--namespace=argo', '-f', '-'], parse(hook.toString()) as object);
    expect((await podsOf('argo', 1))[0]).not.toHaveProperty('spec.volumes');
    await until('it has ended', async () => {
      await actAsKubelet('argo');
      return listPods('argo')[0]!.status.phase !== 'Pending';
    });
    expect(listPods('argo')).toMatchObject([{ status: { phase: 'Succeeded' } }]);
  });

  test('admits pods without fixed ids, with an account, a priority and labels', async () => {
    createNamespace('own');
    plane.kubectl(['create', 'serviceaccount', 'own', '--namespace=own']);
    plane.kubectl(['create', 'priorityclass', 'high', '--value=9']);
    const settings = 'backup.enabled=true,fixedIds=false,serviceAccountName=own,priorityClassName=high,podLabels.team=a';
    expect(install('own', settings).stderr).toBe('');
    for (const pod of await podsOf('own', 4)) {
      expect(pod).toMatchObject({ metadata: { labels: { team: 'a' } }, spec: { serviceAccountName: 'own', priority: 9 } });
      expect(JSON.stringify(pod)).not.toMatch(/"(?:runAsUser|runAsGroup|fsGroup)"/);
    }
  });

  test('spreads voters over zones, although one zone has far more room', async () => {
    for (const name of ['a1', 'a2', 'a3', 'b1', 'c1']) {
      plane.addMachine(name);
      onTestFinished(() => void plane.kubectl(['cordon', name]));
      plane.kubectl(['label', 'node', name, 'pool=zoned', `topology.kubernetes.io/zone=${name[0]}`]);
      if (!name.startsWith('a')) plane.report(['node', name], { allocatable: { cpu: '260m', memory: '660Mi' } });
    }
    await until('all machines take pods', () => plane.kubectl(['get', 'nodes', '--output=jsonpath={.items[*].spec.taints}']) === '');
    createNamespace('zones');
    expect(await installAndWait('zones', 'nodeSelector.pool=zoned')).toBe('');
    expect(new Set(listPods('zones').map(({ spec }) => spec.nodeName![0])).size).toBe(3);
  });

  test('gives pods on an external log names in the headless Service, without volumes, and keeps the kind of log', async () => {
    createNamespace('named');
    expect(install('named', 'externalLog.existingSecret=log,externalLog.statefulSet=true').stderr).toBe('');
    expect((await podsOf('named', 3))[0]).toMatchObject({ spec: { hostname: 'confman-0', subdomain: 'confman-nodes' } });
    expect(plane.read('--namespace=named', 'pvc')).toMatchObject({ items: [] });
    expect(install('named', 'replicas=3').stderr).toContain('would not move the data');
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
