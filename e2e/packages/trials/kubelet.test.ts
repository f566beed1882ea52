/**
 * Follows the manual's steps for the Helm chart and the examples, under a kubelet and containerd in a virtual machine:
 * `npm run test:vm -- kubelet`. Each test continues where the one before it has ended.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Rollout } from '../../../lib/contract/schemas/rollouts.ts';
import { DEPLOY } from '../manifests.ts';
import { IMAGES } from './vm/images.ts';
import { openLab, startKubernetes } from './vm/kubernetes.ts';
import { eventually, isEmulated, type Lab, NODE_SETTINGS, type Shell } from './vm/lab.ts';
import { blocksOf, printedIn, sectionOf } from './vm/printed.ts';

const install = printedIn('operating/helm.md', 'Install');
const guide = printedIn('guides/kubernetes.md', 'Steps');
const [FORWARD = '', ...CONNECT] = install('port-forward').split('\n');

interface Pod {
  readonly metadata: { readonly name: string; readonly uid: string; readonly deletionTimestamp?: string };
  readonly status: {
    readonly podIP: string;
    readonly containerStatuses: readonly [{ readonly ready: boolean; readonly restartCount: number }];
  };
}

let lab: Lab;

/** A shell in which the CLI is set up as the manual says. */
const sh: Shell = async (script) => lab.sh([...CONNECT.slice(0, -1), script].join('\n'));

async function podsOf(namespace: string, name: string): Promise<readonly Pod[]> {
  const list = await sh(`kubectl -n ${namespace} get pods --selector app.kubernetes.io/name=${name} --output json`);
  return (JSON.parse(list) as { items: readonly Pod[] }).items;
}

/** Starts the forwarding anew, as the manual says after its pod was replaced. kubectl does not always end with the pod. */
async function forwardAgain(): Promise<void> {
  await sh('kill "$(cat forward.pid)" || true');
  await eventually('the port is forwarded', async () =>
    sh('curl -fsS --max-time 60 --cacert "$CONFMAN_CA" "$CONFMAN_ENDPOINT/health/ready" && echo forwarded'),
  );
}

async function untilHealthy(): Promise<void> {
  await eventually('the cluster is healthy', async () => (await sh(CONNECT.at(-1)!)).includes('is healthy; tolerates 1 node failure'));
  // Kubernetes restarts a node that has crashed or failed a probe, which would hide that.
  expect((await podsOf('confman', 'confman')).map(({ status }) => status.containerStatuses[0].restartCount)).toEqual([0, 0, 0]);
}

/**
 * Lengthens the time limits of an example's pods. The limits of a stopping pod's last check and report are fixed, and a starting pod slows
 * all others, also for a while after it is ready. So a deployment starts all new pods, and waits before it stops an old one.
 */
function withLongerLimits(manifest: string): string {
  const pace = [
    'progressDeadlineSeconds: 1800',
    'minReadySeconds: 120',
    'strategy: { rollingUpdate: { maxSurge: 100%, maxUnavailable: 0 } }',
  ];
  return manifest
    .replaceAll(/ timeoutSeconds: \d+,/g, '')
    .replaceAll(/periodSeconds: (\d+)/g, (_, seconds) => `periodSeconds: ${Math.max(10, 3 * Number(seconds))}, timeoutSeconds: 30`)
    .replace(/terminationGracePeriodSeconds: \d+/, 'terminationGracePeriodSeconds: 120')
    .replace('  replicas:', `  ${pace.join('\n  ')}\n$&`);
}

beforeAll(async () => {
  lab = await openLab();
  await startKubernetes(lab);
});
afterAll(async () => {
  const logs = `
    kubectl get pods,events --all-namespaces > ../../logs/events
    kubectl -n confman logs --all-pods --timestamps --tail -1 statefulset/confman > ../../logs/nodes`;
  await lab.sh(logs).catch(() => undefined);
  await lab.close();
});

