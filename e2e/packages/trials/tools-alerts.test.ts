/** Evaluates the alert rules with promtool, alone and as several Helm releases in one Prometheus: `npm run test:release -- tools`. */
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

/** In steps of a minute. */
const always = (value: number): string => `${value}+0x150`;
const HEALTHY: Metrics = {
  'up{}': always(1),
  'confman_cluster_verdict{verdict="unavailable"}': always(0),
  'confman_cluster_verdict{verdict="healthy"}': always(1),
  'confman_raft_has_leader{group="default"}': always(1),
  'confman_backup_last_success_timestamp_seconds{}': always(0),
};

/** A value for two hours, and then another. */
const fault = (bad: number, good = 0): string => `${bad}+0x120 ${good}+0x30`;
const reason = (code: string): Metrics => ({ [`confman_cluster_reason{code="${code}",member="n1"}`]: '1+0x120 stale' });

/** The cause of each alert, as the nodes export it. */
const CAUSES: Readonly<Record<string, Metrics>> = {
  Unavailable: { 'confman_cluster_verdict{verdict="unavailable"}': fault(1) },
  Degraded: { 'confman_cluster_verdict{verdict="healthy"}': fault(0, 1) },
  NodeDown: { 'up{pod="other"}': fault(0, 1) },
  AllNodesDown: { 'up{}': '_x121 1+0x30' },
  NoLeader: { 'confman_raft_has_leader{group="default"}': fault(0, 1) },
  PeerUnreachable: reason('node-unreachable'),
  NoFailureTolerance: Object.fromEntries(['a', 'b'].map((pod) => [`confman_cluster_failure_tolerance{pod="${pod}"}`, fault(0, 1)])),
  MemberChangeUnfinished: reason('member-awaited'),
  NodeWouldFormAlone: reason('would-form-alone'),
  NodeOverloaded: reason('overloaded'),
  FrequentElections: { 'confman_raft_term{group="default"}': '1+1x120 121+0x30' },
  WritesStalled: reason('writes-stalled'),
  ApplyStalled: reason('apply-stalled'),
  ReplicationLag: { 'confman_raft_follower_lag_entries{group="default"}': fault(5000) },
  ReadReplicaStale: { 'confman_read_replica_staleness_seconds{}': fault(60) },
  DiskLow: { 'confman_disk_free_bytes{}': fault(1e9, 1e10) },
  StateNearlyFull: { 'confman_state_bytes{}': fault(90, 10), 'confman_state_max_bytes{}': always(100) },
  StorageFull: reason('storage-full'),
  ReplicaQuarantined: reason('replica-quarantined'),
  ReplicasDiffer: { 'confman_state_differs{group="default"}': fault(1) },
  ReplicaNotCompared: { 'confman_state_comparisons_missed{group="default"}': fault(2) },
  EncryptionKeyMissing: reason('encryption-key-missing'),
  EncryptionOff: reason('encryption-off'),
  ScrubBlocked: reason('scrub-blocked'),
  ClockSkew: reason('clock-ahead'),
  CertificateExpiring: { 'confman_certificate_expiry_timestamp_seconds{setting="tls-cert"}': fault(86_400, 1e8) },
  CertificateRefused: { 'confman_certificate_refused{setting="tls-cert"}': fault(1, 0) },
  ApiKeyExpiring: reason('api-key-expiring'),
  BackupMissing: { 'confman_backup_last_success_timestamp_seconds{}': fault(-86_400, 7200) },
  WebhookFailing: { 'confman_webhooks{state="failing"}': fault(1) },
  ProxyInvalid: reason('proxy-invalid'),
  InstancesOnFallback: { 'confman_instances_behind{condition="fallback"}': fault(2) },
  RolloutPaused: { 'confman_rollouts{state="paused"}': fault(1) },
  StoreUnreachable: reason('store-unreachable'),
  StoreRefusesWrites: reason('store-refuses-writes'),
  StoreStandbyMissing: reason('store-standby-missing'),
  StoreWentBack: { 'confman_shared_log_went_back{}': fault(1) },
  DuplicateNodeName: reason('duplicate-node-name'),
  StoreIdentityHidden: reason('store-identity-hidden'),
  StoreOutdated: reason('store-outdated'),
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
function differences(metrics: Metrics, alerts: readonly string[], time = '2h'): string {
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
    eval_time: time,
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

  test('of one node has no alert for the failures that it cannot tolerate', () => {
    expect(differences({ ...HEALTHY, 'confman_cluster_failure_tolerance{}': always(0) }, [])).toBe('');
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

  test('has a cause in this test for every alert', () => {
    const alerts = rulesOf(PROD).groups.flatMap(({ rules }) => rules.map(({ alert }) => alert.replace('Confman', '')));
    expect(Object.keys(CAUSES)).toEqual(alerts);
  });

  test.each(Object.entries(CAUSES))('raises %s alone, and clears it when the cause ends', (name, cause) => {
    const metrics = { ...HEALTHY, ...cause };
    expect([differences(metrics, [`Confman${name}`]), differences(metrics, [], '145m')]).toEqual(['', '']);
  });

  test('reads no series of the others in any rule', () => {
    const expressions = JSON.stringify(rulesOf(PROD), ['groups', 'rules', 'expr']).replaceAll('\\"', '"');
    const selectors = expressions.match(/\b(?:confman_\w+|up\b)(?:\{[^}]*\})?/g)!;
    expect(selectors.filter((selector) => !selector.includes('{namespace="prod",job="confman"'))).toEqual([]);
  });
});
