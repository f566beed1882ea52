/** Checks the Helm chart with Helm, and compares it with the Kustomize folders. */
import { spawnSync } from 'node:child_process';
import { cpSync, lstatSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import manifest from '../../package.json' with { type: 'json' };
import { CHART, DEPLOY, documents, nodeEnvironment, podOf, type PodSpec, processOf, type Resource } from './manifests.ts';
import { helmProgram } from './programs.ts';
import { runUpgradeCheck } from './upgrade-check.ts';

const program = await helmProgram();

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'confman-chart-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function helm(command: string, ...settings: readonly string[]) {
  return spawnSync(program!, [command, CHART, ...settings.flatMap((one) => ['--set', one])], {
    encoding: 'utf8',
  });
}

function rendered(...settings: readonly string[]): readonly Resource[] {
  const { status, stdout, stderr } = helm('template', ...settings);
  expect(status, stderr).toBe(0);
  return parseAllDocuments(stdout).map((document) => document.toJS() as Resource);
}

interface JobSpec {
  readonly template: { readonly metadata: unknown; readonly spec: PodSpec };
  readonly jobTemplate?: { readonly spec: JobSpec };
}

/** Returns the pod templates of the Jobs and CronJobs. The upgrade check is the last. */
function jobPods(...settings: readonly string[]): readonly JobSpec['template'][] {
  const resources = rendered(...settings) as readonly (Resource & { readonly spec: JobSpec })[];
  return resources.filter(({ kind }) => kind.endsWith('Job')).map(({ spec }) => (spec.jobTemplate?.spec ?? spec).template);
}

/** By kind and name, without the labels and image tags that Kustomize adds, and without the order of variables. */
function comparable(resources: readonly unknown[]): unknown {
  const named = (resources as readonly Resource[]).map(({ metadata, ...rest }) => [`${rest.kind} ${metadata.name}`, rest]);
  const text = JSON.stringify(Object.fromEntries(named), (key, value: unknown) => {
    if (key === 'env') return Object.fromEntries((value as { name: string }[]).map((one) => [one.name, one]));
    return key === 'image' && value === 'confman' ? `confman:${manifest.version}` : value;
  });
  return JSON.parse(text);
}