test('installs the chart, and serves the CLI through a forwarded port', async () => {
  // Loading the console is half of a node's start.
  const settings = { ...NODE_SETTINGS, ...(isEmulated && { CONFMAN_WEB: 'false' }) };
  const extraEnv = JSON.stringify(Object.entries(settings).map(([name, value]) => ({ name, value })));
  // All pods share one processor in proportion to their requests. With less, starting examples would starve the nodes.
  lab.put('values.yaml', `${install('image:')}\nsingleMachine: true\nresources: { requests: { cpu: 150m } }\nextraEnv: ${extraEnv}\n`);
  await lab.sh(`${install('make-secrets.sh')}\n${install('helm install')}`);
  await lab.start('port-forward', `while sleep 1; do ${FORWARD} echo $! > forward.pid; wait; done`);
  await untilHealthy();
  expect(await sh('confman put site/prod greeting hello')).toContain('created');
});

test('upgrades the release once its hook has found every pod ready', async () => {
  const before = await podsOf('confman', 'confman');
  await sh(printedIn('operating/backup.md', 'Scheduled backups')('keys create'));
  await sh('kubectl -n confman create secret generic confman-backup --from-file=backup-key');
  const issuers = /```yaml\n(.*?)```/s.exec(sectionOf('guides/kubernetes.md', 'Steps'))![1]!.replaceAll(/^ {3}/gm, '');
  await sh(`cat >> values.yaml <<EOF\n${issuers}backup: { enabled: true }\nEOF`);
  await sh(guide('helm upgrade').replace(FORWARD, ''));
  await forwardAgain();
  await untilHealthy();
  expect(await sh('kubectl -n confman get events --field-selector reason=Completed')).toContain('job/confman-upgrade-check');
  // Helm deletes the hook with its log. A second run shows that it reaches the pods, because it also succeeds if it finds none.
  const hook = await sh(`
    helm get hooks confman -n confman | kubectl -n confman create -f -
    kubectl -n confman wait --for condition=Complete --timeout 5m job/confman-upgrade-check
    kubectl -n confman logs job/confman-upgrade-check`);
  expect(new Set(hook.match(/confman-\d(?=\S+: ready$)/gm)).size).toBe(3);
  const uids = [...before, ...(await podsOf('confman', 'confman'))].map(({ metadata }) => metadata.uid);
  expect(new Set(uids).size).toBe(6);
  expect(await sh('confman get site/prod greeting')).toBe('hello');
});

test('restores a backup of the CronJob onto new volumes', async () => {
  await sh(`
    confman put site/prod greeting saved
    kubectl -n confman create job first-backup --from=cronjob/confman-backup
    kubectl -n confman wait --for condition=Complete --timeout 15m job/first-backup
    kubectl -n confman patch cronjob confman-backup --patch '{"spec":{"suspend":true}}'
    confman put site/prod greeting lost
    sed -i 's|image: confman$|image: ${IMAGES.confman}|' deploy/kubernetes/restore.yaml`);
  let file = '';
  for (const block of blocksOf('operating/helm.md', 'Restore a backup')) {
    const output = await sh(block.replace('FILE', file));
    if (block.includes('--replicas 1\n')) await forwardAgain();
    if (!block.endsWith('ls /backups')) continue;
    file = output.match(/^\S+\.confman-backup$/gm)!.at(-1)!;
    await sh(`kubectl -n confman cp confman-restore:/backups/${file} copy\nconfman verify-backup copy`);
  }
  await untilHealthy();
  expect(await eventually('a read succeeds', async () => sh('confman get site/prod greeting'))).toBe('saved');
});

