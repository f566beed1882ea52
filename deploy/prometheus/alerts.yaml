# Alert rules for Confman, with one scrape job per cluster. Installation: docs/operating/monitoring.md#alerts
# After a change: cp deploy/prometheus/alerts.yaml deploy/helm/confman
groups:
  - name: confman
    rules:
      - alert: ConfmanUnavailable
        expr: min by (job) (confman_cluster_verdict{verdict="unavailable"}) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Writes fail on every node.
          runbook_url: docs/operating/troubleshooting.md#writes-fail
      - alert: ConfmanDegraded
        expr: min by (job) (confman_cluster_verdict{verdict="healthy"}) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The cluster is not healthy.
          runbook_url: docs/operating/troubleshooting.md#status-reasons
      - alert: ConfmanNodeDown
        expr: up{job="confman"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} cannot be scraped.
          runbook_url: docs/operating/troubleshooting.md#a-node-is-down
      - alert: ConfmanAllNodesDown
        expr: absent(up{job="confman"} == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node can be scraped.
          runbook_url: docs/operating/troubleshooting.md#all-nodes-are-down
      - alert: ConfmanNoLeader
        expr: max by (job, group) (confman_raft_has_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Group {{ $labels.group }} has no leader.
          runbook_url: docs/operating/troubleshooting.md#quorum-loss
      - alert: ConfmanPeerUnreachable
        expr: max by (job, code, member) (confman_cluster_reason{code=~"node-unreachable|leader-unreachable"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.member }} has no contact with another node.
          runbook_url: docs/operating/troubleshooting.md#network-partition
      # A single node never tolerates a failure.
      - alert: ConfmanNoFailureTolerance
        expr: max by (job) (confman_cluster_failure_tolerance) == 0 and count by (job) (confman_cluster_failure_tolerance) > 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The next node failure stops writes.
          runbook_url: docs/operating/troubleshooting.md#no-failure-is-tolerated
      - alert: ConfmanMemberChangeUnfinished
        expr: max by (job) (confman_cluster_reason{code=~"member-awaited|member-joining|member-change"})
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: A node was added, but has not joined or does not vote.
          runbook_url: docs/operating/troubleshooting.md#membership-changes
      - alert: ConfmanNodeWouldFormAlone
        expr: max by (job, member) (confman_cluster_reason{code="would-form-alone"})
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: Without its disk, node {{ $labels.member }} could form an empty cluster.
          runbook_url: docs/operating/cluster.md#a-wiped-node
      # Every node reports this, so it also fires if the scrapes of the overloaded one are shed.
      # The range joins recurring overloads. A single one has to last five minutes.
      - alert: ConfmanNodeOverloaded
        expr: max by (job, member) (max_over_time(confman_cluster_reason{code="overloaded"}[10m]))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.member }} sheds or delays new connections, and rollouts wait.
          runbook_url: docs/operating/troubleshooting.md#a-node-is-overloaded
      - alert: ConfmanFrequentElections
        expr: max by (job, group) (changes(confman_raft_term[15m])) > 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The leader of {{ $labels.group }} keeps changing.
          runbook_url: docs/operating/troubleshooting.md#frequent-elections
      - alert: ConfmanWritesStalled
        expr: max by (job, member) (confman_cluster_reason{code="writes-stalled"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The leader {{ $labels.member }} completes no writes.
          runbook_url: docs/operating/troubleshooting.md#writes-are-stalled
      - alert: ConfmanApplyStalled
        expr: max by (job, member) (confman_cluster_reason{code="apply-stalled"})
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.member }} applies no changes, and serves outdated values.
          runbook_url: docs/operating/troubleshooting.md#a-node-applies-nothing
      - alert: ConfmanReplicationLag
        expr: confman_raft_follower_lag_entries > 1000 or confman_raft_commit_index - confman_raft_applied_index > 1000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A replica of {{ $labels.group }} is more than 1000 entries behind.
          runbook_url: docs/operating/troubleshooting.md#replication-lag
      - alert: ConfmanReadReplicaStale
        expr: max by (job, instance) (confman_read_replica_staleness_seconds) > 30
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The read replica {{ $labels.instance }} serves stale data.
          runbook_url: docs/operating/troubleshooting.md#a-read-replica-is-stale
      - alert: ConfmanDiskLow
        expr: confman_disk_free_bytes < 2 * 2^30
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} has less than 2 GiB of free disk space.
          runbook_url: docs/operating/troubleshooting.md#disk-full
      - alert: ConfmanStateNearlyFull
        expr: confman_state_bytes / confman_state_max_bytes > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The state of {{ $labels.instance }} is above 80% of state-bytes-max.
          runbook_url: docs/operating/troubleshooting.md#the-state-is-nearly-full
      - alert: ConfmanStorageFull
        expr: max by (job, member) (confman_cluster_reason{code="storage-full"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Node {{ $labels.member }} is below disk-reserve or above state-bytes-max.
          runbook_url: docs/operating/troubleshooting.md#disk-full
      - alert: ConfmanReplicaQuarantined
        expr: max by (job, member) (confman_cluster_reason{code="replica-quarantined"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A replica on {{ $labels.member }} is corrupt.
          runbook_url: docs/operating/troubleshooting.md#data-corruption
      - alert: ConfmanReplicasDiffer
        expr: max by (job, group) (confman_state_differs) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Replicas of {{ $labels.group }} hold different states.
          runbook_url: docs/operating/troubleshooting.md#replicas-hold-different-states
      - alert: ConfmanReplicaNotCompared
        expr: confman_state_comparisons_missed >= 2
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The replica of {{ $labels.group }} on {{ $labels.instance }} is left out of comparisons.
          runbook_url: docs/operating/troubleshooting.md#a-replica-is-not-compared
      - alert: ConfmanEncryptionKeyMissing
        expr: max by (job, member) (confman_cluster_reason{code=~"encryption-key-missing|encryption-keys-not-reloaded"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Node {{ $labels.member }} lacks an encryption key, or would after a restart.
          runbook_url: docs/operating/troubleshooting.md#an-encryption-key-is-missing
      - alert: ConfmanEncryptionOff
        expr: max by (job) (confman_cluster_reason{code="encryption-off"})
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: A node has an encryption key, but values are stored unencrypted.
          runbook_url: docs/operating/troubleshooting.md#encryption-is-off
      - alert: ConfmanScrubBlocked
        expr: max by (job, member) (confman_cluster_reason{code="scrub-blocked"})
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.member }} cannot erase rewritten or purged values.
          runbook_url: docs/operating/troubleshooting.md#a-scrub-is-blocked
      - alert: ConfmanClockSkew
        expr: max by (job) (confman_cluster_reason{code="clock-ahead"} or increase(confman_clock_ignored_total[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The clocks of the nodes differ.
          runbook_url: docs/operating/troubleshooting.md#clock-skew
      - alert: ConfmanCertificateExpiring
        expr: confman_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The certificate in {{ $labels.setting }} of {{ $labels.instance }} expires within 14 days.
          runbook_url: docs/operating/troubleshooting.md#certificate-expired
      - alert: ConfmanCertificateRefused
        expr: confman_certificate_refused == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The certificate in {{ $labels.setting }} of {{ $labels.instance }} is refused. Fix it before any restart.
          runbook_url: docs/operating/troubleshooting.md#certificate-expired
      - alert: ConfmanApiKeyExpiring
        expr: max by (job) (confman_cluster_reason{code="api-key-expiring"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: An API key that is in use expires soon.
          runbook_url: docs/operating/troubleshooting.md#an-api-key-expires
      # The range remembers the backups of nodes that have restarted since.
      - alert: ConfmanBackupMissing
        expr: time() - max by (job) (max_over_time(confman_backup_last_success_timestamp_seconds[13h])) > 13 * 3600
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: No backup has completed for 13 hours.
          runbook_url: docs/operating/troubleshooting.md#backups-fail
      # Every node reports all webhooks. One that a user has paused raises no alert.
      - alert: ConfmanWebhookFailing
        expr: max by (job) (confman_webhooks{state=~"failing|paused-after-.+"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A webhook delivers no events.
          runbook_url: docs/operating/troubleshooting.md#a-webhook-fails
      - alert: ConfmanProxyInvalid
        expr: max by (job, member) (confman_cluster_reason{code="proxy-invalid"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The outbound proxy of node {{ $labels.member }} is invalid or missing.
          runbook_url: docs/operating/proxies.md#outbound-proxy
  - name: confman-instances
    rules:
      - alert: ConfmanInstancesOnFallback
        expr: sum by (job) (confman_instances_behind{condition="fallback"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Instances run on last known good values, because the published ones fail.
          runbook_url: docs/operating/troubleshooting.md#instances-run-on-last-known-good-values
      - alert: ConfmanRolloutPaused
        expr: max by (job) (confman_rollouts{state="paused"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: A rollout is paused, and waits for a decision.
          runbook_url: docs/operating/troubleshooting.md#a-rollout-is-paused
  - name: confman-external-log
    rules:
      - alert: ConfmanStoreUnreachable
        expr: max by (job) (confman_cluster_reason{code="store-unreachable"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A node cannot reach the external log.
          runbook_url: docs/operating/external-log-troubleshooting.md#store-unreachable
      - alert: ConfmanStoreRefusesWrites
        expr: max by (job) (confman_cluster_reason{code="store-refuses-writes"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The external log refuses writes.
          runbook_url: docs/operating/external-log-troubleshooting.md#store-refuses-writes
      - alert: ConfmanStoreStandbyMissing
        expr: max by (job) (confman_cluster_reason{code="store-standby-missing"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: PostgreSQL is waiting for its synchronous standby.
          runbook_url: docs/operating/external-log-troubleshooting.md#store-standby-missing
      - alert: ConfmanStoreWentBack
        expr: max by (job) (confman_shared_log_went_back or confman_cluster_reason{code="writes-lost"}) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The external log has lost acknowledged writes.
          runbook_url: docs/operating/external-log-troubleshooting.md#store-went-back
      - alert: ConfmanDuplicateNodeName
        expr: max by (job) (confman_cluster_reason{code="duplicate-node-name"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Two nodes have the same name.
          runbook_url: docs/operating/external-log-troubleshooting.md#duplicate-node-name
      - alert: ConfmanStoreIdentityHidden
        expr: max by (job) (confman_cluster_reason{code="store-identity-hidden"})
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The nodes cannot tell the servers of PostgreSQL apart.
          runbook_url: docs/operating/external-log-troubleshooting.md#store-identity-hidden
      - alert: ConfmanStoreOutdated
        expr: max by (job) (confman_cluster_reason{code="store-outdated"})
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: With this release of etcd, a linearizable read can miss the newest writes.
          runbook_url: docs/operating/external-log-troubleshooting.md#store-outdated
