/**
 * Applies the manifests to an API server of Kubernetes, as docs/operating/deployment.md says: `npm run test:release -- kubernetes`. No pod
 * runs here. What its process does is tested by `kubernetes.test.ts`.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { DEPLOY, podProcess } from '../manifests.ts';
import manifest from '../../../package.json' with { type: 'json' };
import { ControlPlane, hasKubernetes } from './control-plane.ts';

interface Pod {
  readonly metadata: { readonly name: string; readonly uid: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly nodeName?: string; readonly containers: readonly [{ readonly image: string }] };
  readonly status: { readonly conditions?: readonly { readonly type: string; readonly status: string; readonly message?: string }[] };
}
interface Endpoint {
  readonly hostname?: string;
  readonly conditions: { readonly ready: boolean };
}
interface Budget {
  readonly expectedPods: number;
  readonly currentHealthy: number;
}
interface Claim {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly volumeName?: string };
}

let plane: ControlPlane;
let folder = '';

const nameOf = ({ metadata }: { metadata: { name: string } }): string => metadata.name;
const isReady = ({ status }: Pod): boolean => status.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') === true;

/** A namespace in which the set of one folder is applied. */
class Installation {
  readonly #name: string;
  readonly #files: string;

  constructor(name: string, files: string) {
    this.#name = name;
    this.#files = join(folder, files);
    const strictest = { 'pod-security.kubernetes.io/enforce': 'restricted', 'pod-security.kubernetes.io/warn': 'restricted' };
    plane.kubectl(['create', '-f', '-'], { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels: strictest } });
  }

  kubectl(...args: string[]): string {
    return plane.kubectl(['--namespace', this.#name, ...args]);
  }
  apply(): string {
    return this.kubectl('apply', '-k', this.#files);
  }
  list(kind: string, ...args: string[]): readonly unknown[] {
    return (plane.read('--namespace', this.#name, kind, ...args) as { items: readonly unknown[] }).items;
  }
  pods = (): readonly Pod[] => (this.list('pods') as readonly Pod[]).toSorted((a, b) => nameOf(a).localeCompare(nameOf(b)));
  pod = (name: string): Pod => this.pods().find((pod) => nameOf(pod) === name)!;
  claims = (): Readonly<Record<string, string | undefined>> =>
    Object.fromEntries((this.list('persistentvolumeclaims') as readonly Claim[]).map((claim) => [nameOf(claim), claim.spec.volumeName]));
  endpoints(service: string): readonly Endpoint[] {
    const slices = this.list('endpointslices', '--selector', `kubernetes.io/service-name=${service}`);
    return (slices as readonly { endpoints: readonly Endpoint[] | null }[]).flatMap(({ endpoints }) => endpoints ?? []);
  }
  budget(): Budget | undefined {
    return (this.list('pdb') as readonly { status?: Budget }[])[0]?.status;
  }

  /** Waits for a pod that has a machine, and is not the one with this id. */
  async scheduled(name: string, before?: string): Promise<Pod> {
    return until(`${name} has a machine`, () => {
      const pod = this.pod(name);
      return pod.metadata.uid !== before && pod.spec.nodeName !== undefined && pod;
    });
  }

  /** Reports that the process of a pod runs, and whether it is ready. */
  report(name: string, ready: boolean): void {
    const status = ready ? 'True' : 'False';
    const podIP = `10.244.0.${Number(name.split('-').at(-1)) + 1}`;
    plane.report(['pod', name, '--namespace', this.#name], {
      phase: 'Running',
      podIP,
      podIPs: [{ ip: podIP }],
      conditions: ['PodScheduled', 'Initialized', 'ContainersReady', 'Ready'].map((type) => ({
        type,
        status: type.endsWith('Ready') ? status : 'True',
      })),
    });
  }

  /** Reports that the process of a pod has ended. */
  end(name: string): void {
    this.kubectl('delete', '--raw', `/api/v1/namespaces/${this.#name}/pods/${name}?gracePeriodSeconds=0`);
  }

  /** Waits until the controllers want to end a pod, and does it. @returns those that they want to end besides, or that are not ready */
  async replace(name: string): Promise<readonly string[]> {
    const { uid } = await until(`${name} is to end`, () => {
      const { metadata } = this.pod(name);
      return metadata.deletionTimestamp !== undefined && metadata;
    });
    const others = this.pods().filter((pod) => nameOf(pod) !== name && (pod.metadata.deletionTimestamp !== undefined || !isReady(pod)));
    this.end(name);
    await this.scheduled(name, uid);
    return others.map(nameOf);
  }

  evict(name: string): string {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace: this.#name } };
    return plane.try(['create', '--raw', `/api/v1/namespaces/${this.#name}/pods/${name}/eviction`, '-f', '-'], eviction).stderr;
  }
}

function addVolume(name: string): void {
  const spec = { capacity: { storage: '20Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: `/volumes/${name}` } };
  plane.kubectl(['create', '-f', '-'], { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec });
}

/** Edits a file of the manifests, as somebody would by hand. */
function edit(file: string, from: string, to: string): void {
  const text = readFileSync(join(folder, file), 'utf8');
  expect(text).toContain(from);
  writeFileSync(join(folder, file), text.replace(from, to));
}

describe.runIf(hasKubernetes)('with an API server of Kubernetes (by micromamba)', () => {
  let installation: Installation;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'confman-manifests-'));
    cpSync(DEPLOY, folder, { recursive: true, filter: (path) => !path.endsWith('/secrets') });
    const made = spawnSync('sh', [join(folder, 'kubernetes', 'make-secrets.sh')], { encoding: 'utf8' });
    if (made.status !== 0) throw new Error(made.stderr);
    plane = await ControlPlane.start();
    for (const number of [1, 2, 3]) plane.addMachine(`machine-${number}`);
    for (const number of [1, 2, 3, 4, 5, 6, 7, 8]) addVolume(`volume-${number}`);
    installation = new Installation('several', 'kubernetes');
  });
  afterAll(async () => {
    await plane.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  test('all objects are accepted without a warning, and to apply them again changes nothing', async () => {
    installation.apply();
    await until('there are three pods', () => installation.pods().length === 3);
    const versions = (): string =>
      installation.kubectl('get', 'secret,service,pdb', '--output=jsonpath={.items[*].metadata.resourceVersion}');
    const generation = (): string => installation.kubectl('get', 'statefulset', 'confman', '--output=jsonpath={.metadata.generation}');
    await until('the budget counts them', () => installation.budget()?.expectedPods === 3);
    const before = [versions(), generation()];
    installation.apply();
    expect([versions(), generation()]).toEqual(before);
  });

  test('each pod gets a machine and a volume of its own, and every file that its settings name', async () => {
    const pods = ['confman-0', 'confman-1', 'confman-2'];
    const machines = await Promise.all(pods.map(async (name) => (await installation.scheduled(name)).spec.nodeName));
    expect(new Set(machines).size).toBe(3);
    expect(Object.keys(installation.claims())).toEqual(pods.map((name) => `data-${name}`));
    expect(new Set(Object.values(installation.claims())).size).toBe(3);
    const [secret] = installation.list('secrets') as readonly { data: Record<string, string> }[];
    const files = Object.values(podProcess('confman-0').env).filter((value) => value.startsWith('/etc/confman/'));
    expect(new Set(files.map((file) => basename(file)))).toEqual(new Set(Object.keys(secret!.data)));
  });

  test('the backup job is accepted, and keeps to the strictest level of Pod Security', () => {
    const applied = installation.kubectl('apply', '-k', join(folder, 'kubernetes-backup'), '--dry-run=server', '--warnings-as-errors');
    expect(applied).toContain('cronjob.batch/confman-backup created');
  });

  test('a pod has its name before it is ready, and gets clients afterwards', async () => {
    const names = ['confman-0', 'confman-1', 'confman-2'];
    for (const name of names) installation.report(name, false);
    const named = (): readonly unknown[] =>
      installation.endpoints('confman-nodes').flatMap(({ hostname, conditions }) => (conditions.ready ? [hostname] : []));
    await until('all have a name', () => named().length === 3);
    expect(new Set(named())).toEqual(new Set(names));
    const served = (): number => installation.endpoints('confman').filter(({ conditions }) => conditions.ready).length;
    await until('the service knows them', () => installation.endpoints('confman').length === 3);
    expect(served()).toBe(0);
    for (const name of names) installation.report(name, true);
    await until('all get clients', () => served() === 3);
  });

  test('a machine that is emptied takes one pod away, and no second one before the first is ready again', async () => {
    await until('one may go', () => installation.evict('confman-0') === '');
    expect(installation.evict('confman-1')).toContain('disruption budget');
    expect(await installation.replace('confman-0')).toEqual([]);
    installation.report('confman-0', true);
    await until('the next one may go', () => installation.evict('confman-1') === '');
    await installation.replace('confman-1');
    installation.report('confman-1', true);
  });

  test('a new version replaces one pod after the other, and waits for a pod that does not get ready', async () => {
    edit('kubernetes/kustomization.yaml', `newTag: ${manifest.version}`, 'newTag: broken');
    installation.apply();
    expect(await installation.replace('confman-2')).toEqual([]);
    installation.report('confman-2', false);
    const updated = (): string => installation.kubectl('get', 'statefulset', 'confman', '--output=jsonpath={.status.updatedReplicas}');
    await until('the controllers have seen it', () => updated() === '1');
    expect(installation.pods().filter(({ metadata }) => metadata.deletionTimestamp !== undefined)).toEqual([]);
    edit('kubernetes/kustomization.yaml', 'newTag: broken', 'newTag: next');
    installation.apply();
    for (const name of ['confman-2', 'confman-1', 'confman-0']) {
      expect(await installation.replace(name)).toEqual([]);
      installation.report(name, true);
    }
    expect(installation.pods().map(({ spec }) => spec.containers[0].image)).toEqual(Array(3).fill('confman:next'));
  });

  test('growing gives the fourth and fifth pod a machine and a volume of their own, and the budget counts them', async () => {
    installation.kubectl('scale', 'statefulset', 'confman', '--replicas', '5');
    edit('kubernetes/nodes.yaml', 'replicas: 3', 'replicas: 5');
    installation.apply();
    const reason = () => installation.pod('confman-4').status.conditions?.[0]?.message;
    await until('there is no machine for them', () => reason()?.includes('anti-affinity'));
    for (const number of [4, 5]) plane.addMachine(`machine-${number}`);
    for (const name of ['confman-3', 'confman-4']) {
      await installation.scheduled(name);
      installation.report(name, true);
    }
    expect(new Set(installation.pods().map(({ spec }) => spec.nodeName)).size).toBe(5);
    await until('the budget counts them', () => installation.budget()?.currentHealthy === 5);
  });

  test('shrinking takes the last pods away, and keeps their volumes until they are deleted', async () => {
    installation.kubectl('scale', 'statefulset', 'confman', '--replicas', '3');
    edit('kubernetes/nodes.yaml', 'replicas: 5', 'replicas: 3');
    installation.apply();
    for (const name of ['confman-4', 'confman-3']) {
      await until(`${name} is to end`, () => installation.pod(name).metadata.deletionTimestamp);
      installation.end(name);
    }
    await until('they are gone', () => installation.pods().length === 3);
    expect(Object.keys(installation.claims())).toHaveLength(5);
    installation.kubectl('delete', 'pvc', 'data-confman-3', 'data-confman-4');
    expect(Object.keys(installation.claims())).toHaveLength(3);
  });

  test('a set that is deleted leaves its volumes, and takes them up when it is applied again', async () => {
    const claims = installation.claims();
    installation.kubectl('delete', '-k', join(folder, 'kubernetes'), '--wait=false');
    for (const name of ['confman-2', 'confman-1', 'confman-0']) {
      await until(`${name} is to end`, () => installation.pod(name).metadata.deletionTimestamp);
      installation.end(name);
    }
    await until('nothing is left', () => installation.pods().length === 0);
    expect(installation.claims()).toEqual(claims);
    installation.apply();
    for (const name of ['confman-0', 'confman-1', 'confman-2']) await installation.scheduled(name);
    expect(installation.claims()).toEqual(claims);
  });

  test('on an external log, three pods are admitted without volumes', async () => {
    const stateless = new Installation('stateless', 'kubernetes-external-log');
    stateless.apply();
    await until('all have a machine', () => stateless.pods().filter(({ spec }) => spec.nodeName !== undefined).length === 3);
    expect([stateless.list('statefulsets'), stateless.claims()]).toEqual([[], {}]);
  });

  test('on a single machine all pods run', async () => {
    for (const number of [2, 3, 4, 5]) plane.kubectl(['cordon', `machine-${number}`]);
    const single = new Installation('single', 'kubernetes-single-machine');
    single.apply();
    for (const name of ['confman-0', 'confman-1', 'confman-2']) expect((await single.scheduled(name)).spec.nodeName).toBe('machine-1');
  });
});
