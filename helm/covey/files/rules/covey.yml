# Alert rules for a Covey cluster. They select job="covey". docs/reference/metrics.md describes every metric.
# Severity "page": clients are affected, act now. Severity "warning": investigate the same day.
# Aggregations keep namespace and job, so that one Prometheus can watch several clusters and route their alerts.
groups:
  - name: covey-nodes
    rules:
      - alert: CoveyUnavailable
        expr: max by (namespace, job) (covey_ready{job="covey"} or 0 * up{job="covey"}) == 0 or absent(up{job="covey"})
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "No node of {{ $labels.job }} is ready"
          description: "All nodes are down, not ready or unreachable for Prometheus. Check that their processes or pods exist, and then /health/ready."

      # The delay exceeds a rolling restart, in which a cluster of three has no spare node.
      - alert: CoveyCannotLoseNode
        expr: sum by (namespace, job) (covey_ready{job="covey"}) > 0 <= (max by (namespace, job) (covey_cluster_members_needed{job="covey"}) > 1)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} ready nodes, and would have no quorum after one more failure"
          description: "covey status lists the nodes that count toward the quorum. Start those that are down, or remove them with covey remove-node."

      - alert: CoveyScalingStuck
        expr: max by (namespace, job) (covey_cluster_size{job="covey"} > (covey_cluster_size_wanted{job="covey"} != 0))
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} still has {{ $value }} nodes, and does not follow its replica count"
          description: "A pod that was scaled away cannot drain, or the nodes cannot read the count; their logs give the reason. Scale up again before Kubernetes kills the pod."

      - alert: CoveyNodeDown
        expr: up{job="covey"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} is down"
          description: "The process or host is down, or the management port is unreachable. Clients reconnect to other nodes. The node's partitions have one replica fewer until it returns."

      - alert: CoveyNodeNotReady
        expr: covey_ready{job="covey"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} is running but not ready"
          description: "Check /health/ready on the node's management port, or covey_condition, for the unmet condition."

      # Every member exports the same findings. The subject is the responsible node, not the one that was scraped.
      - alert: CoveyNodeExcluded
        expr: max by (namespace, job, subject, cause) (covey_health_findings{job="covey", kind="node_excluded"}) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }} is excluded from the cluster: {{ $labels.cause }}"
          description: "The other nodes serve its clients and partitions, and it rejoins when it is healthy. covey status shows the remedy. Stop no other node."

      - alert: CoveyNodeDegraded
        expr: max by (namespace, job, subject, cause) (covey_health_findings{job="covey", kind="node_degraded"}) > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.subject }} holds up clients and cannot be excluded: {{ $labels.cause }}"
          description: "covey status shows the remedy, and why the node is not excluded."

      - alert: CoveyNodeImpaired
        expr: max by (namespace, job, subject, kind) (covey_health_findings{job="covey", kind=~"node_slow|thread_died|log_blocked"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.subject }} is impaired: {{ $labels.kind }}"
          description: "covey status shows the details and the remedy."

      # An excluded node has no lease, and holds up no client.
      - alert: CoveyOperationStalled
        expr: covey_oldest_pending_seconds{job="covey"} > 30 and ignoring (operation) covey_lease_held{job="covey"} == 1
        labels:
          severity: page
        annotations:
          summary: "A {{ $labels.operation }} on {{ or $labels.pod $labels.instance }} has been pending for {{ $value | humanizeDuration }}"
          description: "For a write, sync or spill, check this node's disk. For a batch or task, covey status names the responsible node."

      # A node that is still joining sees no quorum either. A lease on any node proves that the cluster has one.
      - alert: CoveyNoQuorum
        expr: covey_cluster_members{job="covey"} < covey_cluster_members_needed{job="covey"} unless on (namespace, job) covey_lease_held{job="covey"} == 1 unless process_uptime_seconds{job="covey"} < 120
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} has lost quorum and refuses clients"
          description: "The node sees {{ $value }} members. Restart the missing nodes or repair the network. Lower the expected cluster size only if nodes are permanently gone."

      - alert: CoveyLeaseLost
        expr: covey_lease_held{job="covey"} == 0 and covey_cluster_members{job="covey"} >= covey_cluster_members_needed{job="covey"} unless process_uptime_seconds{job="covey"} < 300 unless ignoring (condition) covey_condition{job="covey", condition="running"} == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} has no lease although it sees a quorum"
          description: "A majority of the members is not renewing the lease. Check for packet loss between nodes and for overloaded nodes."

      - alert: CoveyWouldNotRestart
        expr: covey_configuration_valid{job="covey"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} would not start again"
          description: "Its configuration, or a certificate, secret or file that it names, has become invalid. The log and covey status show the error. Correct it before you stop any node."

      - alert: CoveyClocksDiffer
        expr: max by (namespace, job) (covey_clock_offset_seconds{job="covey"}) - min by (namespace, job) (covey_clock_offset_seconds{job="covey"}) > 10
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Node clocks differ by {{ $value | humanizeDuration }}"
          description: "Clients are not affected. Synchronize the clocks with NTP. The node whose covey_clock_offset_seconds differs from the others has the wrong clock."

      # Nodes that are joining or have been drained are not members.
      - alert: CoveyClusterSplit
        expr: stddev by (namespace, job) (covey_cluster_members{job="covey"} unless covey_excluded{job="covey"} == 1 unless process_uptime_seconds{job="covey"} < 300 unless ignoring (condition) covey_condition{job="covey", condition="running"} == 0) > 0
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "Nodes disagree on cluster membership"
          description: "There is a network partition, or a node has missed a membership change. The minority side refuses clients and rejoins automatically when the network recovers."

      - alert: CoveyNodeRestartsItself
        expr: increase(covey_node_restarts_total{job="covey"}[30m]) > 2
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} lost its lease and rejoined {{ $value | humanize }} times in 30 minutes"
          description: "Each rejoin disconnects all clients of the node. The usual causes are long process pauses and an unstable network. Check the log."

  - name: covey-data
    rules:
      - alert: CoveyPartitionsWithoutOwner
        # No alert while a live member cannot be scraped, since its partitions cannot be counted. Members that are down
        # own no partitions.
        expr: sum by (namespace, job) (covey_partitions_owned{job="covey"}) < max by (namespace, job) (covey_partitions{job="covey"}) and count by (namespace, job) (covey_partitions_owned{job="covey"}) >= max by (namespace, job) (covey_cluster_members{job="covey"})
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "Only {{ $value }} partitions have an owner"
          description: "Sessions in the other partitions cannot be opened, and publishes to them are not acknowledged. More nodes are down than there are backups. Restart them."

      - alert: CoveyPartitionsLost
        expr: max by (namespace, job) (covey_recovery_lost_partitions{job="covey"} unless covey_excluded{job="covey"} == 1) > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} partitions are unavailable because all their replicas are down"
          description: "Their sessions are not lost. Restart the nodes that held them, with their disks. /health/ready names these nodes."

      - alert: CoveyUnderReplicated
        expr: covey_partitions_under_replicated{job="covey"} > 0 unless covey_excluded{job="covey"} == 1
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} has {{ $value }} under-replicated partitions"
          description: "QoS 1 and 2 publishes to these partitions may not be acknowledged, and another node failure may lose messages. Restart the missing nodes."

      - alert: CoveyZoneLossRisk
        expr: max by (namespace, job, risk) (covey_zone_loss_risk{job="covey"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The loss of one zone would cost {{ $labels.risk }}"
          description: "/health/ready names the zones. Start the missing nodes, or spread the nodes evenly over at least three zones."

      - alert: CoveyRecoveryWaits
        expr: covey_recovery_waiting{job="covey"} == 1
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} is waiting for other nodes to complete recovery"
          description: "/health/ready names the missing nodes. Start them, or lower cluster.recovery-members. Lowering it can lose data if more than one node is missing."

      - alert: CoveyDamagedPartitions
        expr: covey_recovery_partitions{job="covey", state="damaged"} > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} found {{ $value }} corrupt partitions on its disk"
          description: "Replicas from other nodes are used if available. The log names the files. The disk may be failing."

      - alert: CoveyStorageFails
        expr: increase(covey_storage_failures_total{job="covey", operation!="corrupt"}[10m]) > 0
        labels:
          severity: page
        annotations:
          summary: "Storage operation {{ $labels.operation }} is failing on {{ or $labels.pod $labels.instance }}"
          description: "The operation is retried, and publishes that depend on it are not acknowledged meanwhile. Check the log for the cause."

      - alert: CoveyDataQuarantined
        expr: covey_storage_quarantined{job="covey"} > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} has data in quarantine"
          description: "It may hold acknowledged messages that were not delivered. covey doctor lists the files. Recover the messages, or delete the files."

      - alert: CoveyDiskFull
        expr: covey_storage_full{job="covey"} == 1 unless covey_excluded{job="covey"} == 1
        labels:
          severity: page
        annotations:
          summary: "The disk of {{ or $labels.pod $labels.instance }} is full or at storage.max-size; QoS 1 and 2 publishes are rejected"
          description: "Delivery continues. Free disk space or shorten the queues, and the node accepts publishes again automatically."

      - alert: CoveyBackupOverdue
        # Before the first backup, the longest uptime stands for its age.
        expr: (min by (namespace, job) (covey_backup_age_seconds{job="covey"} >= 0) or max by (namespace, job) (process_uptime_seconds{job="covey"})) > max by (namespace, job) (covey_backup_age_limit_seconds{job="covey"} > 0)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has had no complete backup for {{ $value | humanizeDuration }}"
          description: "That exceeds storage.backup-max-age. Check the job that runs covey backup: it may be Pending, suspended, or unable to upload."

      - alert: CoveyDiskFillsUp
        # The log grows and is compacted in cycles, so the peaks of free space must fall too, and still be falling.
        expr: predict_linear(covey_storage_usable_bytes{job="covey"}[1h], 4 * 3600) < 0 and predict_linear(covey_storage_usable_bytes{job="covey"}[15m], 4 * 3600) < 0 and max_over_time(covey_storage_usable_bytes{job="covey"}[30m]) < 0.85 * max_over_time(covey_storage_usable_bytes{job="covey"}[30m] offset 1h)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ or $labels.pod $labels.instance }} will be full within four hours"
          description: "QoS 1 and 2 publishes are rejected when free space falls to storage.reserve. Queue files (covey_spill_file_bytes) stop growing at about 1.5 times storage.max-size."

      - alert: CoveyQueuesNearDiskLimit
        expr: covey_spill_bytes{job="covey"} / covey_spill_limit_bytes{job="covey"} and covey_spill_bytes{job="covey"} >= (covey_spill_warning_bytes{job="covey"} or 0.7 * covey_spill_limit_bytes{job="covey"})
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Queues use {{ $value | humanizePercentage }} of storage.max-size on {{ or $labels.pod $labels.instance }}"
          description: "{{ with printf `covey_spill_until_full_seconds{instance=%q} >= 0` $labels.instance | query }}Estimated time until full: {{ . | first | value | humanizeDuration }}. {{ end }}Little or no capacity is left for the loss of a node. From 75%, the largest queues block their topics; raise the limit with covey configuration. The dashboard and covey sessions --order queue list the largest queues."

      - alert: CoveyQueueWillBlockTopics
        expr: covey_queue_until_blocked_seconds{job="covey"} > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A queue on {{ or $labels.pod $labels.instance }} will block its topics in {{ $value | humanizeDuration }}"
          description: "Publishes to its topics will be rejected. covey status names the queue, its topics and the command that deletes it."

      - alert: CoveyQueueBlocksTopics
        expr: covey_queue_until_blocked_seconds{job="covey"} == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "A queue on {{ or $labels.pod $labels.instance }} blocks its topics"
          description: "Publishes to its topics are rejected, and other topics keep working. covey status names the queue, its topics and the command that deletes it."

      - alert: CoveyQueueCopyStalled
        expr: covey_spill_stalled_partitions{job="covey"} > 0 unless covey_excluded{job="covey"} == 1
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} cannot copy the queued messages of {{ $value }} partitions"
          description: "These messages are under-replicated. Start the nodes that are down, and check this node's disk."

      - alert: CoveyQueueReadsFail
        expr: increase(covey_spill_failed_reads_total{job="covey"}[2m]) > 0 unless covey_excluded{job="covey"} == 1
        for: 3m
        labels:
          severity: page
        annotations:
          summary: "No reachable node has the next messages of a queue on {{ or $labels.pod $labels.instance }}"
          description: "Delivery from that queue waits; the log names it. Start the nodes that are down. storage.recovery=salvage drops the messages."

      # The second term covers damage that was found at startup, before the first scrape.
      - alert: CoveyQueueFilesDamaged
        expr: increase(covey_storage_failures_total{job="covey", operation="corrupt"}[1h]) > 0 or (covey_storage_failures_total{job="covey", operation="corrupt"} > 0 unless covey_storage_failures_total{job="covey", operation="corrupt"} offset 1h)
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} has found damaged queue files"
          description: "The node copies the messages from another replica, if there is one. Check the log and the disk."

      - alert: CoveyScrubFoundDamage
        expr: increase(covey_storage_scrub_errors_total{job="covey"}[1h]) > 0 or covey_storage_unrepaired_partitions{job="covey"} > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} has found damage on its disk"
          description: "The node repairs it from memory or from another replica. `covey status` names the partitions that are not repaired. The disk may be failing."

      - alert: CoveyScrubOverdue
        expr: covey_storage_scrub_overdue{job="covey"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The scrub of {{ or $labels.pod $labels.instance }} is overdue"
          description: "Damage on its disk may go unnoticed. Check the log, or raise storage.scrub-interval."

      - alert: CoveyMemoryNearlyUsed
        expr: (covey_buckets_bytes{job="covey"} - covey_buckets_reserve_bytes{job="covey"} or covey_buckets_bytes{job="covey"}) / covey_buckets_limit_bytes{job="covey"} > 0.9 or covey_buckets_state_ratio{job="covey"} > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Sessions and queues use {{ $value | humanizePercentage }} of the memory limit on {{ or $labels.pod $labels.instance }}"
          description: "At the limit, new long-lived data is rejected. `covey status` shows what holds the memory. Delete it, or add nodes or memory."

      - alert: CoveyMemoryFull
        expr: covey_memory_rejecting{job="covey"} == 1
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} rejects new long-lived data"
          description: "The label kind says which. `covey status` names the largest holders and the remedy."

      - alert: CoveyMemoryLowForFailover
        expr: covey_buckets_failover_bytes{job="covey"} / covey_buckets_limit_bytes{job="covey"} > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "With one node missing, {{ or $labels.pod $labels.instance }} needs {{ $value | humanizePercentage }} of its memory limit"
          description: "A failover takes the rest from the failover reserve, which leaves less for connections; covey status shows whether the reserve suffices. Add nodes or memory, or delete sessions."

  - name: covey-messages
    rules:
      - alert: CoveyQueuesGrow
        expr: sum by (namespace, job) (deriv(mqtt_queue_messages{job="covey"}[15m])) > 10 and sum by (namespace, job) (mqtt_queue_messages{job="covey"}) > 100000
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Queues have grown by {{ $value | humanize }} messages per second for 30 minutes"
          description: "Subscribers are offline or too slow. mqtt_sessions - mqtt_sessions_connected is the number of offline sessions. covey explain diagnoses a single client."

      - alert: CoveyMessagesWithheld
        expr: sum by (namespace, job) (mqtt_withheld_messages{job="covey"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize }} queued messages are withheld, because the ACL denies them"
          description: "A change of the ACL has taken topics from subscribers, which the log names. The oldest messages are dropped when space runs out. Correct the ACL, or renew the subscriptions if the change was intended."

      - alert: CoveyMessagesDropped
        expr: sum by (namespace, job, reason) (rate(mqtt_messages_dropped_total{job="covey", reason!~"expired|slow_reader|deleted"}[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize }} messages per second are dropped: {{ $labels.reason }}"
          description: "The reason label names the limit. See docs/reference/limits.md for its configuration key."

      - alert: CoveySlowReaders
        expr: sum by (namespace, job) (rate(mqtt_messages_dropped_total{job="covey", reason="slow_reader"}[5m])) > 0.01 * sum by (namespace, job) (rate(mqtt_messages_sent_total{job="covey", qos="0"}[5m]))
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "More than 1% of QoS 0 messages are dropped for slow consumers"
          description: "The subscribers or their networks cannot keep up with the message rate. With QoS 1, messages would be queued up to the queue limit."

      - alert: CoveyPublishesRefused
        expr: sum by (namespace, job, reason) (rate(mqtt_publishes_refused_total{job="covey", reason=~".*_full|quota_exceeded"}[5m])) > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $value | humanize }} publishes per second are rejected: {{ $labels.reason }}"
          description: "Publishers receive reason code 0x97 (MQTT 5) or no PUBACK (MQTT 3), and must retry."

      - alert: CoveyStuckSessions
        expr: mqtt_stuck_sessions{job="covey"} > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} sessions on {{ or $labels.pod $labels.instance }} are stuck with undelivered messages"
          description: "The node's log names the clients and what they wait for. Run `covey explain` for one of them, and see docs/reference/troubleshooting.md."

      - alert: CoveyHintsLost
        # On a busy node, many hints are only a few milliseconds late.
        expr: rate(covey_hints_reconciled_total{job="covey"}[15m]) > 10 and on (namespace, job) (rate(covey_link_messages_dropped_total{job="covey"}[5m]) > 0 or rate(covey_hints_reconciled_total{job="covey"}[15m]) > 0.5 * sum without (qos) (rate(mqtt_messages_sent_total{job="covey"}[15m])))
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize }} messages per second are delayed on {{ or $labels.pod $labels.instance }} by lost delivery hints"
          description: "No message is lost. The cluster network drops packets or a node is overloaded. Check covey_link_messages_dropped_total."

  - name: covey-latency
    rules:
      - alert: CoveySlowAcknowledgements
        expr: histogram_quantile(0.99, sum by (namespace, job, le) (rate(mqtt_publish_acknowledge_seconds_bucket{job="covey"}[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The p99 publish acknowledgement latency is {{ $value | humanizeDuration }}"
          description: "Compare covey_batch_seconds, covey_storage_sync_seconds and covey_event_loop_lag_seconds."

      - alert: CoveyEventLoopLag
        expr: histogram_quantile(0.99, sum by (namespace, job, instance, pod, le) (rate(covey_event_loop_lag_seconds_bucket{job="covey"}[5m]))) > 0.25
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Event loop lag on {{ or $labels.pod $labels.instance }} is {{ $value | humanizeDuration }}"
          description: "Check for CPU saturation, long GC pauses (jvm_gc_pause_seconds) and other workloads on the host."

      - alert: CoveyOverloaded
        expr: max by (namespace, job, instance, pod) (rate(covey_event_loop_overload_seconds_total{job="covey"}[2m])) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} is overloaded, and throttles new connections and publishers"
          description: "Compare covey_event_loop_lag_seconds (CPU) and covey_batch_seconds (replication). Add capacity, and rebalance."

      - alert: CoveyDiskSlow
        expr: histogram_quantile(0.99, sum by (namespace, job, instance, pod, le) (rate(covey_storage_sync_seconds_bucket{job="covey"}[10m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "fsync of the write-ahead log on {{ or $labels.pod $labels.instance }} takes {{ $value | humanizeDuration }}"
          description: "With storage.durability=fsync, every acknowledgement waits for it. With os, a power failure can lose more data."

      - alert: CoveyFewFileDescriptors
        expr: process_files_open_files{job="covey"} / process_files_max_files{job="covey"} > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} has used {{ $value | humanizePercentage }} of its file descriptors"
          description: "New connections will be refused at the limit. Raise it (ulimit -n, LimitNOFILE) and restart the node."

      - alert: CoveyBridgeDown
        expr: max by (namespace, job, bridge) (covey_bridge_connected{job="covey"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Bridge {{ $labels.bridge }} is not connected"
          description: "The bridge's queue grows until it drops messages. The dashboard and the log of the node that runs the bridge show the cause."

      - alert: CoveyBridgeDeadLetters
        expr: max by (namespace, job, bridge) (covey_bridge_dead_letters{job="covey"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Bridge {{ $labels.bridge }} has {{ $value }} messages in its dead-letter queue"
          description: "The remote broker did not accept them. The log names each cause; fix it, then replay or purge the queue."

      - alert: CoveySinkFull
        expr: max by (namespace, job, sink) (covey_sink_full{job="covey"}) == 1
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "Sink {{ $labels.sink }} is full"
          description: "Its QoS 1 and 2 publishes are rejected, and it misses QoS 0 messages. Repair the target, purge the dead letters or raise the sink's queue-bytes."

      # A rolling restart that adds a sink reaches the older nodes last, so they do not page while a newer node is less
      # than 5 minutes old. This ends after 30 minutes, or a node in a crash loop would suppress the alert forever.
      - alert: CoveySinkMissing
        expr: max by (namespace, job, instance, pod, sink) (covey_sink_missing{job="covey"}) == 1 unless on (namespace, job, instance) (process_uptime_seconds{job="covey"} > on (namespace, job) group_left () (min by (namespace, job) (process_uptime_seconds{job="covey"}) < 300) unless on (namespace, job, instance) covey_sink_missing{job="covey"} offset 30m)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ or $labels.pod $labels.instance }} lacks sink {{ $labels.sink }}"
          description: "Other nodes have this sink, but this node does not deliver its rows. If it is disabled here, it also misses the messages that are published on this node. Configure it on every node, and keep its queues."

      - alert: CoveyTenantNearQuota
        expr: max by (namespace, job, tenant, quota) (covey_tenant_usage{job="covey"} / covey_tenant_quota{job="covey"}) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Tenant {{ $labels.tenant }} uses {{ $value | humanizePercentage }} of its {{ $labels.quota }}"
          description: "At the quota, its clients are rejected or slowed down. Other tenants are not affected. covey tenants shows the usage."

      - alert: CoveyGroupLagging
        expr: max by (namespace, job, group) (covey_group_lag_seconds{job="covey"}) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind"
          description: "It has no workers, or too few. Messages are kept within its limits. covey groups shows the members."

      - alert: CoveyGroupDeadLetters
        expr: max by (namespace, job, group) (covey_group_dead_letters{job="covey"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} has {{ $value }} dead letters"
          description: "covey groups NAME --dead-letters shows each cause. Fix it, then replay or purge them."

      - alert: CoveySinkLagging
        expr: max by (namespace, job, sink) (covey_sink_lag_seconds{job="covey"}) > 300 unless min by (namespace, job, sink) (covey_sink_paused{job="covey"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Sink {{ $labels.sink }} is {{ $value | humanizeDuration }} behind"
          description: "The target is down or too slow. Rows are kept until the sink is full. covey sinks shows the cause."

      - alert: CoveySinkDeadLetters
        expr: max by (namespace, job, sink) (covey_sink_dead_letters{job="covey"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Sink {{ $labels.sink }} has {{ $value }} rows in its dead-letter queue"
          description: "covey sinks NAME --dead-letters shows each cause. Fix it, then replay or purge them."

      # The series starts with the first failure, which increase() does not count.
      - alert: CoveySinkRuleFails
        expr: sum by (namespace, job, sink, reason) (increase(covey_sink_rule_failures_total{job="covey"}[10m]) > 0 or (covey_sink_rule_failures_total{job="covey"} unless covey_sink_rule_failures_total{job="covey"} offset 10m)) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The rule of sink {{ $labels.sink }} fails with {{ $labels.reason }}"
          description: "These messages become dead letters. covey sinks NAME shows the last one."

      - alert: CoveySourceFailing
        expr: max by (namespace, job, source) (covey_source_failing{job="covey"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Source {{ $labels.source }} cannot read or publish"
          description: "Kafka is unreachable, a topic is missing, a receiver is full, a transaction stays open, or the source needs a decision. The records wait in Kafka. covey sources shows the cause."

      - alert: CoveySourceLagging
        expr: max by (namespace, job, source) (covey_source_lag_seconds{job="covey"}) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Source {{ $labels.source }} is {{ $value | humanizeDuration }} behind"
          description: "Records arrive faster than they are published, or a partition is blocked. covey sources NAME shows the lag of each partition."

      - alert: CoveySourceDeadLetters
        expr: max by (namespace, job, source) (covey_source_dead_letters{job="covey"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Source {{ $labels.source }} has {{ $value }} records in its dead-letter queue"
          description: "covey sources NAME --dead-letters shows each cause. Fix it, then replay or purge them."

      - alert: CoveySourceLostRecords
        expr: sum by (namespace, job, source) (increase(covey_source_lost_offsets_total{job="covey"}[1h]) > 0 or (covey_source_lost_offsets_total{job="covey"} > 0 unless covey_source_lost_offsets_total{job="covey"} offset 1h)) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Kafka deleted records before source {{ $labels.source }} read them"
          description: "The source was behind or stopped for longer than the topic's retention. The log names the partitions."

      - alert: CoveyRevocationListExpires
        expr: covey_revocation_list_expiry_seconds{job="covey"} < 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A CRL of listener {{ $labels.listener }} on {{ or $labels.pod $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "After it expires, the listener refuses all clients of that CA. A node loads a new CRL within ten seconds. Check the job that fetches it."

      - alert: CoveyCertificateExpires
        expr: covey_certificate_expiry_seconds{job="covey"} < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The certificate of listener {{ $labels.listener }} on {{ or $labels.pod $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Clients and remote brokers reject an expired certificate. A node loads renewed files within ten seconds. Check that renewal runs and writes to the configured files."
