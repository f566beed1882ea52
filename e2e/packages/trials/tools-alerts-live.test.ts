/** Causes each alert on real processes under a real Prometheus, follows its runbook, and sees it clear: `npm run test:release -- tools`. */
import { afterAll, describe, expect, onTestFailed, test } from 'vitest';
import { hasPostgres } from '../../../server/external-log/testing/postgres-server.ts';
import * as incidents from './alert-incidents.ts';
import { onPostgres, type Site } from './alert-sites.ts';
import * as warnings from './alert-warnings.ts';
import { ALERTS, hasPrometheus } from './prometheus.ts';

/** The incidents that raise each alert, or the reason why no test can cause one. Neighbours share a cluster where they can. */
const CAUSES: Readonly<Record<string, readonly incidents.Incident[] | string>> = {
  // Critical
  EncryptionKeyMissing: [incidents.keyOnlyInMemory, incidents.keyMissing],
  StoreUnreachable: [incidents.storeDown],
  StoreRefusesWrites: [incidents.rightRevoked],
  StoreStandbyMissing: [incidents.standbyMissing],
  StoreWentBack: [incidents.olderCopy],
  Unavailable: [incidents.quorumLoss],
  NoLeader: [incidents.quorumLoss],
  AllNodesDown: [incidents.allDown],
  WritesStalled: [incidents.leaderStalls],
  StorageFull: [incidents.diskFull],
  ReplicaQuarantined: [incidents.stateCorrupt],
  ReplicasDiffer: [incidents.stateEdited],
  // Warnings
  Degraded: [incidents.nodeDown],
  NodeDown: [incidents.nodeDown],
  NoFailureTolerance: [warnings.voterDemoted],
  MemberChangeUnfinished: [warnings.memberNeverStarts],
  PeerUnreachable: [incidents.partition, incidents.brokenLink],
  NodeOverloaded: [incidents.connectionsLeak],
  ApplyStalled: [incidents.followerStalls],
  ReplicationLag: [incidents.appendsLag, incidents.applyLags],
  DiskLow: [incidents.diskLow],
  ScrubBlocked: [incidents.scrubBlocked],
  ClockSkew: [incidents.clockSkewed, incidents.clockIgnored],
  FrequentElections: [incidents.starvedLeaders],
  ReadReplicaStale: [incidents.replicaCutOff],
  NodeWouldFormAlone: [warnings.founderKeepsSettings],
  DuplicateNodeName: [incidents.sameName],
  StoreIdentityHidden: [warnings.identityHidden],
  StoreOutdated: 'its fix needs two releases of etcd; e2e/faults/status-advice-changes.test.ts causes and clears its reason',
  ProxyInvalid: [warnings.proxyMissing],
  WebhookFailing: [warnings.receiverFails],
  RolloutPaused: [warnings.rolloutForgotten],
  StateNearlyFull: [warnings.stateGrows],
  ReplicaNotCompared: [warnings.comparisonsMissed],
  BackupMissing: [incidents.noBackup],
  InstancesOnFallback: [incidents.badWrite],
  CertificateRefused: [incidents.certificateRefused],
  CertificateExpiring: [incidents.certificateExpires],
  EncryptionOff: [incidents.keyNotActivated],
  ApiKeyExpiring: [incidents.apiKeyExpires],
};

test('every alert has a row', () => {
  expect(Object.keys(CAUSES).toSorted()).toEqual(ALERTS.toSorted());
});

const pairs = Object.entries(CAUSES).flatMap(([alert, row]) =>
  typeof row === 'string' ? [] : row.map((incident) => ({ alert, incident })),
);
const cases = [...new Set(pairs.map(({ incident }) => incident))].map((incident) => ({
  ...incident,
  alerts: pairs.filter((pair) => pair.incident === incident).map(({ alert }) => alert),
}));

/** The alerts that a healthy cluster does not have. Most of these clusters never get a backup, and some have two nodes, or grew from one. */
const FAULTS = ALERTS.filter((alert) => !['BackupMissing', 'NoFailureTolerance', 'NodeWouldFormAlone'].includes(alert));

describe.runIf(hasPrometheus)('an alert fires, and clears after the advised fix', () => {
  const cleanups: (() => unknown)[] = [];
  let current: { readonly open: incidents.Incident['open']; readonly site: Site } | null = null;

  async function close(): Promise<void> {
    current = null;
    for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
  }
  afterAll(close);

  for (const { title, open, cause, alerts } of cases)
    test.runIf(hasPostgres || open !== onPostgres)(`${alerts.join(', ')}: ${title}`, async () => {
      // The next incident must not inherit this one's fault.
      onTestFailed(close);
      if (current?.open !== open) {
        await close();
        current = { open, site: await open((cleanup) => cleanups.push(cleanup)) };
        await current.site.prometheus.clears(FAULTS);
      }
      const { site } = current;
      const { labels, fix, tidy } = await cause(site);
      for (const alert of alerts) await site.prometheus.fires(alert, labels);
      await fix();
      await site.prometheus.clears(alerts);
      await tidy?.();
      await site.prometheus.clears([...FAULTS, ...alerts]);
      expect(site.nodes.filter(({ isRunning }) => !isRunning).map(({ output }) => output)).toEqual([]);
    });
});
