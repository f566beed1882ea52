/** Installs the Helm chart and the application examples on an API server, at the `restricted` level: `npm run test:kubernetes`. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { until } from '../../cluster/until.ts';
import { DEPLOY } from '../manifests.ts';
import { helmProgram } from '../programs.ts';
import { ControlPlane, hasKubernetes } from './control-plane.ts';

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

function install(namespace: string, settings: string) {
  const args = ['upgrade', '--install', 'confman', join(DEPLOY, 'helm', 'confman'), '--namespace', namespace, '--set', settings];
  return spawnSync(program!, [...args, '--kubeconfig', plane.kubeconfig], { encoding: 'utf8' });
}

describe.runIf(hasKubernetes && program !== null)('Kubernetes', () => {
  beforeAll(async () => {
    plane = await ControlPlane.start();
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
    await podsOf('raft', 4);
    expect(install('raft', 'externalLog.existingSecret=log').stderr).toContain('would not move the data');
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
