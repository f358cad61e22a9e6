# promtool test rules deploy/prometheus/tests/covey.yml
# Each alert is quiet at one time and fires at a later one, of the same series.
rule_files:
  - ../rules/covey.yml

evaluation_interval: 15s

tests:
  - name: CoveyUnavailable, one of two clusters
    interval: 1m
    input_series:
      - series: 'up{job="covey",namespace="one",instance="a:8080"}'
        values: '1x5 0x10'
      - series: 'covey_ready{job="covey",namespace="one",instance="a:8080"}'
        values: '1x5 stale'
      - series: 'up{job="covey",namespace="one",instance="b:8080"}'
        values: '1x15'
      - series: 'covey_ready{job="covey",namespace="one",instance="b:8080"}'
        values: '1x9 0x5'
      - series: 'up{job="covey",namespace="two",instance="c:8080"}'
        values: '1x15'
      - series: 'covey_ready{job="covey",namespace="two",instance="c:8080"}'
        values: '1x15'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyUnavailable", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyUnavailable", alertstate="firing"}'
        eval_time: 13m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyUnavailable", alertstate="firing", namespace="one", job="covey", severity="page"}'
            value: 1

  - name: CoveyUnavailable, no target at all
    interval: 1m
    input_series:
      - series: 'up{job="covey",instance="a:8080"}'
        values: '1x5 stale'
      - series: 'covey_ready{job="covey",instance="a:8080"}'
        values: '1x5 stale'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyUnavailable", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyUnavailable", alertstate="firing"}'
        eval_time: 9m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyUnavailable", alertstate="firing", job="covey", severity="page"}'
            value: 1

  - name: CoveyCannotLoseNode, and a standalone node
    interval: 1m
    input_series:
      - series: 'covey_ready{job="covey",namespace="one",instance="a:8080"}'
        values: '1x30'
      - series: 'covey_ready{job="covey",namespace="one",instance="b:8080"}'
        values: '1x30'
      - series: 'covey_ready{job="covey",namespace="one",instance="c:8080"}'
        values: '1x30'
      - series: 'covey_cluster_members_needed{job="covey",namespace="one",instance="a:8080"}'
        values: '2x9 3x20'
      - series: 'covey_ready{job="covey",namespace="two",instance="d:8080"}'
        values: '1x30'
      - series: 'covey_cluster_members_needed{job="covey",namespace="two",instance="d:8080"}'
        values: '1x30'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyCannotLoseNode", alertstate="firing"}'
        eval_time: 20m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyCannotLoseNode", alertstate="firing"}'
        eval_time: 27m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyCannotLoseNode", alertstate="firing", namespace="one", job="covey", severity="warning"}'
            value: 1

  - name: nobody is paged for a node that restarts and joins slowly, or that has been drained
    interval: 1m
    input_series:
      - series: 'up{job="covey",instance="a:8080"}'
        values: '1x15'
      - series: 'covey_ready{job="covey",instance="a:8080"}'
        values: '1x15'
      - series: 'covey_lease_held{job="covey",instance="a:8080"}'
        values: '1x15'
      - series: 'covey_cluster_members{job="covey",instance="a:8080"}'
        values: '3x1 2x7 3x5'
      - series: 'covey_cluster_members_needed{job="covey",instance="a:8080"}'
        values: '2x15'
      - series: 'process_uptime_seconds{job="covey",instance="a:8080"}'
        values: '9000+60x15'
      - series: 'up{job="covey",instance="b:8080"}'
        values: '1x15'
      - series: 'covey_ready{job="covey",instance="b:8080"}'
        values: '1x15'
      - series: 'covey_lease_held{job="covey",instance="b:8080"}'
        values: '1x15'
      - series: 'covey_cluster_members{job="covey",instance="b:8080"}'
        values: '3x1 2x7 3x5'
      - series: 'covey_cluster_members_needed{job="covey",instance="b:8080"}'
        values: '2x15'
      - series: 'process_uptime_seconds{job="covey",instance="b:8080"}'
        values: '9000+60x15'
      - series: 'up{job="covey",instance="c:8080"}'
        values: '1x1 0x3 1x9'
      - series: 'covey_ready{job="covey",instance="c:8080"}'
        values: '1x1 stale _x3 0x3 1x5'
      - series: 'covey_lease_held{job="covey",instance="c:8080"}'
        values: '1x1 stale _x3 0x3 1x5'
      - series: 'covey_cluster_members{job="covey",instance="c:8080"}'
        values: '3x1 stale _x3 1x3 3x5'
      - series: 'covey_cluster_members_needed{job="covey",instance="c:8080"}'
        values: '2x1 stale _x3 2x9'
      - series: 'process_uptime_seconds{job="covey",instance="c:8080"}'
        values: '9000 9060 stale _x3 10+60x9'
      - series: 'up{job="covey",instance="d:8080"}'
        values: '1x15'
      - series: 'covey_lease_held{job="covey",instance="d:8080"}'
        values: '0x15'
      - series: 'covey_cluster_members{job="covey",instance="d:8080"}'
        values: '1x15'
      - series: 'covey_cluster_members_needed{job="covey",instance="d:8080"}'
        values: '2x15'
      - series: 'process_uptime_seconds{job="covey",instance="d:8080"}'
        values: '9000+60x15'
      - series: 'covey_condition{job="covey",instance="d:8080",condition="running"}'
        values: '0x15'
    promql_expr_test:
      - expr: 'count_over_time(ALERTS{severity="page", alertstate="firing"}[15m])'
        eval_time: 15m
        exp_samples: []

  - name: CoveyTenantNearQuota
    interval: 1m
    input_series:
      - series: 'covey_tenant_usage{job="covey",instance="a:8080",tenant="acme",quota="sessions"}'
        values: '95x10'
      - series: 'covey_tenant_quota{job="covey",instance="a:8080",tenant="acme",quota="sessions"}'
        values: '100x10'
      - series: 'covey_tenant_usage{job="covey",instance="a:8080",tenant="unlimited",quota="sessions"}'
        values: '500x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyTenantNearQuota", alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyTenantNearQuota", alertstate="firing", job="covey", tenant="acme", quota="sessions", severity="warning"}'
            value: 1

  - name: CoveySinkRuleFails, a single burst
    interval: 1m
    input_series:
      - series: 'covey_sink_rule_failures_total{job="covey",instance="a:8080",sink="db",reason="not_json"}'
        values: '_x5 40x25'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveySinkRuleFails", alertstate="firing"}'
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveySinkRuleFails", alertstate="firing", job="covey", sink="db", reason="not_json", severity="warning"}'
            value: 1
      - expr: 'ALERTS{alertname="CoveySinkRuleFails", alertstate="firing"}'
        eval_time: 20m
        exp_samples: []

  - name: CoveyNodeDown
    interval: 1m
    input_series:
      - series: 'up{job="covey",namespace="one",instance="a:8080",pod="mqtt-0"}'
        values: '1x5 0x10'
      - series: 'up{job="covey",namespace="one",instance="b:8080"}'
        values: '1x20'
    alert_rule_test:
      - alertname: CoveyNodeDown
        eval_time: 10m
        exp_alerts: []
      - alertname: CoveyNodeDown
        eval_time: 12m
        exp_alerts:
          - exp_labels: {namespace: one, job: covey, instance: "a:8080", pod: mqtt-0, severity: warning}
            exp_annotations:
              summary: "mqtt-0 is down"
              description: "The process or host is down, or the management port is unreachable. Clients reconnect to other nodes. The node's partitions have one replica fewer until it returns."

  - name: CoveyNodeNotReady
    interval: 1m
    input_series:
      - series: 'covey_ready{job="covey",instance="a:8080"}'
        values: '1x5 0x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyNodeNotReady", alertstate="firing"}'
        eval_time: 6m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyNodeNotReady", alertstate="firing"}'
        eval_time: 9m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyNodeNotReady", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyNoQuorum
    interval: 1m
    input_series:
      - series: 'covey_cluster_members{job="covey",instance="a:8080"}'
        values: '3x5 1x10'
      - series: 'covey_cluster_members_needed{job="covey",instance="a:8080"}'
        values: '2x15'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyNoQuorum", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyNoQuorum", alertstate="firing"}'
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyNoQuorum", alertstate="firing", instance="a:8080", job="covey", severity="page"}'
            value: 1

  - name: CoveyLeaseLost
    interval: 1m
    input_series:
      - series: 'covey_lease_held{job="covey",instance="a:8080"}'
        values: '1x5 0x10'
      - series: 'covey_cluster_members{job="covey",instance="a:8080"}'
        values: '3x15'
      - series: 'covey_cluster_members_needed{job="covey",instance="a:8080"}'
        values: '2x15'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyLeaseLost", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyLeaseLost", alertstate="firing"}'
        eval_time: 9m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyLeaseLost", alertstate="firing", instance="a:8080", job="covey", severity="page"}'
            value: 1

  - name: CoveyScalingStuck
    interval: 1m
    input_series:
      - series: 'covey_cluster_size{job="covey",instance="a:8080"}'
        values: '5x60'
      - series: 'covey_cluster_size_wanted{job="covey",instance="a:8080"}'
        values: '5x5 3x10 5x5 3x30'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyScalingStuck", alertstate="firing"}'
        eval_time: 30m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyScalingStuck", alertstate="firing"}'
        eval_time: 40m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyScalingStuck", alertstate="firing", job="covey", severity="warning"}'
            value: 1

  - name: CoveyWouldNotRestart
    interval: 1m
    input_series:
      - series: 'covey_configuration_valid{job="covey",instance="a:8080"}'
        values: '1x5 0x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyWouldNotRestart", alertstate="firing"}'
        eval_time: 6m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyWouldNotRestart", alertstate="firing"}'
        eval_time: 9m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyWouldNotRestart", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyClocksDiffer
    interval: 1m
    input_series:
      - series: 'covey_clock_offset_seconds{job="covey",instance="a:8080"}'
        values: '3600x40'
      - series: 'covey_clock_offset_seconds{job="covey",instance="b:8080"}'
        values: '3600x9 3585x30'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyClocksDiffer", alertstate="firing"}'
        eval_time: 15m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyClocksDiffer", alertstate="firing"}'
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyClocksDiffer", alertstate="firing", job="covey", severity="warning"}'
            value: 1

  - name: CoveyClusterSplit
    interval: 1m
    input_series:
      - series: 'covey_cluster_members{job="covey",instance="a:8080"}'
        values: '3x5 1x10'
      - series: 'covey_cluster_members{job="covey",instance="b:8080"}'
        values: '3x5 2x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyClusterSplit", alertstate="firing"}'
        eval_time: 6m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyClusterSplit", alertstate="firing"}'
        eval_time: 9m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyClusterSplit", alertstate="firing", job="covey", severity="page"}'
            value: 1

  - name: CoveyNodeRestartsItself
    interval: 1m
    input_series:
      - series: 'covey_node_restarts_total{job="covey",instance="a:8080"}'
        values: '0x5 3x25'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyNodeRestartsItself", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyNodeRestartsItself", alertstate="firing"}'
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyNodeRestartsItself", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyPartitionsWithoutOwner, all targets up
    interval: 1m
    input_series:
      - series: 'up{job="covey",instance="a:8080"}'
        values: '1x20'
      - series: 'up{job="covey",instance="b:8080"}'
        values: '1x20'
      - series: 'up{job="covey",instance="c:8080"}'
        values: '1x20'
      - series: 'covey_cluster_members{job="covey",instance="a:8080"}'
        values: '3x20'
      - series: 'covey_partitions{job="covey",instance="a:8080"}'
        values: '31x20'
      - series: 'covey_cluster_members{job="covey",instance="b:8080"}'
        values: '3x20'
      - series: 'covey_partitions{job="covey",instance="b:8080"}'
        values: '31x20'
      - series: 'covey_partitions_owned{job="covey",instance="a:8080"}'
        values: '11x20'
      - series: 'covey_partitions_owned{job="covey",instance="b:8080"}'
        values: '10x5 6x15'
      - series: 'covey_partitions_owned{job="covey",instance="c:8080"}'
        values: '10x20'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyPartitionsWithoutOwner", alertstate="firing"}'
        eval_time: 4m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyPartitionsWithoutOwner", alertstate="firing"}'
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyPartitionsWithoutOwner", alertstate="firing", job="covey", severity="page"}'
            value: 1

  - name: CoveyPartitionsWithoutOwner, a node is down, and nobody has taken over what it owned
    interval: 1m
    input_series:
      - series: 'up{job="covey",instance="a:8080"}'
        values: '1x20'
      - series: 'up{job="covey",instance="b:8080"}'
        values: '1x20'
      - series: 'up{job="covey",instance="c:8080"}'
        values: '1x5 0x15'
      - series: 'covey_cluster_members{job="covey",instance="a:8080"}'
        values: '3x5 2x15'
      - series: 'covey_partitions{job="covey",instance="a:8080"}'
        values: '31x20'
      - series: 'covey_cluster_members{job="covey",instance="b:8080"}'
        values: '3x5 2x15'
      - series: 'covey_partitions{job="covey",instance="b:8080"}'
        values: '31x20'
      - series: 'covey_partitions_owned{job="covey",instance="a:8080"}'
        values: '11x20'
      - series: 'covey_partitions_owned{job="covey",instance="b:8080"}'
        values: '10x20'
      - series: 'covey_partitions_owned{job="covey",instance="c:8080"}'
        values: '10x5 stale'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyPartitionsWithoutOwner", alertstate="firing"}'
        eval_time: 4m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyPartitionsWithoutOwner", alertstate="firing"}'
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyPartitionsWithoutOwner", alertstate="firing", job="covey", severity="page"}'
            value: 1

  - name: CoveyPartitionsWithoutOwner, a node is down, and the others own all
    interval: 1m
    input_series:
      - series: 'up{job="covey",instance="a:8080"}'
        values: '1x20'
      - series: 'up{job="covey",instance="b:8080"}'
        values: '1x20'
      - series: 'up{job="covey",instance="c:8080"}'
        values: '1x5 0x15'
      - series: 'covey_cluster_members{job="covey",instance="a:8080"}'
        values: '3x5 2x15'
      - series: 'covey_partitions{job="covey",instance="a:8080"}'
        values: '31x20'
      - series: 'covey_cluster_members{job="covey",instance="b:8080"}'
        values: '3x5 2x15'
      - series: 'covey_partitions{job="covey",instance="b:8080"}'
        values: '31x20'
      - series: 'covey_partitions_owned{job="covey",instance="a:8080"}'
        values: '11x5 16x15'
      - series: 'covey_partitions_owned{job="covey",instance="b:8080"}'
        values: '10x5 15x15'
      - series: 'covey_partitions_owned{job="covey",instance="c:8080"}'
        values: '10x5 stale'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyPartitionsWithoutOwner", alertstate="firing"}'
        eval_time: 4m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyPartitionsWithoutOwner", alertstate="firing"}'
        eval_time: 15m
        exp_samples: []

  - name: CoveyPartitionsWithoutOwner, a member that only Prometheus does not reach
    interval: 1m
    input_series:
      - series: 'up{job="covey",instance="a:8080"}'
        values: '1x20'
      - series: 'up{job="covey",instance="b:8080"}'
        values: '1x20'
      - series: 'up{job="covey",instance="c:8080"}'
        values: '1x5 0x15'
      - series: 'covey_cluster_members{job="covey",instance="a:8080"}'
        values: '3x20'
      - series: 'covey_partitions{job="covey",instance="a:8080"}'
        values: '31x20'
      - series: 'covey_cluster_members{job="covey",instance="b:8080"}'
        values: '3x20'
      - series: 'covey_partitions{job="covey",instance="b:8080"}'
        values: '31x20'
      - series: 'covey_partitions_owned{job="covey",instance="a:8080"}'
        values: '11x20'
      - series: 'covey_partitions_owned{job="covey",instance="b:8080"}'
        values: '10x20'
      - series: 'covey_partitions_owned{job="covey",instance="c:8080"}'
        values: '10x5 stale'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyPartitionsWithoutOwner", alertstate="firing"}'
        eval_time: 4m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyPartitionsWithoutOwner", alertstate="firing"}'
        eval_time: 15m
        exp_samples: []

  - name: CoveyPartitionsLost
    interval: 1m
    input_series:
      - series: 'covey_recovery_lost_partitions{job="covey",instance="a:8080"}'
        values: '0x5 4x10'
      - series: 'covey_recovery_lost_partitions{job="covey",instance="b:8080"}'
        values: '0x15'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyPartitionsLost", alertstate="firing"}'
        eval_time: 6m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyPartitionsLost", alertstate="firing"}'
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyPartitionsLost", alertstate="firing", job="covey", severity="page"}'
            value: 1

  - name: CoveyUnderReplicated
    interval: 1m
    input_series:
      - series: 'covey_partitions_under_replicated{job="covey",instance="a:8080"}'
        values: '0x5 7x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyUnderReplicated", alertstate="firing"}'
        eval_time: 6m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyUnderReplicated", alertstate="firing"}'
        eval_time: 9m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyUnderReplicated", alertstate="firing", instance="a:8080", job="covey", severity="page"}'
            value: 1

  - name: CoveyZoneLossRisk
    interval: 1m
    input_series:
      - series: 'covey_zone_loss_risk{job="covey",instance="a:8080",risk="data"}'
        values: '0x5 1x5 0x20'
      - series: 'covey_zone_loss_risk{job="covey",instance="a:8080",risk="quorum"}'
        values: '0x5 2x25'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyZoneLossRisk", alertstate="firing"}'
        eval_time: 20m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyZoneLossRisk", alertstate="firing"}'
        eval_time: 22m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyZoneLossRisk", alertstate="firing", risk="quorum", job="covey", severity="warning"}'
            value: 1

  - name: CoveyRecoveryWaits
    interval: 1m
    input_series:
      - series: 'covey_recovery_waiting{job="covey",instance="a:8080"}'
        values: '1x20'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyRecoveryWaits", alertstate="firing"}'
        eval_time: 4m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyRecoveryWaits", alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyRecoveryWaits", alertstate="firing", instance="a:8080", job="covey", severity="page"}'
            value: 1

  - name: CoveyDamagedPartitions
    interval: 1m
    input_series:
      - series: 'covey_recovery_partitions{job="covey",instance="a:8080",state="damaged"}'
        values: '0x5 1x5'
      - series: 'covey_recovery_partitions{job="covey",instance="a:8080",state="sound"}'
        values: '31x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyDamagedPartitions", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyDamagedPartitions", alertstate="firing"}'
        eval_time: 7m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyDamagedPartitions", alertstate="firing", instance="a:8080", job="covey", state="damaged", severity="warning"}'
            value: 1

  - name: CoveyStorageFails
    interval: 1m
    input_series:
      - series: 'covey_storage_failures_total{job="covey",instance="a:8080",operation="write"}'
        values: '0x5 2x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyStorageFails", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyStorageFails", alertstate="firing"}'
        eval_time: 7m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyStorageFails", alertstate="firing", instance="a:8080", job="covey", operation="write", severity="page"}'
            value: 1

  - name: CoveyDiskFull
    interval: 1m
    input_series:
      - series: 'covey_storage_full{job="covey",instance="a:8080"}'
        values: '0x5 1x5'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyDiskFull", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyDiskFull", alertstate="firing"}'
        eval_time: 7m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyDiskFull", alertstate="firing", instance="a:8080", job="covey", severity="page"}'
            value: 1

  - name: CoveyBackupOverdue
    interval: 1m
    input_series:
      - series: 'covey_backup_age_seconds{job="covey",instance="a:8080"}'
        values: '0x20 0+60x40'
      - series: 'covey_backup_age_limit_seconds{job="covey",instance="a:8080"}'
        values: '600x60'
      - series: 'process_uptime_seconds{job="covey",instance="a:8080"}'
        values: '0+60x60'
    promql_expr_test:
      - expr: 'count(count_over_time(ALERTS{alertname="CoveyBackupOverdue", alertstate="firing"}[40m]))'
        eval_time: 40m
        exp_samples: []
      - expr: 'count(count_over_time(ALERTS{alertname="CoveyBackupOverdue", alertstate="firing"}[55m]))'
        eval_time: 55m
        exp_samples: [{labels: '{}', value: 1}]

  - name: CoveyBackupOverdue without a first backup
    interval: 1m
    input_series:
      - series: 'covey_backup_age_seconds{job="covey",instance="a:8080"}'
        values: '-1x60'
      - series: 'covey_backup_age_limit_seconds{job="covey",instance="a:8080"}'
        values: '600x60'
      - series: 'process_uptime_seconds{job="covey",instance="a:8080"}'
        values: '0+60x60'
    promql_expr_test:
      - expr: 'count(count_over_time(ALERTS{alertname="CoveyBackupOverdue", alertstate="firing"}[20m]))'
        eval_time: 20m
        exp_samples: []
      - expr: 'count(count_over_time(ALERTS{alertname="CoveyBackupOverdue", alertstate="firing"}[30m]))'
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 1}]

  - name: no backups are expected
    interval: 1m
    input_series:
      - series: 'covey_backup_age_seconds{job="covey",instance="a:8080"}'
        values: '9000+60x60'
      - series: 'covey_backup_age_limit_seconds{job="covey",instance="a:8080"}'
        values: '0x60'
      - series: 'process_uptime_seconds{job="covey",instance="a:8080"}'
        values: '0+60x60'
    promql_expr_test:
      - expr: 'count(count_over_time(ALERTS{alertname="CoveyBackupOverdue", alertstate="firing"}[60m]))'
        eval_time: 60m
        exp_samples: []

  - name: a new log, its compactions and one migration do not fill a disk
    interval: 1m
    input_series:
      - series: 'covey_storage_usable_bytes{job="covey",instance="a:8080"}'
        values: '8e9-5e7x25 7.5e9-5e7x20 7.5e9-5e7x20 7.5e9x15 5e9x60'
    promql_expr_test:
      - expr: 'count(count_over_time(ALERTS{alertname="CoveyDiskFillsUp", alertstate="firing"}[140m]))'
        eval_time: 140m
        exp_samples: []

  - name: CoveyDiskFillsUp
    interval: 1m
    input_series:
      - series: 'covey_storage_usable_bytes{job="covey",instance="a:8080"}'
        values: '100e9-0.5e9x120'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyDiskFillsUp", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyDiskFillsUp", alertstate="firing"}'
        eval_time: 90m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyDiskFillsUp", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyQueueWillBlockTopics
    interval: 1m
    input_series:
      - series: 'covey_queue_until_blocked_seconds{job="covey",instance="a:8080"}'
        values: '-1x4 5400x20'
    alert_rule_test:
      - alertname: CoveyQueueWillBlockTopics
        eval_time: 18m
      - alertname: CoveyQueueWillBlockTopics
        eval_time: 22m
        exp_alerts:
          - exp_labels: {instance: "a:8080", job: covey, severity: warning}
            exp_annotations:
              summary: "A queue on a:8080 will block its topics in 1h 30m 0s"
              description: "Publishes to its topics will be rejected. covey status names the queue, its topics and the command that deletes it."

  - name: CoveyQueueBlocksTopics
    interval: 1m
    input_series:
      - series: 'covey_queue_until_blocked_seconds{job="covey",instance="a:8080"}'
        values: '-1x2 60x2 0x5'
    alert_rule_test:
      - alertname: CoveyQueueBlocksTopics
        eval_time: 5m
      - alertname: CoveyQueueBlocksTopics
        eval_time: 9m
        exp_alerts:
          - exp_labels: {instance: "a:8080", job: covey, severity: page}
            exp_annotations:
              summary: "A queue on a:8080 blocks its topics"
              description: "Publishes to its topics are rejected, and other topics keep working. covey status names the queue, its topics and the command that deletes it."

  - name: CoveyQueuesNearDiskLimit
    interval: 1m
    input_series:
      - series: 'covey_spill_bytes{job="covey",instance="a:8080"}'
        values: '69x5 70x10'
      - series: 'covey_spill_limit_bytes{job="covey",instance="a:8080"}'
        values: '100x16'
      - series: 'covey_spill_until_full_seconds{job="covey",instance="a:8080"}'
        values: '5400x10 -1x5'
    alert_rule_test:
      - alertname: CoveyQueuesNearDiskLimit
        eval_time: 8m
        exp_alerts:
          - exp_labels: {instance: "a:8080", job: covey, severity: warning}
            exp_annotations:
              summary: "Queues use 70% of storage.max-size on a:8080"
              description: "Estimated time until full: 1h 30m 0s. Little or no capacity is left for the loss of a node. From 75%, the largest queues block their topics; raise the limit with covey configuration. The dashboard and covey sessions --order queue list the largest queues."
      - alertname: CoveyQueuesNearDiskLimit
        eval_time: 13m
        exp_alerts:
          - exp_labels: {instance: "a:8080", job: covey, severity: warning}
            exp_annotations:
              summary: "Queues use 70% of storage.max-size on a:8080"
              description: "Little or no capacity is left for the loss of a node. From 75%, the largest queues block their topics; raise the limit with covey configuration. The dashboard and covey sessions --order queue list the largest queues."
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyQueuesNearDiskLimit", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyQueuesNearDiskLimit", alertstate="firing"}'
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyQueuesNearDiskLimit", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyQueuesNearDiskLimit follows the threshold of the node
    interval: 1m
    input_series:
      - series: 'covey_spill_bytes{job="covey",instance="a:8080"}'
        values: '90x5 67x10'
      - series: 'covey_spill_limit_bytes{job="covey",instance="a:8080"}'
        values: '100x16'
      - series: 'covey_spill_warning_bytes{job="covey",instance="a:8080"}'
        values: '100x5 66x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyQueuesNearDiskLimit", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyQueuesNearDiskLimit", alertstate="firing"}'
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyQueuesNearDiskLimit", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyQueueCopyStalled
    interval: 1m
    input_series:
      - series: 'covey_spill_stalled_partitions{job="covey",instance="a:8080"}'
        values: '0x5 2x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyQueueCopyStalled", alertstate="firing"}'
        eval_time: 7m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyQueueCopyStalled", alertstate="firing"}'
        eval_time: 9m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyQueueCopyStalled", alertstate="firing", instance="a:8080", job="covey", severity="page"}'
            value: 1

  - name: CoveyScrubFoundDamage
    interval: 1m
    input_series:
      - series: 'covey_storage_scrub_errors_total{job="covey",instance="a:8080"}'
        values: '0x5 1x100'
      - series: 'covey_storage_unrepaired_partitions{job="covey",instance="b:8080"}'
        values: '0x5 1x100'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyScrubFoundDamage", alertstate="firing"}'
        eval_time: 4m
        exp_samples: []
      - expr: 'count(ALERTS{alertname="CoveyScrubFoundDamage", alertstate="firing"})'
        eval_time: 8m
        exp_samples:
          - labels: '{}'
            value: 2
      - expr: 'ALERTS{alertname="CoveyScrubFoundDamage", alertstate="firing"}'
        eval_time: 90m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyScrubFoundDamage", alertstate="firing", instance="b:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyScrubOverdue
    interval: 1m
    input_series:
      - series: 'covey_storage_scrub_overdue{job="covey",instance="a:8080"}'
        values: '0x5 1x30'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyScrubOverdue", alertstate="firing"}'
        eval_time: 15m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyScrubOverdue", alertstate="firing"}'
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyScrubOverdue", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyQueueReadsFail
    interval: 1m
    input_series:
      - series: 'covey_spill_failed_reads_total{job="covey",instance="a:8080"}'
        values: '0 0 3x5 10+10x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyQueueReadsFail", alertstate="firing"}'
        eval_time: 7m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyQueueReadsFail", alertstate="firing"}'
        eval_time: 13m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyQueueReadsFail", alertstate="firing", instance="a:8080", job="covey", severity="page"}'
            value: 1

  - name: CoveyQueueFilesDamaged
    interval: 1m
    input_series:
      - series: 'covey_storage_failures_total{job="covey",instance="a:8080",operation="corrupt"}'
        values: '0x70 1x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyQueueFilesDamaged", alertstate="firing"}'
        eval_time: 70m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyQueueFilesDamaged", alertstate="firing"}'
        eval_time: 72m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyQueueFilesDamaged", alertstate="firing", instance="a:8080", job="covey", operation="corrupt", severity="warning"}'
            value: 1

  - name: CoveyQueueFilesDamaged at startup
    interval: 1m
    input_series:
      - series: 'covey_storage_failures_total{job="covey",instance="a:8080",operation="corrupt"}'
        values: '1x70'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyQueueFilesDamaged", alertstate="firing"}'
        eval_time: 65m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyQueueFilesDamaged", alertstate="firing"}'
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyQueueFilesDamaged", alertstate="firing", instance="a:8080", job="covey", operation="corrupt", severity="warning"}'
            value: 1

  - name: CoveyMemoryNearlyUsed
    interval: 1m
    input_series:
      - series: 'covey_buckets_bytes{job="covey",instance="a:8080"}'
        values: '80x5 95x10'
      - series: 'covey_buckets_limit_bytes{job="covey",instance="a:8080"}'
        values: '100x15'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyMemoryNearlyUsed", alertstate="firing"}'
        eval_time: 8m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyMemoryNearlyUsed", alertstate="firing"}'
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyMemoryNearlyUsed", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyMemoryFull
    interval: 1m
    input_series:
      - series: 'covey_memory_rejecting{job="covey",instance="a:8080",kind="sessions"}'
        values: '0x5 1x5'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyMemoryFull", alertstate="firing"}'
        eval_time: 4m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyMemoryFull", alertstate="firing"}'
        eval_time: 9m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyMemoryFull", alertstate="firing", instance="a:8080", job="covey", kind="sessions", severity="page"}'
            value: 1

  - name: CoveyMemoryLowForFailover
    interval: 1m
    input_series:
      - series: 'covey_buckets_failover_bytes{job="covey",instance="a:8080"}'
        values: '99x5 105x10'
      - series: 'covey_buckets_limit_bytes{job="covey",instance="a:8080"}'
        values: '100x15'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyMemoryLowForFailover", alertstate="firing"}'
        eval_time: 8m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyMemoryLowForFailover", alertstate="firing"}'
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyMemoryLowForFailover", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyMemoryNearlyUsed precedes the lower limit for sessions
    interval: 1m
    input_series:
      - series: 'covey_buckets_bytes{job="covey",instance="a:8080"}'
        values: '78x15'
      - series: 'covey_buckets_limit_bytes{job="covey",instance="a:8080"}'
        values: '100x15'
      - series: 'covey_buckets_state_ratio{job="covey",instance="a:8080"}'
        values: '0.93x15'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyMemoryNearlyUsed", alertstate="firing"}'
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyMemoryNearlyUsed", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyMemoryNearlyUsed ignores the failover reserve
    interval: 1m
    input_series:
      - series: 'covey_buckets_bytes{job="covey",instance="a:8080"}'
        values: '120x15'
      - series: 'covey_buckets_reserve_bytes{job="covey",instance="a:8080"}'
        values: '40x15'
      - series: 'covey_buckets_limit_bytes{job="covey",instance="a:8080"}'
        values: '100x15'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyMemoryNearlyUsed", alertstate="firing"}'
        eval_time: 12m
        exp_samples: []

  - name: CoveyQueuesGrow
    interval: 1m
    input_series:
      - series: 'mqtt_queue_messages{job="covey",instance="a:8080"}'
        values: '0+6000x100'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyQueuesGrow", alertstate="firing"}'
        eval_time: 20m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyQueuesGrow", alertstate="firing"}'
        eval_time: 80m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyQueuesGrow", alertstate="firing", job="covey", severity="warning"}'
            value: 1

  - name: CoveyMessagesDropped
    interval: 1m
    input_series:
      - series: 'mqtt_messages_dropped_total{job="covey",instance="a:8080",reason="queue_full"}'
        values: '0x10 0+60x20'
      - series: 'mqtt_messages_dropped_total{job="covey",instance="a:8080",reason="expired"}'
        values: '0+60x30'
      - series: 'mqtt_messages_dropped_total{job="covey",instance="a:8080",reason="deleted"}'
        values: '0+60x30'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyMessagesDropped", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyMessagesDropped", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyMessagesDropped", alertstate="firing", reason="queue_full", job="covey", severity="warning"}'
            value: 1

  - name: CoveySlowReaders
    interval: 1m
    input_series:
      - series: 'mqtt_messages_dropped_total{job="covey",instance="a:8080",reason="slow_reader"}'
        values: '0x5 0+60x40'
      - series: 'mqtt_messages_sent_total{job="covey",instance="a:8080",qos="0"}'
        values: '0+1200x45'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveySlowReaders", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveySlowReaders", alertstate="firing"}'
        eval_time: 30m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveySlowReaders", alertstate="firing", job="covey", severity="warning"}'
            value: 1

  - name: CoveyPublishesRefused
    interval: 1m
    input_series:
      - series: 'mqtt_publishes_refused_total{job="covey",instance="a:8080",reason="storage_full"}'
        values: '0x5 0+60x10'
      - series: 'mqtt_publishes_refused_total{job="covey",instance="a:8080",reason="not_authorized"}'
        values: '0+60x15'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyPublishesRefused", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyPublishesRefused", alertstate="firing"}'
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyPublishesRefused", alertstate="firing", reason="storage_full", job="covey", severity="page"}'
            value: 1

  - name: CoveyMessagesWithheld
    interval: 1m
    input_series:
      - series: 'mqtt_withheld_messages{job="covey",instance="a:8080"}'
        values: '0x5 2x20'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyMessagesWithheld", alertstate="firing"}'
        eval_time: 15m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyMessagesWithheld", alertstate="firing"}'
        eval_time: 22m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyMessagesWithheld", alertstate="firing", job="covey", severity="warning"}'
            value: 1

  - name: CoveyStuckSessions
    interval: 1m
    input_series:
      - series: 'mqtt_stuck_sessions{job="covey",instance="a:8080"}'
        values: '0x5 2x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyStuckSessions", alertstate="firing"}'
        eval_time: 6m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyStuckSessions", alertstate="firing"}'
        eval_time: 9m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyStuckSessions", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: late hints on a busy node are not lost
    interval: 1m
    input_series:
      - series: 'covey_hints_reconciled_total{job="covey",instance="a:8080"}'
        values: '0+30000x60'
      - series: 'mqtt_messages_sent_total{qos="1",job="covey",instance="a:8080"}'
        values: '0+165000x60'
      - series: 'covey_link_messages_dropped_total{job="covey",instance="a:8080"}'
        values: '0x20 2x40'
    promql_expr_test:
      - expr: 'count(count_over_time(ALERTS{alertname="CoveyHintsLost", alertstate="firing"}[60m]))'
        eval_time: 60m
        exp_samples: []

  - name: most hints are late
    interval: 1m
    input_series:
      - series: 'covey_hints_reconciled_total{job="covey",instance="a:8080"}'
        values: '0+30000x60'
      - series: 'mqtt_messages_sent_total{qos="1",job="covey",instance="a:8080"}'
        values: '0+40000x60'
    promql_expr_test:
      - expr: 'count(count_over_time(ALERTS{alertname="CoveyHintsLost", alertstate="firing"}[40m]))'
        eval_time: 40m
        exp_samples: [{labels: '{}', value: 1}]

  - name: CoveyHintsLost
    interval: 1m
    input_series:
      - series: 'covey_link_messages_dropped_total{job="covey",instance="b:8080"}'
        values: '0+60x60'
      - series: 'covey_hints_reconciled_total{job="covey",instance="a:8080"}'
        values: '0+6000x60'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyHintsLost", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyHintsLost", alertstate="firing"}'
        eval_time: 40m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyHintsLost", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveySlowAcknowledgements
    interval: 1m
    input_series:
      - series: 'mqtt_publish_acknowledge_seconds_bucket{job="covey",instance="a:8080",le="0.01"}'
        values: '0+100x10 1000+50x30'
      - series: 'mqtt_publish_acknowledge_seconds_bucket{job="covey",instance="a:8080",le="5.0"}'
        values: '0+100x40'
      - series: 'mqtt_publish_acknowledge_seconds_bucket{job="covey",instance="a:8080",le="+Inf"}'
        values: '0+100x40'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveySlowAcknowledgements", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveySlowAcknowledgements", alertstate="firing"}'
        eval_time: 28m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveySlowAcknowledgements", alertstate="firing", job="covey", severity="warning"}'
            value: 1

  - name: CoveyOverloaded
    interval: 1m
    input_series:
      - series: 'covey_event_loop_overload_seconds_total{job="covey",instance="a:8080",loop="0"}'
        values: '0+5x10 110+60x30'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyOverloaded", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyOverloaded", alertstate="firing"}'
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyOverloaded", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyEventLoopLag
    interval: 1m
    input_series:
      - series: 'covey_event_loop_lag_seconds_bucket{job="covey",instance="a:8080",loop="0",le="0.1"}'
        values: '0+240x10 2400+120x30'
      - series: 'covey_event_loop_lag_seconds_bucket{job="covey",instance="a:8080",loop="0",le="1.0"}'
        values: '0+240x40'
      - series: 'covey_event_loop_lag_seconds_bucket{job="covey",instance="a:8080",loop="0",le="+Inf"}'
        values: '0+240x40'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyEventLoopLag", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyEventLoopLag", alertstate="firing"}'
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyEventLoopLag", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyDataQuarantined
    interval: 1m
    input_series:
      - series: 'covey_storage_quarantined{job="covey",instance="a:8080"}'
        values: '0x4 1x10 0x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyDataQuarantined", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyDataQuarantined", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1
      - expr: 'ALERTS{alertname="CoveyDataQuarantined", alertstate="firing"}'
        eval_time: 20m
        exp_samples: []

  - name: CoveyDiskSlow
    interval: 1m
    input_series:
      - series: 'covey_storage_sync_seconds_bucket{job="covey",instance="a:8080",le="0.1"}'
        values: '0+240x10 2400+120x40'
      - series: 'covey_storage_sync_seconds_bucket{job="covey",instance="a:8080",le="5.0"}'
        values: '0+240x50'
      - series: 'covey_storage_sync_seconds_bucket{job="covey",instance="a:8080",le="+Inf"}'
        values: '0+240x50'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyDiskSlow", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyDiskSlow", alertstate="firing"}'
        eval_time: 40m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyDiskSlow", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyFewFileDescriptors
    interval: 1m
    input_series:
      - series: 'process_files_open_files{job="covey",instance="a:8080"}'
        values: '100x5 950x10'
      - series: 'process_files_max_files{job="covey",instance="a:8080"}'
        values: '1000x15'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyFewFileDescriptors", alertstate="firing"}'
        eval_time: 8m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyFewFileDescriptors", alertstate="firing"}'
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyFewFileDescriptors", alertstate="firing", instance="a:8080", job="covey", severity="warning"}'
            value: 1

  - name: CoveyQueuesGrow, long queues that do not grow
    interval: 1m
    input_series:
      - series: 'mqtt_queue_messages{job="covey",instance="a:8080"}'
        values: '500000x100'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyQueuesGrow", alertstate="firing"}'
        eval_time: 80m
        exp_samples: []

  - name: CoveySlowReaders, few of many
    interval: 1m
    input_series:
      - series: 'mqtt_messages_dropped_total{job="covey",instance="a:8080",reason="slow_reader"}'
        values: '0+6x60'
      - series: 'mqtt_messages_sent_total{job="covey",instance="a:8080",qos="0"}'
        values: '0+1200x60'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveySlowReaders", alertstate="firing"}'
        eval_time: 50m
        exp_samples: []

  - name: CoveyBridgeDown and CoveyBridgeDeadLetters, not for a bridge that has moved to another node
    interval: 1m
    input_series:
      - series: 'covey_bridge_connected{job="covey",instance="a:8080",bridge="moved"}'
        values: '0x20'
      - series: 'covey_bridge_connected{job="covey",instance="b:8080",bridge="moved"}'
        values: '1x20'
      - series: 'covey_bridge_connected{job="covey",instance="a:8080",bridge="hub"}'
        values: '0x20'
      - series: 'covey_bridge_dead_letters{job="covey",instance="a:8080",bridge="hub"}'
        values: '2x20'
      - series: 'covey_bridge_dead_letters{job="covey",instance="b:8080",bridge="moved"}'
        values: '0x20'
    promql_expr_test:
      - expr: 'ALERTS{alertname=~"CoveyBridge.*", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyBridgeDown", alertstate="firing", bridge="hub", job="covey", severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="CoveyBridgeDeadLetters", alertstate="firing", bridge="hub", job="covey", severity="warning"}'
            value: 1

  - name: CoveyGroupLagging and CoveyGroupDeadLetters, not for a healthy group
    interval: 1m
    input_series:
      - series: 'covey_group_lag_seconds{job="covey",instance="a:8080",group="idle"}'
        values: '400+60x20'
      - series: 'covey_group_lag_seconds{job="covey",instance="b:8080",group="idle"}'
        values: '400+60x20'
      - series: 'covey_group_lag_seconds{job="covey",instance="a:8080",group="fine"}'
        values: '1x20'
      - series: 'covey_group_dead_letters{job="covey",instance="a:8080",group="failing"}'
        values: '2x20'
      - series: 'covey_group_dead_letters{job="covey",instance="a:8080",group="fine"}'
        values: '0x20'
    promql_expr_test:
      - expr: 'ALERTS{alertname=~"CoveyGroup(Lagging|DeadLetters)", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyGroupLagging", alertstate="firing", group="idle", job="covey", severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="CoveyGroupDeadLetters", alertstate="firing", group="failing", job="covey", severity="warning"}'
            value: 1

  - name: CoveySourceFailing, CoveySourceLagging, CoveySourceDeadLetters and CoveySourceLostRecords, not for a healthy source
    interval: 1m
    input_series:
      - series: 'covey_source_failing{job="covey",instance="a:8080",source="down"}'
        values: '1x20'
      - series: 'covey_source_failing{job="covey",instance="a:8080",source="fine"}'
        values: '0x20'
      - series: 'covey_source_lag_seconds{job="covey",instance="a:8080",source="down"}'
        values: '400+60x20'
      - series: 'covey_source_lag_seconds{job="covey",instance="a:8080",source="fine"}'
        values: '0x20'
      - series: 'covey_source_dead_letters{job="covey",instance="a:8080",source="down"}'
        values: '2x20'
      - series: 'covey_source_dead_letters{job="covey",instance="a:8080",source="fine"}'
        values: '0x20'
      - series: 'covey_source_lost_offsets_total{job="covey",instance="a:8080",source="down"}'
        values: '7x20'
      - series: 'covey_source_lost_offsets_total{job="covey",instance="a:8080",source="fine"}'
        values: '0x20'
    promql_expr_test:
      - expr: 'ALERTS{alertname=~"CoveySource.*", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveySourceFailing", alertstate="firing", source="down", job="covey", severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="CoveySourceLagging", alertstate="firing", source="down", job="covey", severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="CoveySourceDeadLetters", alertstate="firing", source="down", job="covey", severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="CoveySourceLostRecords", alertstate="firing", source="down", job="covey", severity="warning"}'
            value: 1

  - name: CoveySinkMissing
    interval: 1m
    input_series:
      - series: 'covey_sink_missing{job="covey",instance="a:8080",sink="db"}'
        values: '1x5'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveySinkMissing", alertstate="firing"}'
        eval_time: 3m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveySinkMissing", alertstate="firing", instance="a:8080", sink="db", job="covey", severity="page"}'
            value: 1

  - name: CoveySinkMissing, not until a rolling restart that adds the sink has stalled
    interval: 1m
    input_series:
      - series: 'covey_sink_missing{job="covey",instance="a:8080",sink="db"}'
        values: '1x40'
      - series: 'process_uptime_seconds{job="covey",instance="a:8080"}'
        values: '9000+60x40'
      - series: 'process_uptime_seconds{job="covey",instance="b:8080"}'
        values: '30+60x40'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveySinkMissing", alertstate="firing"}'
        eval_time: 4m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveySinkMissing", alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveySinkMissing", alertstate="firing", instance="a:8080", sink="db", job="covey", severity="page"}'
            value: 1

  - name: CoveySinkMissing, after one minute on a node that has restarted without the sink
    interval: 1m
    input_series:
      - series: 'covey_sink_missing{job="covey",instance="a:8080",sink="db"}'
        values: '1x40'
      - series: 'process_uptime_seconds{job="covey",instance="a:8080"}'
        values: '30+60x40'
      - series: 'process_uptime_seconds{job="covey",instance="b:8080"}'
        values: '9000+60x40'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveySinkMissing", alertstate="firing"}'
        eval_time: 1m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveySinkMissing", alertstate="firing", instance="a:8080", sink="db", job="covey", severity="page"}'
            value: 1

  - name: CoveySinkMissing, also while another node is in a crash loop
    interval: 1m
    input_series:
      - series: 'covey_sink_missing{job="covey",instance="a:8080",sink="db"}'
        values: '1x40'
      - series: 'process_uptime_seconds{job="covey",instance="a:8080"}'
        values: '9000+60x40'
      - series: 'process_uptime_seconds{job="covey",instance="b:8080"}'
        values: '30x40'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveySinkMissing", alertstate="firing"}'
        eval_time: 29m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveySinkMissing", alertstate="firing"}'
        eval_time: 31m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveySinkMissing", alertstate="firing", instance="a:8080", sink="db", job="covey", severity="page"}'
            value: 1

  - name: CoveySinkFull, CoveySinkLagging, CoveySinkDeadLetters and CoveySinkRuleFails, not for a paused or healthy sink
    interval: 1m
    input_series:
      - series: 'covey_sink_full{job="covey",instance="a:8080",sink="down"}'
        values: '1x20'
      - series: 'covey_sink_full{job="covey",instance="a:8080",sink="fine"}'
        values: '0x20'
      - series: 'covey_sink_lag_seconds{job="covey",instance="a:8080",sink="down"}'
        values: '400+60x20'
      - series: 'covey_sink_lag_seconds{job="covey",instance="b:8080",sink="down"}'
        values: '400+60x20'
      - series: 'covey_sink_lag_seconds{job="covey",instance="a:8080",sink="paused"}'
        values: '400+60x20'
      - series: 'covey_sink_lag_seconds{job="covey",instance="a:8080",sink="fine"}'
        values: '1x20'
      - series: 'covey_sink_paused{job="covey",instance="a:8080",sink="down"}'
        values: '0x20'
      - series: 'covey_sink_paused{job="covey",instance="a:8080",sink="paused"}'
        values: '1x20'
      - series: 'covey_sink_dead_letters{job="covey",instance="a:8080",sink="down"}'
        values: '2x20'
      - series: 'covey_sink_dead_letters{job="covey",instance="a:8080",sink="fine"}'
        values: '0x20'
      - series: 'covey_sink_rule_failures_total{job="covey",instance="a:8080",sink="down",reason="invalid_json"}'
        values: '0+1x20'
      - series: 'covey_sink_rule_failures_total{job="covey",instance="a:8080",sink="fine",reason="invalid_json"}'
        values: '7x20'
    promql_expr_test:
      - expr: 'ALERTS{alertname=~"CoveySink.*", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveySinkFull", alertstate="firing", sink="down", job="covey", severity="page"}'
            value: 1
          - labels: 'ALERTS{alertname="CoveySinkLagging", alertstate="firing", sink="down", job="covey", severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="CoveySinkDeadLetters", alertstate="firing", sink="down", job="covey", severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="CoveySinkRuleFails", alertstate="firing", sink="down", job="covey", severity="warning", reason="invalid_json"}'
            value: 1

  - name: CoveyNodeExcluded
    interval: 1m
    input_series:
      - series: 'covey_health_findings{job="covey",instance="a:8080",kind="node_excluded",severity="critical",subject="c",cause="disk_full"}'
        values: '_x5 1x10'
      - series: 'covey_health_findings{job="covey",instance="b:8080",kind="node_excluded",severity="critical",subject="c",cause="disk_full"}'
        values: '_x5 1x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyNodeExcluded", alertstate="firing"}'
        eval_time: 4m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyNodeExcluded", alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyNodeExcluded", alertstate="firing", job="covey", subject="c", cause="disk_full", severity="warning"}'
            value: 1

  - name: CoveyNodeDegraded
    interval: 1m
    input_series:
      - series: 'covey_health_findings{job="covey",instance="a:8080",kind="node_degraded",severity="critical",subject="c",cause="disk_stalled"}'
        values: '_x5 1x10'
      - series: 'covey_health_findings{job="covey",instance="b:8080",kind="node_degraded",severity="critical",subject="c",cause="disk_stalled"}'
        values: '_x5 1x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyNodeDegraded", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyNodeDegraded", alertstate="firing"}'
        eval_time: 7m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyNodeDegraded", alertstate="firing", job="covey", subject="c", cause="disk_stalled", severity="page"}'
            value: 1

  - name: CoveyNodeImpaired
    interval: 1m
    input_series:
      - series: 'covey_health_findings{job="covey",instance="a:8080",kind="thread_died",severity="critical",subject="c",cause=""}'
        values: '_x5 1x10'
      - series: 'covey_health_findings{job="covey",instance="b:8080",kind="thread_died",severity="critical",subject="c",cause=""}'
        values: '_x5 1x10'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyNodeImpaired", alertstate="firing"}'
        eval_time: 6m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyNodeImpaired", alertstate="firing"}'
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyNodeImpaired", alertstate="firing", job="covey", subject="c", kind="thread_died", severity="warning"}'
            value: 1

  - name: CoveyOperationStalled
    interval: 1m
    input_series:
      - series: 'covey_oldest_pending_seconds{job="covey",instance="a:8080",operation="sync"}'
        values: '0x5 60+60x5'
      - series: 'covey_lease_held{job="covey",instance="a:8080"}'
        values: '1x12'
    promql_expr_test:
      - expr: 'ALERTS{alertname="CoveyOperationStalled", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
      - expr: 'ALERTS{alertname="CoveyOperationStalled", alertstate="firing"}'
        eval_time: 7m
        exp_samples:
          - labels: 'ALERTS{alertname="CoveyOperationStalled", alertstate="firing", job="covey", instance="a:8080", operation="sync", severity="page"}'
            value: 1

  - name: an excluded node pages nobody
    interval: 1m
    input_series:
      - series: 'covey_ready{job="covey",instance="a:8080"}'
        values: '1x10'
      - series: 'covey_cluster_members{job="covey",instance="a:8080"}'
        values: '2x10'
      - series: 'covey_cluster_members{job="covey",instance="c:8080"}'
        values: '1x10'
      - series: 'covey_excluded{job="covey",instance="c:8080"}'
        values: '1x10'
      - series: 'covey_storage_full{job="covey",instance="c:8080"}'
        values: '1x10'
      - series: 'covey_partitions_under_replicated{job="covey",instance="c:8080"}'
        values: '20x10'
      - series: 'covey_spill_stalled_partitions{job="covey",instance="c:8080"}'
        values: '3x10'
      - series: 'up{job="covey",instance="a:8080"}'
        values: '1x10'
    promql_expr_test:
      - expr: 'ALERTS{severity="page"}'
        eval_time: 8m
        exp_samples: []
