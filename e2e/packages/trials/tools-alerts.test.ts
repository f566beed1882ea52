/** Evaluates the alert rules with promtool, alone and as several Helm releases in one Prometheus: `npm run test:tools`. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { CHART, DEPLOY } from '../manifests.ts';
import { helmProgram, promtoolProgram } from '../programs.ts';

const [helm, promtool] = [await helmProgram(), await promtoolProgram()];

interface Release {
  readonly namespace: string;
  readonly job: string;
}
interface Rules {
  readonly groups: readonly { readonly name: string; readonly rules: readonly { readonly alert: string }[] }[];
}
/** The values of each series, in promtool's notation. */
type Metrics = Readonly<Record<string, string>>;

const PROD: Release = { namespace: 'prod', job: 'confman' };
const NEIGHBOURS: readonly Release[] = [
  { namespace: 'staging', job: 'confman' },
  { namespace: 'prod', job: 'other' },
];

/** Two hours in steps of a minute. */
const always = (value: number): string => `${value}+0x120`;
const HEALTHY: Metrics = {
  'up{}': always(1),
  'confman_cluster_verdict{verdict="unavailable"}': always(0),
  'confman_cluster_verdict{verdict="healthy"}': always(1),
  'confman_raft_has_leader{group="default"}': always(1),
  'confman_backup_last_success_timestamp_seconds{}': always(0),
};

/** @returns what promtool objects to; nothing if it succeeds */
function failures(...args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(promtool!, args, { encoding: 'utf8' });
  return status === 0 ? '' : `status ${status}: ${stdout}${stderr}`;
}

function rulesOf({ namespace, job }: Release): Rules {
  const args = ['--namespace', namespace, '--set', `monitoring.enabled=true,name=${job}`, '--show-only', 'templates/monitoring.yaml'];
  const documents = execFileSync(helm!, ['template', CHART, ...args], { encoding: 'utf8' }).split(/^---$/m);
  return (parse(documents.find((one) => one.includes('kind: PrometheusRule'))!) as { spec: Rules }).spec;
}

/** Loads the rules of all releases. Returns nothing if exactly these alerts fire, each once and for `PROD`. */
function differences(metrics: Metrics, alerts: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'confman-alerts-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const put = (name: string, content: object): string => {
    writeFileSync(join(folder, name), JSON.stringify(content));
    return join(folder, name);
  };
  const releases = [PROD, ...NEIGHBOURS];
  const series = releases.flatMap((release) =>
    Object.entries(release === PROD ? metrics : HEALTHY).map(([name, values]) => ({
      series: name.replace('{', `{namespace="${release.namespace}",job="${release.job}",instance="a",`),
      values,
    })),
  );
  const firing = {
    expr: 'count by (alertname, namespace, job) (ALERTS{alertstate="firing"})',
    eval_time: '2h',
    exp_samples: alerts.map((name) => ({ labels: `{alertname="${name}",namespace="prod",job="confman"}`, value: 1 })),
  };
  const files = releases.map((release, at) => put(`rules-${at}.yaml`, rulesOf(release)));
  return failures(
    'test',
    'rules',
    put('test.yaml', { rule_files: files, tests: [{ interval: '1m', input_series: series, promql_expr_test: [firing] }] }),
  );
}

test.runIf(promtool !== null)('promtool accepts the alert rules, and their unit tests pass', () => {
  expect(failures('check', 'rules', join(DEPLOY, 'prometheus', 'alerts.yaml'))).toBe('');
  expect(failures('test', 'rules', join(DEPLOY, 'prometheus', 'alerts.test.yaml'))).toBe('');
});

describe.runIf(promtool !== null && helm !== null)('beside healthy releases, a release', () => {
  test('that is healthy has no alert', () => {
    expect(differences(HEALTHY, [])).toBe('');
  });

  test('without a quorum and without backups has its alerts', () => {
    const broken = {
      'up{}': always(1),
      'confman_cluster_verdict{verdict="unavailable"}': always(1),
      'confman_cluster_verdict{verdict="healthy"}': always(0),
      'confman_raft_has_leader{group="default"}': always(0),
      'confman_backup_last_success_timestamp_seconds{}': always(-86_400),
    };
    expect(differences(broken, ['ConfmanUnavailable', 'ConfmanDegraded', 'ConfmanNoLeader', 'ConfmanBackupMissing'])).toBe('');
  });

  test('whose nodes are down has its alerts', () => {
    expect(differences({ 'up{}': always(0) }, ['ConfmanNodeDown', 'ConfmanAllNodesDown'])).toBe('');
  });

  test('whose pods are gone has its alert', () => {
    expect(differences({}, ['ConfmanAllNodesDown'])).toBe('');
  });

  test('reads no series of the others in any rule', () => {
    const expressions = JSON.stringify(rulesOf(PROD), ['groups', 'rules', 'expr']).replaceAll('\\"', '"');
    const selectors = expressions.match(/\b(?:confman_\w+|up\b)(?:\{[^}]*\})?/g)!;
    expect(selectors.filter((selector) => !selector.includes('{namespace="prod",job="confman"'))).toEqual([]);
  });
});
