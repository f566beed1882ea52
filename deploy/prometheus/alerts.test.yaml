# Unit tests of the rules that aggregate over nodes or time: promtool test rules alerts.test.yaml
rule_files: [alerts.yaml]
tests:
  # One partitioned node is no outage. From minute 10 on, all nodes are unavailable.
  - interval: 1m
    input_series:
      - { series: 'confman_cluster_verdict{job="confman",instance="a",verdict="unavailable"}', values: 1+0x20 }
      - { series: 'confman_cluster_verdict{job="confman",instance="b",verdict="unavailable"}', values: 0+0x9 1+0x10 }
    alert_rule_test:
      - { eval_time: 9m, alertname: ConfmanUnavailable }
      - eval_time: 12m
        alertname: ConfmanUnavailable
        exp_alerts:
          - exp_labels: { job: confman, severity: critical }
            exp_annotations:
              summary: Writes fail on every node.
              runbook_url: docs/operating/troubleshooting.md#writes-fail
  # A node sends a backup after five hours, and restarts an hour later.
  - interval: 1h
    input_series:
      - { series: 'confman_backup_last_success_timestamp_seconds{job="confman",instance="a"}', values: 0+0x4 18000 0+0x20 }
    alert_rule_test:
      - { eval_time: 17h, alertname: ConfmanBackupMissing }
      - eval_time: 19h
        alertname: ConfmanBackupMissing
        exp_alerts:
          - exp_labels: { job: confman, severity: warning }
            exp_annotations:
              summary: No backup has completed for 13 hours.
              runbook_url: docs/operating/troubleshooting.md#backups-fail
  # Other writes have taken the places of the lost ones, so the store no longer looks short.
  - interval: 1m
    input_series:
      - { series: 'confman_shared_log_went_back{job="confman",instance="a"}', values: 0+0x5 }
      - { series: 'confman_cluster_reason{job="confman",instance="a",code="writes-lost",member="a"}', values: 1+0x5 }
    alert_rule_test:
      - eval_time: 3m
        alertname: ConfmanStoreWentBack
        exp_alerts:
          - exp_labels: { job: confman, severity: critical }
            exp_annotations:
              summary: The external log has lost acknowledged writes.
              runbook_url: docs/operating/external-log-troubleshooting.md#store-went-back
  # n1 is overloaded briefly every five minutes, and n2 once.
  - interval: 1m
    input_series:
      - series: 'confman_cluster_reason{job="confman",instance="a",code="overloaded",member="n1"}'
        values: 1 stale _x3 1 stale _x3 1 stale _x3 1 stale
      - { series: 'confman_cluster_reason{job="confman",instance="a",code="overloaded",member="n2"}', values: 1+0x3 stale }
    alert_rule_test:
      - { eval_time: 12m, alertname: ConfmanNodeOverloaded }
      - eval_time: 15m
        alertname: ConfmanNodeOverloaded
        exp_alerts:
          - exp_labels: { job: confman, member: n1, severity: warning }
            exp_annotations:
              summary: Node n1 sheds or delays new connections, and rollouts wait.
              runbook_url: docs/operating/troubleshooting.md#a-node-is-overloaded
      - { eval_time: 26m, alertname: ConfmanNodeOverloaded }
  # A webhook fails briefly. From minute 20 on it fails for good, and pauses itself. Another one was paused by a user.
  - interval: 1m
    input_series:
      - { series: 'confman_webhooks{job="confman",instance="a",state="failing"}', values: 1+0x9 0+0x9 1+0x9 0+0x20 }
      - { series: 'confman_webhooks{job="confman",instance="b",state="paused-after-410"}', values: 0+0x29 1+0x9 0+0x10 }
      - { series: 'confman_webhooks{job="confman",instance="a",state="paused"}', values: 1+0x50 }
    alert_rule_test:
      - { eval_time: 34m, alertname: ConfmanWebhookFailing }
      - eval_time: 35m
        alertname: ConfmanWebhookFailing
        exp_alerts:
          - exp_labels: { job: confman, severity: warning }
            exp_annotations:
              summary: A webhook delivers no events.
              runbook_url: docs/operating/troubleshooting.md#a-webhook-fails
      - { eval_time: 40m, alertname: ConfmanWebhookFailing }
  # Two nodes have the group of a paused rollout, and one of them stops.
  - interval: 1m
    input_series:
      - { series: 'confman_rollouts{job="confman",instance="a",state="paused"}', values: 1+0x9 stale }
      - { series: 'confman_rollouts{job="confman",instance="b",state="paused"}', values: 1+0x30 0 }
      - { series: 'confman_rollouts{job="confman",instance="c",state="paused"}', values: 0+0x31 }
      - { series: 'confman_rollouts{job="confman",instance="c",state="running"}', values: 1+0x31 }
    alert_rule_test:
      - { eval_time: 29m, alertname: ConfmanRolloutPaused }
      - eval_time: 30m
        alertname: ConfmanRolloutPaused
        exp_alerts:
          - exp_labels: { job: confman, severity: warning }
            exp_annotations:
              summary: A rollout is paused, and waits for a decision.
              runbook_url: docs/operating/troubleshooting.md#a-rollout-is-paused
      - { eval_time: 31m, alertname: ConfmanRolloutPaused }
  # Each node is judged by its own limit.
  - interval: 1m
    input_series:
      - { series: 'confman_state_bytes{job="confman",instance="a"}', values: 80+0x19 81+0x10 }
      - { series: 'confman_state_max_bytes{job="confman",instance="a"}', values: 100+0x30 }
      - { series: 'confman_state_bytes{job="confman",instance="b"}', values: 81+0x30 }
      - { series: 'confman_state_max_bytes{job="confman",instance="b"}', values: 200+0x30 }
    alert_rule_test:
      - { eval_time: 29m, alertname: ConfmanStateNearlyFull }
      - eval_time: 30m
        alertname: ConfmanStateNearlyFull
        exp_alerts:
          - exp_labels: { job: confman, instance: a, severity: warning }
            exp_annotations:
              summary: The state of a is above 80% of state-bytes-max.
              runbook_url: docs/operating/troubleshooting.md#the-state-is-nearly-full
  # One replica of a node misses every comparison, and the other a single one.
  - interval: 1m
    input_series:
      - { series: 'confman_state_comparisons_missed{job="confman",instance="a",group="large"}', values: 1+0x11 2+0x11 3+0x11 0 }
      - { series: 'confman_state_comparisons_missed{job="confman",instance="a",group="default"}', values: 1+0x36 }
    alert_rule_test:
      - { eval_time: 26m, alertname: ConfmanReplicaNotCompared }
      - eval_time: 27m
        alertname: ConfmanReplicaNotCompared
        exp_alerts:
          - exp_labels: { job: confman, instance: a, group: large, severity: warning }
            exp_annotations:
              summary: The replica of large on a is left out of comparisons.
              runbook_url: docs/operating/troubleshooting.md#a-replica-is-not-compared
      - { eval_time: 36m, alertname: ConfmanReplicaNotCompared }
