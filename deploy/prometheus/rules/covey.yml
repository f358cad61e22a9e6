# Alerts for a Covey cluster. Each asks for the job "covey" only; docs/metrics.md says what every metric means and what to do.
# "page": somebody has to act now, clients are hurt. "warning": look at it today.
groups:
  - name: covey-nodes
    rules:
      - alert: CoveyNodeDown
        expr: up{job="covey"} == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus"
          description: "The process or the machine is gone, or the management port is not reachable. Clients reconnect elsewhere; partitions have a copy fewer until the node is back."

      - alert: CoveyNodeNotReady
        expr: covey_ready{job="covey"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} runs but does not serve clients"
          description: "/health/ready on its management port names what is missing; so does covey_condition."

      - alert: CoveyNoQuorum
        expr: covey_cluster_members{job="covey"} < covey_cluster_members_needed{job="covey"}
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} sees too few members and refuses clients"
          description: "It sees {{ $value }} members. Bring back nodes or the network between them; only when nodes are gone for good, lower what is expected."

      - alert: CoveyLeaseLost
        expr: covey_lease_held{job="covey"} == 0 and covey_cluster_members{job="covey"} >= covey_cluster_members_needed{job="covey"}
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} has no lease although it sees enough members"
          description: "A majority does not renew it: the network loses messages between nodes, or they are too busy to answer."

      - alert: CoveyClocksDiffer
        expr: max(covey_clock_offset_seconds{job="covey"}) - min(covey_clock_offset_seconds{job="covey"}) > 10
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the clocks of the nodes are {{ $value | humanizeDuration }} apart"
          description: "Clients are not affected. Have all clocks set by NTP; where covey_clock_offset_seconds differs from that of the other nodes, the clock is wrong."

      - alert: CoveyClusterSplit
        expr: max(covey_cluster_members{job="covey"}) != min(covey_cluster_members{job="covey"})
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "nodes do not agree on who the members are"
          description: "The cluster is split, or one node has not noticed a change. The smaller part refuses clients and joins again by itself once the network is whole."

      - alert: CoveyNodeRestartsItself
        expr: increase(covey_node_restarts_total{job="covey"}[30m]) > 2
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} gave up its membership {{ $value | humanize }} times in half an hour"
          description: "Each time all its clients are disconnected. Long pauses of the process or a bad network; the log says why."

  - name: covey-data
    rules:
      - alert: CoveyPartitionsWithoutOwner
        # What a member owns that Prometheus does not reach cannot be counted, so then there is no alert; members that are down own nothing.
        expr: sum(covey_partitions_owned{job="covey"}) < max(covey_partitions{job="covey"}) and count(covey_partitions_owned{job="covey"}) >= max(covey_cluster_members{job="covey"})
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "only {{ $value }} partitions have an owner"
          description: "Sessions of the others cannot be opened, and publishes to them are not acknowledged. More nodes are down than there are copies; bring them back."

      - alert: CoveyPartitionsLost
        expr: max(covey_recovery_lost_partitions{job="covey"}) > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} partitions have no bucket: all nodes that held them are down"
          description: "Their sessions are unavailable, not lost: start the nodes that held them, on their disks. /health/ready says whose."

      - alert: CoveyUnderReplicated
        expr: covey_partitions_under_replicated{job="covey"} > 0
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.instance }} have too few copies"
          description: "Publishes of QoS 1 and 2 to them are not acknowledged, and the loss of one more node may lose messages. Bring back nodes."

      - alert: CoveyRecoveryWaits
        expr: covey_recovery_waiting{job="covey"} == 1
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} waits for other nodes' disks"
          description: "/health/ready says whose. Start these nodes, or say with cluster.recovery-members that fewer are enough. That loses data if more than cluster.backup-count nodes are missing."

      - alert: CoveyDamagedPartitions
        expr: covey_recovery_partitions{job="covey", state="damaged"} > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} found {{ $value }} damaged partitions on its disk"
          description: "Another node's copies are used where there are any. The log names the files; the disk may be failing."

      - alert: CoveyStorageFails
        expr: increase(covey_storage_failures_total{job="covey"}[10m]) > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.operation }} fails on the disk of {{ $labels.instance }}"
          description: "Each is tried again; what waits for it is not acknowledged. The log says why."

      - alert: CoveyDiskFull
        expr: covey_storage_full{job="covey"} == 1
        labels:
          severity: page
        annotations:
          summary: "the disk of {{ $labels.instance }} is full: publishes of QoS 1 and 2 are refused"
          description: "Reading goes on. Make room; the node takes publishes again by itself."

      - alert: CoveyDiskFillsUp
        expr: predict_linear(covey_storage_usable_bytes{job="covey"}[1h], 4 * 3600) < 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} will be full within four hours"
          description: "At the reserve (storage.reserve) publishes of QoS 1 and 2 are refused. Look for growing queues (mqtt_queue_bytes) first."

      - alert: CoveyMemoryNearlyUsed
        expr: covey_buckets_bytes{job="covey"} / covey_buckets_limit_bytes{job="covey"} > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "sessions and queues take {{ $value | humanizePercentage }} of what {{ $labels.instance }} may use for them"
          description: "At 100 % publishes are refused with reason node_full. Consumers that are away are the usual cause; else more nodes or memory."

  - name: covey-messages
    rules:
      - alert: CoveyQueuesGrow
        expr: sum(deriv(mqtt_queue_messages{job="covey"}[15m])) > 10 and sum(mqtt_queue_messages{job="covey"}) > 100000
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "queues grow by {{ $value | humanize }} messages per second, for half an hour"
          description: "Consumers are away or too slow. mqtt_sessions - mqtt_sessions_connected tells how many are away; /api/v1/sessions/{client-id} why one gets nothing."

      - alert: CoveyMessagesDropped
        expr: sum by (reason) (rate(mqtt_messages_dropped_total{job="covey", reason!~"expired|slow_reader"}[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize }} messages per second are dropped: {{ $labels.reason }}"
          description: "The reason names the limit; docs/limits.md has its key and what else can be done."

      - alert: CoveySlowReaders
        expr: sum(rate(mqtt_messages_dropped_total{job="covey", reason="slow_reader"}[5m])) > 0.01 * sum(rate(mqtt_messages_sent_total{job="covey", qos="0"}[5m]))
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "more than one in a hundred messages of QoS 0 is dropped because clients do not read"
          description: "They are slower than what they subscribed to, or their network is. QoS 1 would queue instead, within bounds."

      - alert: CoveyPublishesRefused
        expr: sum by (reason) (rate(mqtt_publishes_refused_total{job="covey", reason=~".*_full|quota_exceeded"}[5m])) > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $value | humanize }} publishes per second are refused: {{ $labels.reason }}"
          description: "Publishers are told 0x97 or get no PUBACK; they keep their messages, if they can."

      - alert: CoveyStuckSessions
        expr: mqtt_stuck_sessions{job="covey"} > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} sessions at {{ $labels.instance }} get nothing although messages wait and there is room"
          description: "They were asked for again without success: a defect of the broker. /api/v1/sessions/{client-id} has what is known; the client may reconnect."

      - alert: CoveyHintsLost
        expr: rate(covey_hints_reconciled_total{job="covey"}[15m]) > 10
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize }} messages per second reach {{ $labels.instance }} late because their hint was lost"
          description: "Nothing is lost. The network between the nodes drops, or a node is overloaded; covey_link_messages_dropped_total tells which."

  - name: covey-latency
    rules:
      - alert: CoveySlowAcknowledgements
        expr: histogram_quantile(0.99, sum by (le) (rate(mqtt_publish_acknowledge_seconds_bucket{job="covey"}[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "one in a hundred publishes waits longer than {{ $value | humanizeDuration }} for its acknowledgement"
          description: "Compare covey_batch_seconds, covey_storage_sync_seconds and covey_event_loop_lag_seconds."

      - alert: CoveyEventLoopLag
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(covey_event_loop_lag_seconds_bucket{job="covey"}[5m]))) > 0.25
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "event loops of {{ $labels.instance }} are {{ $value | humanizeDuration }} late"
          description: "Too few processors for the load, long garbage collections (jvm_gc_pause_seconds), or the machine is starved by others."

      - alert: CoveyDiskSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(covey_storage_sync_seconds_bucket{job="covey"}[10m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "syncing the log of {{ $labels.instance }} takes {{ $value | humanizeDuration }}"
          description: "With storage.durability=fsync every acknowledgement waits for it; with os, more is at stake when the power fails."

      - alert: CoveyFewFileDescriptors
        expr: process_files_open_files{job="covey"} / process_files_max_files{job="covey"} > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its file descriptors"
          description: "New connections will be refused by the system. Raise the limit (ulimit -n, LimitNOFILE) and start the node again."

      - alert: CoveyBridgeDown
        expr: max by (bridge) (covey_bridge_connected{job="covey"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "bridge {{ $labels.bridge }} is not connected"
          description: "Its queue grows until it drops messages. The dashboard and the log of the node that runs the bridge show the cause."

      - alert: CoveyBridgeDeadLetters
        expr: max by (bridge) (covey_bridge_dead_letters{job="covey"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "bridge {{ $labels.bridge }} has {{ $value }} messages in its dead-letter queue"
          description: "The remote broker did not accept them. The log names each cause; fix it, then replay or purge the queue."

      - alert: CoveyRevocationListExpires
        expr: covey_revocation_list_expiry_seconds{job="covey"} < 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "a revocation list of listener {{ $labels.listener }} at {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Once it has expired, the listener refuses all clients of that authority. A node uses a newer list within ten seconds: look whether the job that fetches it runs."

      - alert: CoveyCertificateExpires
        expr: covey_certificate_expiry_seconds{job="covey"} < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "the certificate of listener {{ $labels.listener }} at {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Clients refuse an expired certificate, and so does the remote broker of a bridge. A node uses renewed files within ten seconds: look whether the renewal runs, and whether it writes these files."