describe.runIf(program !== null)('the Helm chart', () => {
  const shared = ['kubernetes/services.yaml', 'kubernetes/disruption.yaml'];
  const everything = ['backup.enabled=true', 'monitoring.enabled=true', 'tlsSecret=tls', 'encryption.existingSecret=keys'];

  test.each([
    [[], ['kubernetes/nodes.yaml']],
    [['externalLog.existingSecret=confman-log'], ['kubernetes-external-log/nodes.yaml']],
    [['backup.enabled=true'], ['kubernetes/nodes.yaml', 'kubernetes-backup/backup.yaml']],
  ])('with %j has what Kustomize makes of %j', (settings, files) => {
    // Only Helm has hooks, and waits for the claim that a Job binds.
    expect(comparable(rendered(...settings).filter(({ kind }) => kind !== 'Job'))).toEqual(
      comparable([...files, ...shared].flatMap(documents)),
    );
  });

  test('passes lint, and refuses values that would do nothing or cannot work', () => {
    for (const settings of [[], everything]) expect(helm('lint', ...settings).status).toBe(0);
    expect(helm('template', 'encryption.enabled=true').stderr).toContain('enabled');
    expect(helm('template', 'enabled=false').stderr).toContain('parent chart');
    expect(helm('template', 'replicas=1').stderr).toContain('needs at least 3');
  });

  test('works as a dependency with a condition', () => {
    const parent = temporaryFolder();
    cpSync(CHART, join(parent, 'charts', 'confman'), { recursive: true });
    const dependencies = [{ name: 'confman', version: manifest.version, condition: 'confman.enabled' }];
    writeFileSync(join(parent, 'Chart.yaml'), JSON.stringify({ apiVersion: 'v2', name: 'parent', version: '1.0.0', dependencies }));
    const { stdout, stderr } = spawnSync(program!, ['template', parent, '--set', 'confman.enabled=true'], { encoding: 'utf8' });
    expect(stdout, stderr).toContain('kind: StatefulSet');
  });

  test('renders without the defaults that null deletes', () => {
    const optional = ['resources', 'extraEnv', 'trustedIssuers', 'nodeSelector', 'tolerations', 'podAnnotations', 'monitoring.labels'];
    const resources = rendered(...everything, ...optional.map((name) => `${name}=null`));
    expect(podOf(resources).containers[0]).toHaveProperty('resources', {});
  });

  test('defers the finalization by a variable', () => {
    const containerOf = (...settings: readonly string[]) => podOf(rendered(...settings)).containers[0];
    const [usual, deferred] = [containerOf(), containerOf('autoFinalize=false')];
    expect(deferred).toEqual({ ...usual, env: [...usual.env, { name: 'CONFMAN_AUTO_FINALIZE', value: 'false' }] });
  });

  test('lets extraEnv replace its variables, and refer to earlier ones', () => {
    const extra = {
      DOMAIN: 'example',
      CONFMAN_PUBLIC_URL: 'https://$(POD_NAMESPACE).$(DOMAIN)',
      NODES_DOMAIN: 'own',
      CONFMAN_LISTEN: 'own:6100',
    };
    const settings = Object.entries(extra).map(([name, value], at) => `extraEnv[${at}].name=${name},extraEnv[${at}].value=${value}`);
    const [container] = podOf(rendered(...settings)).containers;
    const names = container.env.map(({ name }) => name);
    expect(names).toEqual([...new Set(names)]);
    expect(nodeEnvironment(processOf(container, 'confman-0'))).toMatchObject({
      CONFMAN_PUBLIC_URL: 'https://default.example',
      CONFMAN_ADVERTISE_PEER: 'confman-0.own:6101',
      CONFMAN_LISTEN: 'own:6100',
    });
  });

  test.each([
    ['all are ready', true, [200, 200, 200]],
    ['none exists', true, []],
    ['one is not ready', false, [503, 200, 200]],
    ['one has no machine', false, [200, null, 200]],
    ['only the first to be replaced is not ready', true, [200, 200, 503]],
    ['only the first to be replaced has no machine', true, [200, 200]],
    ['two are not ready', false, [200, 503, 503]],
    ['only the first to be replaced exists', false, [null, null, 503]],
    ['the last one serves reads', false, [503]],
    ['none can be reached', false, [0, 0, 0]],
  ])('checks the pods before an upgrade: %s', async (_, passed, statuses) => {
    const pods = statuses.flatMap((status, at) => (status === null ? [] : [[`confman-${at}`, status] as const]));
    const result = await runUpgradeCheck(jobPods()[0]!.spec, Object.fromEntries(pods));
    expect([result.passed, result.output.includes('updateStrategy=OnDelete')]).toEqual([passed, !passed]);
  });

  test.each([
    ['serves reads, so that Kubernetes may not wait for it', { 'confman-2': 503, 'confman-2/health/readable': 200 }],
    ['may be reachable for its kubelet', { 'confman-2': 0 }],
    ['is followed by pods that the upgrade removes', { 'confman-2': 503, 'confman-3': 200, 'confman-4': 200 }],
  ])('refuses an upgrade under Argo CD if the last pod is not ready and %s', async (_, pods) => {
    expect(await runUpgradeCheck(jobPods()[0]!.spec, { 'confman-0': 200, 'confman-1': 200, ...pods })).toMatchObject({ passed: false });
  });

  test('refuses to replace the only pod while it is not ready, because it may still serve reads', async () => {
    const [check] = jobPods('externalLog.existingSecret=log,externalLog.statefulSet=true,replicas=1');
    expect(await runUpgradeCheck(check!.spec, { 'confman-0': 503 })).toMatchObject({ passed: false });
  });

  test('does not take a failure of DNS for missing pods, and says how to skip the check', async () => {
    const { passed, output } = await runUpgradeCheck(jobPods()[0]!.spec, {}, [], 'EAI_AGAIN');
    expect([passed, output.trim().split('\n').at(-1)]).toEqual([false, expect.stringMatching(/^DNS .*upgradeCheck: false/)]);
  });

  test('annotates the Service of clients, and not the headless one', () => {
    const services = rendered('service.annotations.balancer=internal').filter(({ kind }) => kind === 'Service');
    expect(services[0]).not.toHaveProperty('metadata.annotations');
    expect(services[1]).toMatchObject({ metadata: { name: 'confman', annotations: { balancer: 'internal' } } });
    expect(helm('template', 'service=null').status).toBe(0);
  });

  test('retries the upgrade check after a reset connection and after an error', async () => {
    const pods = { 'confman-0': 200, 'confman-1': 200, 'confman-2': 200 };
    expect(await runUpgradeCheck(jobPods()[0]!.spec, pods, [0, 503])).toMatchObject({ passed: true });
  });

  test("gives the pods of all Jobs their own annotations and labels, in place of the nodes'", () => {
    const nodes = 'backup.enabled=true,podAnnotations.inject=enabled,podAnnotations.scrape=yes,podLabels.mesh=on';
    const metadata = (settings: string) => jobPods(nodes, settings).map((pod) => pod.metadata);
    const [backup, check] = ['backup', 'upgrade-check'].map((name) => ({ 'app.kubernetes.io/name': `confman-${name}` }));
    expect(metadata('jobs.podAnnotations.inject=disabled,jobs.podLabels.team=a')).toEqual(
      [backup, backup, check].map((name) => ({ labels: { ...name, team: 'a' }, annotations: { inject: 'disabled' } })),
    );
    expect(metadata('jobs=null')).toEqual([
      { labels: { ...backup, mesh: 'on' } },
      { labels: { ...backup, mesh: 'on' } },
      { labels: { ...check, mesh: 'on' }, annotations: { inject: 'enabled', scrape: 'yes' } },
    ]);
    expect(helm('template', String.raw`jobs.podLabels.app\.kubernetes\.io/name=confman`).stderr).toContain('set name instead');
  });

  test('tells Helm and Argo CD to keep the volume of backups', () => {
    expect(rendered('backup.enabled=true').find(({ kind }) => kind === 'PersistentVolumeClaim')).toHaveProperty('metadata.annotations', {
      'helm.sh/resource-policy': 'keep',
      'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
    });
  });

  test('adds security contexts and affinity to its own, and keeps the label of its selector', () => {
    const required = 'requiredDuringSchedulingIgnoredDuringExecution';
    const contexts = 'podSecurityContext.runAsUser=1000680000,securityContext.readOnlyRootFilesystem=false';
    const placement = `affinity.podAntiAffinity.${required}[0].topologyKey=rack,topologySpreadConstraints[0].topologyKey=row`;
    expect(podOf(rendered(contexts, placement))).toMatchObject({
      securityContext: { runAsUser: 1_000_680_000, runAsNonRoot: true },
      containers: [{ securityContext: { readOnlyRootFilesystem: false, allowPrivilegeEscalation: false } }],
      affinity: { podAntiAffinity: { [required]: [{ topologyKey: 'rack' }, { topologyKey: 'kubernetes.io/hostname' }] } },
      topologySpreadConstraints: [{ topologyKey: 'row', labelSelector: { matchLabels: { 'app.kubernetes.io/name': 'confman' } } }],
    });
    expect(helm('template', String.raw`podLabels.app\.kubernetes\.io/name=x`).stderr).toContain('set name instead');
  });

  test.each([
    ['externalLog.statefulSet=true', 'confman-0.confman-nodes.default.svc:6101'],
    ['extraEnv[0].name=CONFMAN_ADVERTISE_PEER,extraEnv[0].value=own:6101', 'own:6101'],
  ])('on an external log with %s advertises %s', (setting, peer) => {
    const env = nodeEnvironment(processOf(podOf(rendered('externalLog.existingSecret=log', setting)).containers[0], 'confman-0'));
    expect([env['CONFMAN_ADVERTISE_PEER'], env['CONFMAN_INITIAL_CLUSTER']]).toEqual([peer, undefined]);
  });

  test('mounts every file that its settings name', () => {
    const set = JSON.stringify(rendered(...everything, 'trustedIssuers[0].issuer=https://i').find(({ kind }) => kind === 'StatefulSet'));
    const folders = new Set(set.match(/(?<=\/etc\/)confman[\w-]*(?=\/)/g));
    expect([...folders].toSorted()).toEqual(['confman', 'confman-encryption', 'confman-issuers', 'confman-tls']);
    for (const folder of folders) expect(set).toContain(`"mountPath":"/etc/${folder}"`);
  });

  test('has every alert, with its runbook', () => {
    const rule = rendered('monitoring.enabled=true', 'monitoring.runbookBase=https://x/').find(({ kind }) => kind === 'PrometheusRule');
    const withoutExpressions = JSON.stringify(documents('prometheus/alerts.yaml')[0], (key, value: unknown) =>
      key === 'expr' ? undefined : value,
    );
    expect(rule).toMatchObject({ spec: JSON.parse(withoutExpressions.replaceAll('"runbook_url":"', '$&https://x/')) as unknown });
  });

  test('works as a copy without symbolic links, and fails without its alerts', () => {
    const copy = join(temporaryFolder(), 'confman');
    cpSync(CHART, copy, { recursive: true, filter: (path) => !lstatSync(path).isSymbolicLink() });
    const template = () => spawnSync(program!, ['template', copy, '--set', 'monitoring.enabled=true'], { encoding: 'utf8' });
    expect(template().stdout).toContain('ConfmanUnavailable');
    rmSync(join(copy, 'alerts.yaml'));
    expect(template().stderr).toContain('alerts.yaml is missing');
  });
});

test('the chart has the current alerts', () => {
  const [copy, original] = [CHART, join(DEPLOY, 'prometheus')].map((folder) => readFileSync(join(folder, 'alerts.yaml'), 'utf8'));
  expect(copy, 'run: cp deploy/prometheus/alerts.yaml deploy/helm/confman').toBe(original);
});