// Each example has its own name in place of `shop`. On one emulated processor, both at once make the nodes fail their liveness probes.
describe.each(['run', 'agent'])('the example for %s', (name) => {
  const REPLICAS = 2;
  const shop: Shell = async (script) => sh(script.replaceAll('shop', name).replaceAll('web.yaml', `${name}.yaml`));
  const pods = async () => podsOf(name, 'web');
  const rollout = async () => JSON.parse(await shop('confman rollout status shop/prod --output json')) as Rollout;

  afterAll(async () => shop('kubectl -n shop scale deployment web --replicas 0'));

  async function untilAllServe(value: string): Promise<void> {
    await eventually(`all pods are ready and serve ${value}`, async () => {
      const all = await pods();
      if (all.length !== REPLICAS || !all.every(({ status }) => status.containerStatuses[0].ready)) return false;
      const responses = await Promise.all(all.map(async ({ status }) => sh(`curl -fsS --max-time 60 http://${status.podIP}:8080/`)));
      return responses.every((response) => response === value);
    });
    expect(await shop('confman get shop/prod greeting')).toBe(value);
  }

  test('starts with its service account, and gets a good value', async () => {
    const manifest = readFileSync(join(DEPLOY, 'examples', `${name}.yaml`), 'utf8')
      .replaceAll('shop', name)
      .replace(/image: confman:.*/, `image: ${IMAGES.confman}`)
      .replace('image: web', `image: ${IMAGES.web}${name === 'agent' ? '\n          args: [/app/server, agent/prod]' : ''}`)
      .replace('replicas: 4', `replicas: ${REPLICAS}`);
    lab.put(`${name}.yaml`, isEmulated ? withLongerLimits(manifest) : manifest);
    await shop(guide('access put').replace('put web', `put ${name}`));
    await shop(guide('apply -f').replace('\n', '\nkubectl label namespace shop pod-security.kubernetes.io/enforce=restricted\n'));
    await untilAllServe('hello');
    await shop(guide('--rollout'));
    expect(await rollout()).toMatchObject({ state: 'published', total: REPLICAS });
    await untilAllServe('hi');
  });

  test.for(['crash', 'fill'])('stops the value %s at one pod, which recovers', async (value) => {
    const before = await pods();
    const states = `kubectl -n ${name} get pods --watch --output jsonpath='{.status.containerStatuses[0].*.terminated.reason} '`;
    await lab.start(`${name}-${value}`, states);
    await shop(`confman put shop/prod greeting ${value} --rollout --bake 2m || test $? = 7`);
    // A container that is killed for its memory sends no report.
    const cause = value === 'fill' ? (expect.stringMatching(/^(?:rejected|silent)$/) as string) : 'rejected';
    expect(await rollout()).toMatchObject({ state: 'rolled-back', cause });
    await untilAllServe('hi');
    // A container that has not restarted still has its whole log.
    const spared: string[] = [];
    for (const [at, { metadata, status }] of (await pods()).entries()) {
      expect(metadata.uid).toBe(before[at]!.metadata.uid);
      if (status.containerStatuses[0].restartCount > before[at]!.status.containerStatuses[0].restartCount) continue;
      if (!(await shop(`kubectl -n shop logs ${metadata.name} -c web`)).includes(`greeting: ${value}`)) spared.push(metadata.name);
    }
    expect(spared).toHaveLength(REPLICAS - 1);
    expect(readFileSync(join(lab.dir, 'logs', `${name}-${value}`), 'utf8').includes('OOMKilled')).toBe(value === 'fill');
  });

  test('completes a rollout during which a deployment replaces all pods', async () => {
    await shop('confman put shop/prod greeting welcome --rollout --bake manual --wait 0 || test $? = 9');
    await eventually('a pod has accepted the value', async () => (await rollout()).stages[0]?.accepted === 1);
    const before = await pods();
    await lab.start(
      `${name}-old-pods`,
      `kubectl -n ${name} logs --follow --all-pods --all-containers --max-log-requests 8 --timestamps deployment/web`,
    );
    await shop('kubectl -n shop rollout restart deployment web\nkubectl -n shop rollout status deployment web');
    await eventually('the old pods are gone', async () =>
      (await pods()).every((pod) => before.every(({ metadata }) => metadata.uid !== pod.metadata.uid)),
    );
    expect(await shop('confman get shop/prod greeting')).toBe('hi');
    const ended = await eventually('the rollout has ended', async () => {
      const now = await rollout();
      if (now.state === 'published' || now.state === 'rolled-back') return now;
      await shop(`confman rollout ${now.state === 'paused' ? 'resume' : 'advance'} shop/prod`);
      return false;
    });
    expect(ended).toMatchObject({ state: 'published' });
    await untilAllServe('welcome');
  });
});
