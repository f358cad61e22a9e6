package io.covey.observability;

import java.util.List;

/**
 * All metrics of a node. docs/reference/metrics.md is generated from this enum, and the alerts and dashboards in deploy/ may use
 * only these metrics. Labels have low cardinality: never a client id or a topic.
 */
public enum Metric {
    CONNECTIONS(
            Kind.GAUGE,
            "mqtt_connections",
            "clients connected to this node",
            "If uneven across nodes, run `covey rebalance` and check the load balancer."),
    CONNECTIONS_REBALANCED(
            Kind.COUNTER,
            "covey_connections_rebalanced_total",
            "connections that this node has closed for a rebalance",
            "If it keeps growing while no node starts, the load balancer spreads clients unevenly."),
    CONNECTIONS_HALF_OPEN(
            Kind.GAUGE,
            "mqtt_connections_half_open",
            "connections that have not sent CONNECT yet",
            "Near `mqtt.half-open-connections`: a peer is holding idle connections open. Find its address."),
    CONNECTION_EVENTS(
            Kind.COUNTER,
            "mqtt_connection_events_total",
            "connection events, such as connected, disconnected, violation and subscription_refused, by MQTT"
                    + " reason code",
            "Many `violation`: a client library is faulty. Many `session_without_expiry`: clients expect a"
                    + " persistent session but set no Session Expiry Interval.",
            "listener",
            "event",
            "reason"),
    CONNECTIONS_REFUSED(
            Kind.COUNTER,
            "mqtt_connections_refused_total",
            "refused connections: closed on accept, failed TLS handshakes, rejected WebSocket upgrades and"
                    + " refused CONNECTs",
            "The reason is a limit (see docs/reference/limits.md), an MQTT reason code, `tls` for a failed handshake,"
                    + " or `websocket_*` for a rejected upgrade. The log has the details.",
            "listener",
            "reason"),
    CERTIFICATE_EXPIRY(
            Kind.GAUGE,
            "covey_certificate_expiry_seconds",
            "time until a TLS listener's first certificate expires; negative after expiry",
            "Below 14 days: renewal is failing or writes to other files. The label `cluster.event-bus` is the"
                    + " inter-node certificate. `bridges.<name>` is a bridge's client"
                    + " certificate, and `(management)` is the management port's.",
            "listener"),
    REVOCATION_LIST_EXPIRY(
            Kind.GAUGE,
            "covey_revocation_list_expiry_seconds",
            "time until the first CRL in a listener's `crl-file` expires; negative after expiry",
            "Near 0: clients of that CA will be refused soon. Check the job that fetches the CRL.",
            "listener"),
    BRIDGE_CONNECTED(
            Kind.GAUGE,
            "covey_bridge_connected",
            "1 while the bridge is connected to its remote broker from this node",
            "0 on all nodes: check the log of the node that runs the bridge.",
            "bridge"),
    BRIDGE_MESSAGES(
            Kind.COUNTER,
            "covey_bridge_messages_total",
            "messages forwarded by a bridge; `out` is toward the remote broker",
            "Flat while messages are published: the remote broker is not acknowledging.",
            "bridge",
            "direction"),
    BRIDGE_DROPPED(
            Kind.COUNTER,
            "covey_bridge_dropped_total",
            "messages that a bridge has neither forwarded nor kept as dead letters",
            "`refused`: rejected permanently. `too_large`: above the remote broker's limit. `unacknowledged`:"
                    + " the remote broker closed the connection or never responded. `invalid`: the mapped topic is"
                    + " invalid. `no_rule`: queued under earlier rules. `expired`: expired during retries. `slow`: QoS 0 that the remote"
                    + " broker did not read in time. `loop` (returned to this cluster) and `duplicate` (overlapping"
                    + " rules) are not losses.",
            "bridge",
            "direction",
            "reason"),
    BRIDGE_DEAD_LETTERED(
            Kind.COUNTER,
            "covey_bridge_dead_lettered_total",
            "outgoing QoS 1 and 2 messages moved to a bridge's dead-letter queue",
            "The reasons are those of `covey_bridge_dropped_total`.",
            "bridge",
            "reason"),
    BRIDGE_RETRIES(
            Kind.COUNTER,
            "covey_bridge_retries_total",
            "temporary rejections by the remote broker, after which the bridge retries",
            "Rising steadily: the remote broker is throttling or full. Set `bridges.<name>.message-rate`.",
            "bridge"),
    BRIDGE_REORDERED(
            Kind.COUNTER,
            "covey_bridge_reordered_total",
            "messages that overtook a rejected one of their topic: `certain`, or `possible` if responses are missing",
            "If the order matters, set `bridges.<name>.receive-maximum` to 1. `possible` also rises when a busy"
                    + " connection breaks, or its bridge moves to another node.",
            "bridge",
            "direction",
            "certainty"),
    BRIDGE_DEAD_LETTERS(
            Kind.GAUGE,
            "covey_bridge_dead_letters",
            "messages in the dead-letter queue of a bridge that this node runs",
            "Above 0: the log names each message and its cause. Fix that, then replay or purge the queue (docs/guides/integrate/bridges.md).",
            "bridge"),
    PLUGIN_INFO(
            Kind.GAUGE,
            "covey_plugin_info",
            "the plugins of this node; always 1",
            "`covey status` warns if the nodes differ.",
            "plugin",
            "version"),
    PLUGIN_FAILURES(
            Kind.COUNTER,
            "covey_plugin_failures_total",
            "failed calls of a plugin's authenticator, sink, function or lifecycle, and its failed publishes",
            "The reason is error, timeout or busy. The log has the exception, or the stack at the timeout.",
            "plugin",
            "kind",
            "reason"),
    PLUGIN_STUCK_CALLS(
            Kind.GAUGE,
            "covey_plugin_stuck_calls",
            "calls of a plugin that have timed out and still occupy their thread",
            "The plugin ignores interrupts. Give its I/O a timeout, and restart the node.",
            "plugin"),
    PLUGIN_SLOW_FUNCTION_CALLS(
            Kind.COUNTER,
            "covey_plugin_slow_function_calls_total",
            "calls of a plugin's SQL function that exceeded plugins.NAME.slow-function",
            "Such a call delays all clients of its event loop. Move the work to a sink.",
            "plugin",
            "function"),
    PLUGIN_EVENTS(
            Kind.COUNTER,
            "covey_plugin_events_total",
            "the counters that plugins define",
            "See the plugin's documentation.",
            "plugin",
            "name"),
    SINK_MATCHED(
            Kind.COUNTER,
            "covey_sink_matched_total",
            "messages whose topic a sink selects",
            "Flat while messages are published: check the sink's topic filters.",
            "sink"),
    TENANTS(Kind.GAUGE, "covey_tenants", "tenants that have clients or data, in the whole cluster", ""),
    TENANT_USAGE(
            Kind.GAUGE,
            "covey_tenant_usage",
            "what a tenant uses in the whole cluster; only for the `tenancy.metrics-tenants` nearest to a quota",
            "Every node reports the same, so aggregate with `max`. `covey tenants` lists all tenants.",
            "tenant",
            "quota"),
    GROUP_QUEUED(
            Kind.GAUGE,
            "covey_group_queued_messages",
            "messages of a declared group that wait or are unacknowledged",
            "Every node reports the whole cluster, so aggregate with max().",
            "group"),
    GROUP_QUEUED_BYTES(
            Kind.GAUGE,
            "covey_group_queued_bytes",
            "size of the messages that wait in a declared group",
            "Every node reports the whole cluster, so aggregate with max().",
            "group"),
    GROUP_LAG(
            Kind.GAUGE,
            "covey_group_lag_seconds",
            "age of a declared group's oldest waiting message",
            "Growing: the group has no workers, or too few."
                    + " Every node reports the whole cluster, so aggregate with max().",
            "group"),
    GROUP_MEMBERS(
            Kind.GAUGE,
            "covey_group_connected_members",
            "connected members of a declared group",
            "Every node reports the whole cluster, so aggregate with max().",
            "group"),
    GROUP_DEAD_LETTERS(
            Kind.GAUGE,
            "covey_group_dead_letters",
            "messages in a declared group's dead-letter queue",
            "Above 0: run `covey groups NAME --dead-letters`, fix the cause, then replay or purge them."
                    + " Every node reports the whole cluster, so aggregate with max().",
            "group"),
    GROUP_DEAD_LETTERS_FULL(
            Kind.GAUGE,
            "covey_group_dead_letters_full",
            "1 while a declared group's dead letters are at their limit",
            "Failed messages stay in the group. Replay or purge the dead letters."
                    + " Every node reports the whole cluster, so aggregate with max().",
            "group"),
    GROUP_HISTORY_BYTES(
            Kind.GAUGE,
            "covey_group_history_bytes",
            "Size of a declared group's history",
            "The oldest messages are trimmed at groups.NAME.history-bytes. Every node reports the whole cluster, so aggregate with max().",
            "group"),
    GROUP_HISTORY_AGE(
            Kind.GAUGE,
            "covey_group_history_age_seconds",
            "Age of the oldest message in a declared group's history",
            "If it stays below groups.NAME.history, raise history-bytes or add disk space. Every node reports the whole cluster, so aggregate with max().",
            "group"),
    TENANT_QUOTA(
            Kind.GAUGE,
            "covey_tenant_quota",
            "the limit of `covey_tenant_usage`, where there is one",
            "Raise it with `tenants.NAME.QUOTA`.",
            "tenant",
            "quota"),
    TENANT_MESSAGES(
            Kind.COUNTER,
            "covey_tenant_messages_total",
            "accepted publishes to a tenant's topics (`received`), and deliveries to its clients (`sent`)",
            "",
            "tenant",
            "direction"),
    TENANT_PAYLOAD_BYTES(
            Kind.COUNTER,
            "covey_tenant_payload_bytes_total",
            "the payloads of `covey_tenant_messages_total`",
            "",
            "tenant",
            "direction"),
    TENANT_DEFERRED(
            Kind.GAUGE,
            "covey_tenant_deferred_messages",
            "messages that wait for their tenant's quota or share",
            "",
            "tenant"),
    TENANT_ABOVE_SHARE(
            Kind.GAUGE,
            "covey_tenant_above_share",
            "1 while a tenant exceeds its share of a nearly full queue or node",
            "",
            "tenant"),
    TENANT_FALLBACKS(
            Kind.COUNTER,
            "covey_tenant_fallbacks_total",
            "clients accepted without `tenancy.attribute`",
            "Set `tenancy.required`."),
    TENANT_QUOTA_ENFORCED(
            Kind.COUNTER,
            "covey_tenant_quota_enforced_total",
            "connections, subscriptions and messages that a tenant's quota has rejected or delayed on this node",
            "The log and `covey tenants` name the tenant.",
            "quota"),
    VALIDATION_CHECKS(
            Kind.COUNTER,
            "covey_validation_checks_total",
            "messages that a validation has checked, valid or not",
            "If it stays at 0, check the Topic Filters with `covey explain`.",
            "validation"),
    VALIDATION_FAILURES(
            Kind.COUNTER,
            "covey_validation_failures_total",
            "messages that failed a validation; in the mode `report` they were still accepted",
            "The log and `covey trace` name the client and the cause. The reasons are in docs/guides/integrate/validation.md.",
            "validation",
            "mode",
            "reason"),
    SINK_RULE_FAILURES(
            Kind.COUNTER,
            "covey_sink_rule_failures_total",
            "messages on which a sink's rule failed, and which become dead letters",
            "`covey sinks NAME` shows the last such message. The reasons are in docs/reference/limits.md.",
            "sink",
            "reason"),
    SINK_ROWS(
            Kind.COUNTER,
            "covey_sink_rows_total",
            "rows that a sink's rule produced, including those of rejected publishes",
            "Flat while messages match: test the rule's conditions with `covey rule test`.",
            "sink"),
    SINK_OVER_LIMIT(
            Kind.COUNTER,
            "covey_sink_over_limit_total",
            "messages that had rows while a sink was full",
            "QoS 1 and 2 publishes were rejected, and QoS 0 messages did not reach the sink.",
            "sink"),
    SINK_FILTERED(
            Kind.COUNTER, "covey_sink_filtered_total", "messages for which a sink's rule had no output", "", "sink"),
    SINK_REJECTED(
            Kind.COUNTER,
            "covey_sink_rejected_total",
            "rows that were not queued because a quota rejected their publish",
            "",
            "sink"),
    SINK_DROPPED(
            Kind.COUNTER,
            "covey_sink_dropped_total",
            "rows that a sink dropped above `queue-bytes` or `dead-letter-bytes`",
            "The log names the limit. See `sinks.<name>.overflow`.",
            "sink"),
    SINK_BLOCKED(
            Kind.GAUGE,
            "covey_sink_blocked_queues",
            "queues on this node whose first row keeps failing",
            "`covey sinks NAME` shows the rows, and `--skip` moves one to the dead letters.",
            "sink"),
    SINK_DEAD_LETTERS_FULL(
            Kind.GAUGE,
            "covey_sink_dead_letters_full",
            "1 while the dead letters of a sink exceed their limit",
            "Replay or purge them, or raise `sinks.<name>.dead-letter-bytes`.",
            "sink"),
    DEAD_LETTERS_BYTES(
            Kind.GAUGE,
            "covey_dead_letters_bytes",
            "size of a dead-letter queue, named like `sinks.archive`",
            "Near covey_dead_letters_limit_bytes: replay or purge them. Aggregate over nodes with max().",
            "queue"),
    DEAD_LETTERS_LIMIT_BYTES(
            Kind.GAUGE, "covey_dead_letters_limit_bytes", "effective limit of covey_dead_letters_bytes", "", "queue"),
    SINK_DELIVERED(Kind.COUNTER, "covey_sink_delivered_total", "rows that a sink's target accepted", "", "sink"),
    SINK_RETRIES(
            Kind.COUNTER,
            "covey_sink_retries_total",
            "writes to a sink's target that failed temporarily",
            "Rising steadily: the target is down or throttling. `covey sinks` shows the cause.",
            "sink"),
    SINK_DEAD_LETTERED(
            Kind.COUNTER, "covey_sink_dead_lettered_total", "rows moved to a sink's dead-letter queue", "", "sink"),
    SINK_QUEUED(
            Kind.GAUGE,
            "covey_sink_queued_rows",
            "rows that a sink has not delivered yet",
            "Every node reports the whole cluster, so aggregate with max().",
            "sink"),
    SINK_QUEUED_BYTES(
            Kind.GAUGE,
            "covey_sink_queued_bytes",
            "size of a sink's queued rows and dead letters, as it counts towards the limit",
            "Every node reports the whole cluster, so aggregate with max().",
            "sink"),
    SINK_LAG(
            Kind.GAUGE,
            "covey_sink_lag_seconds",
            "age of a sink's oldest queued row",
            "Growing: the target is down or too slow, or the sink is paused. Every node reports the whole "
                    + "cluster, so aggregate with max().",
            "sink"),
    SINK_DEAD_LETTERS(
            Kind.GAUGE,
            "covey_sink_dead_letters",
            "rows in a sink's dead-letter queue",
            "Above 0: run `covey sinks NAME --dead-letters`, fix the cause, then replay or purge them. Every "
                    + "node reports the whole cluster, so aggregate with max().",
            "sink"),
    SINK_MISSING(
            Kind.GAUGE,
            "covey_sink_missing",
            "1 for a sink that another node has enabled and this node has not",
            "This node queues the rows unless it has disabled the sink. Configure the sink on every node.",
            "sink"),
    SINK_ORPHANED_ROWS(
            Kind.GAUGE,
            "covey_sink_orphaned_rows",
            "queued rows and dead letters of a sink that is not configured on this node",
            "Configure the sink again. If `covey sinks` lists it as removed, no node has it, and "
                    + "`covey sessions '$sink/NAME/*' --delete` deletes them. Every node "
                    + "reports the whole cluster, so aggregate with max().",
            "sink"),
    SINK_ORPHANED_BYTES(
            Kind.GAUGE,
            "covey_sink_orphaned_bytes",
            "size of the rows in covey_sink_orphaned_rows, which counts towards the common limit of sinks",
            "Every node reports the whole cluster, so aggregate with max().",
            "sink"),
    SINK_FULL(
            Kind.GAUGE,
            "covey_sink_full",
            "1 while this node rejects publishes because a sink is full",
            "Repair the target, purge the dead letters or raise `sinks.<name>.queue-bytes`.",
            "sink"),
    SINK_PAUSED(Kind.GAUGE, "covey_sink_paused", "1 while a sink is paused on this node", "", "sink"),
    SOURCE_RECEIVED(
            Kind.COUNTER,
            "covey_source_received_total",
            "records that a source has read, including those read again after a failure",
            "",
            "source"),
    SOURCE_PUBLISHED(
            Kind.COUNTER, "covey_source_published_total", "messages that a source has published", "", "source"),
    SOURCE_UNMATCHED(
            Kind.COUNTER,
            "covey_source_unmatched_total",
            "messages of a source that no subscription or sink took",
            "Rising steadily: the topic template is wrong, or the devices have no sessions. Dropped"
                    + " duplicates after a failover count too.",
            "source"),
    SOURCE_SKIPPED(
            Kind.COUNTER,
            "covey_source_skipped_total",
            "records for which a source published nothing, by reason: filtered, expired, tombstone or loop",
            "",
            "source",
            "reason"),
    SOURCE_RETRIES(
            Kind.COUNTER,
            "covey_source_retries_total",
            "attempts of a source that a quota rejected",
            "`covey sources` shows the cause.",
            "source"),
    SOURCE_DEAD_LETTERED(
            Kind.COUNTER,
            "covey_source_dead_lettered_total",
            "records moved to a source's dead-letter queue",
            "",
            "source"),
    SOURCE_DROPPED(
            Kind.COUNTER,
            "covey_source_dropped_total",
            "failed records that a source dropped above dead-letter-bytes",
            "",
            "source"),
    SOURCE_LOST(
            Kind.COUNTER,
            "covey_source_lost_offsets_total",
            "offsets that Kafka deleted before a source read them",
            "Above 0: raise the topic's retention.",
            "source"),
    SOURCE_LAG_RECORDS(
            Kind.GAUGE,
            "covey_source_lag_offsets",
            "offsets that a source's consumer group has not committed yet",
            "Every node reports the whole cluster, so aggregate with max().",
            "source"),
    SOURCE_LAG(
            Kind.GAUGE,
            "covey_source_lag_seconds",
            "age of the oldest record that this node has fetched and not yet published",
            "Growing: a receiver is full, or the cluster is too slow.",
            "source"),
    SOURCE_PARTITIONS(Kind.GAUGE, "covey_source_partitions", "Kafka partitions that this node reads", "", "source"),
    SOURCE_BUFFERED_BYTES(
            Kind.GAUGE,
            "covey_source_buffered_bytes",
            "size of the records that this node has fetched and not yet published",
            "Fetching pauses above buffer-bytes.",
            "source"),
    SOURCE_FAILING(
            Kind.GAUGE,
            "covey_source_failing",
            "1 while a source cannot read or publish on this node",
            "`covey sources` shows the cause.",
            "source"),
    SOURCE_PAUSED(
            Kind.GAUGE, "covey_source_paused", "1 while a source is paused or disabled on this node", "", "source"),
    SOURCE_DEAD_LETTERS(
            Kind.GAUGE,
            "covey_source_dead_letters",
            "records in a source's dead-letter queue",
            "Above 0: run `covey sources NAME --dead-letters`. Every node reports the whole cluster, so"
                    + " aggregate with max().",
            "source"),
    SOURCE_DEAD_LETTERS_FULL(
            Kind.GAUGE,
            "covey_source_dead_letters_full",
            "1 while a source's dead letters exceed their limit",
            "Replay or purge them, or raise dead-letter-bytes.",
            "source"),
    CLIENTS_SLOWED(
            Kind.COUNTER,
            "mqtt_clients_slowed_total",
            "times that a client was throttled",
            "`publish_rate`: a client exceeds `mqtt.client.message-rate` or `byte-rate`. `takeovers`: several"
                    + " clients use one client id, which the log names. `large_publishes`: a large packet waits for"
                    + " memory (`mqtt.large-publish-bytes`, `mqtt.input-bytes`).",
            "listener",
            "reason"),
    SLOW_READERS_CLOSED(
            Kind.COUNTER,
            "mqtt_slow_readers_closed_total",
            "slow consumers that were disconnected",
            "`timeout`: the client is dead or overloaded. `memory`: the total buffered output exceeded"
                    + " `mqtt.output-bytes`.",
            "listener",
            "reason"),
    OUTPUT_BYTES(
            Kind.GAUGE,
            "mqtt_output_bytes",
            "bytes buffered for slow consumers",
            "Grows while clients read more slowly than messages arrive."),
    TAKEOVER_SECONDS(
            Kind.HISTOGRAM,
            "mqtt_takeover_seconds",
            "time that a new connection waited for the previous connection of its client id to close",
            "Seconds: the node of the previous connection is unresponsive or overloaded."),
    PACKETS_RECEIVED(Kind.COUNTER, "mqtt_packets_received_total", "control packets of all types received", ""),
    PACKETS_SENT(Kind.COUNTER, "mqtt_packets_sent_total", "control packets of all types sent", ""),
    WIRE_RECEIVED_BYTES(
            Kind.COUNTER,
            "mqtt_wire_received_bytes_total",
            "MQTT bytes received, excluding TLS and WebSocket overhead",
            ""),
    WIRE_SENT_BYTES(
            Kind.COUNTER, "mqtt_wire_sent_bytes_total", "MQTT bytes sent, excluding TLS and WebSocket overhead", ""),

    MESSAGES_RECEIVED(Kind.COUNTER, "mqtt_messages_received_total", "PUBLISH packets accepted from clients", "", "qos"),
    PUBLISH_PACKETS(
            Kind.COUNTER,
            "mqtt_publish_packets_total",
            "complete PUBLISH packets read from clients, whatever their outcome",
            "The difference from mqtt_publish_outcomes_total is the number of publishes in progress."),
    PUBLISH_OUTCOMES(
            Kind.COUNTER,
            "mqtt_publish_outcomes_total",
            "PUBLISH packets from clients, by outcome: routed, unmatched, rejected, dropped_duplicate,"
                    + " dropped_bridge_loop, dropped_connection_closed or dropped_node_unavailable",
            "`rejected`: mqtt_publishes_refused_total, mqtt_messages_dropped_total or the log has the reason."
                    + " `dropped_connection_closed`: the node refused or closed the connection first; the log says"
                    + " why. `dropped_node_unavailable`: the node lost its lease.",
            "outcome"),
    MESSAGES_ADMITTED(
            Kind.COUNTER,
            "covey_messages_admitted_total",
            "messages that entered the broker, by source: client, bridge, rest, will, delayed, republish, event,"
                    + " certificate, plugin or kafka",
            "",
            "source"),
    MESSAGES_SENT(
            Kind.COUNTER,
            "mqtt_messages_sent_total",
            "PUBLISH packets sent to clients, including redeliveries and excluding the broker's $SYS messages",
            "",
            "qos"),
    PAYLOAD_RECEIVED_BYTES(
            Kind.COUNTER, "mqtt_payload_received_bytes_total", "payload bytes accepted from clients", "", "qos"),
    PAYLOAD_SENT_BYTES(Kind.COUNTER, "mqtt_payload_sent_bytes_total", "payload bytes sent to clients", "", "qos"),
    MESSAGES_DROPPED(
            Kind.COUNTER,
            "mqtt_messages_dropped_total",
            "messages dropped for a subscriber without notifying the publisher",
            "The reason names the limit (see docs/reference/limits.md). `queue_full`, `expired`: a subscriber was"
                    + " offline or slow for too long. `absent_session`: evicted at the memory limit or at"
                    + " `storage.max-size`, or cut by a lowered queue limit; `covey sessions` lists the offline sessions."
                    + " `slow_reader`, `channel_full`: QoS 0 only. `not_authorized`: the ACL"
                    + " denies the subscriber. `publish_rate`: QoS 0 above the `mqtt.client.*` rate limits, with"
                    + " `too-fast: refuse`. `bridge_loop`: returned through a loop of bridges."
                    + " `session_closed`: a clean session was disconnected to free memory."
                    + " `deleted`: an operator deleted the session or purged its queue.",
            "reason"),
    PUBLISHES_REFUSED(
            Kind.COUNTER,
            "mqtt_publishes_refused_total",
            "rejected publishes; MQTT 5 publishers get a reason code, MQTT 3 publishers get no" + " acknowledgement",
            "`backlog_full`, `queue_full`: `covey status` names the queue. `storage_full`: free disk space."
                    + " `bucket_full`, `node_full`: subscribers are offline or too"
                    + " slow. `publish_rate`: a client exceeds the `mqtt.client.*` rate limits, with `too-fast: refuse`.",
            "reason"),
    PUBLISH_ACKNOWLEDGE_SECONDS(
            Kind.HISTOGRAM,
            "mqtt_publish_acknowledge_seconds",
            "latency from receiving a QoS 1 or 2 PUBLISH to sending its PUBACK or PUBREC",
            "Compare with `covey_batch_seconds` (replication), `covey_event_loop_lag_seconds` and"
                    + " `covey_storage_sync_seconds`."),
    PUBLISH_DELIVERY_SECONDS(
            Kind.HISTOGRAM,
            "mqtt_publish_delivery_seconds",
            "latency from receiving a message to sending it to an already connected subscriber; measured in"
                    + " milliseconds across two nodes' clocks, excluding retained and redelivered messages",
            "High while acknowledgements are fast: the subscribers' in-flight windows are full, or clocks"
                    + " differ."),

    SESSIONS(
            Kind.GAUGE,
            "mqtt_sessions",
            "sessions in the partitions that this node owns, including transient ones; sum over nodes for the"
                    + " cluster total",
            ""),
    SESSIONS_CONNECTED(
            Kind.GAUGE,
            "mqtt_sessions_connected",
            "sessions in mqtt_sessions whose client is connected to any node",
            "Falling while mqtt_sessions is constant: clients are offline and their queues grow."),
    SESSIONS_EXPIRED(
            Kind.COUNTER,
            "mqtt_sessions_expired_total",
            "sessions in owned partitions that reached their Session Expiry Interval",
            "Their queued messages are deleted too. Clients choose the interval, up to"
                    + " `mqtt.session.expiry.max`."),
    SUBSCRIPTIONS(
            Kind.GAUGE,
            "mqtt_subscriptions",
            "subscriptions of persistent sessions in owned partitions, excluding Shared Subscriptions",
            ""),
    SUBSCRIPTIONS_SHARED(
            Kind.GAUGE,
            "mqtt_subscriptions_shared",
            "Shared Subscriptions of persistent sessions in owned partitions and of transient sessions on"
                    + " this node",
            ""),
    SUBSCRIPTIONS_TRANSIENT(
            Kind.GAUGE,
            "mqtt_subscriptions_transient",
            "subscriptions of transient sessions (which end with the connection) on this node, excluding"
                    + " Shared Subscriptions",
            ""),
    ROUTES(
            Kind.GAUGE,
            "covey_routes",
            "distinct Topic Filters in this node's route table",
            "Different between nodes for more than a few seconds: route updates are not propagating."),
    QUEUE_MESSAGES(
            Kind.GAUGE,
            "mqtt_queue_messages",
            "messages queued for sessions and sinks in owned partitions, including those in flight",
            "Growing steadily: subscribers are offline or too slow. Use `covey explain` on one of them."),
    WITHHELD_MESSAGES(
            Kind.GAUGE,
            "mqtt_withheld_messages",
            "messages in mqtt_queue_messages that wait until the ACL allows their topics",
            "Above 0: a change of the ACL has taken topics from subscribers. Correct it, or renew their subscriptions."),
    QUEUE_BYTES(
            Kind.GAUGE,
            "mqtt_queue_bytes",
            "size of the messages in mqtt_queue_messages; a message counts in full in each queue",
            ""),
    QUEUE_OLDEST_AGE_SECONDS(
            Kind.GAUGE,
            "mqtt_queue_oldest_age_seconds",
            "age of the oldest queued message in owned partitions; each is sampled every 5 s, 4,096 sessions at a time",
            "This is the lag of the slowest or longest-offline subscriber."),
    SHARED_SET_ASIDE(
            Kind.GAUGE,
            "mqtt_shared_set_aside_messages",
            "messages of Shared Subscriptions in owned partitions that no connected member may or can receive",
            "Above 0: check the ACL and the members' Maximum Packet Size."),
    SHARED_UNSPREAD(
            Kind.GAUGE,
            "mqtt_shared_unspread_groups",
            "groups in owned partitions that have reached `mqtt.shared.spread-after` but keep one queue:"
                    + " `sticky`, `low_limits`, `partition_limit` or `set_aside`",
            "Above 0: one partition limits the throughput of such a group. See docs/guides/integrate/shared-subscriptions.md.",
            "reason"),
    RETAINED_MESSAGES(Kind.GAUGE, "mqtt_retained_messages", "retained messages in owned partitions", ""),
    RETAINED_BYTES(Kind.GAUGE, "mqtt_retained_bytes", "size of the messages in mqtt_retained_messages", ""),
    DELAYED_MESSAGES(Kind.GAUGE, "mqtt_delayed_messages", "delayed messages that wait in owned partitions", ""),
    TOPIC_TREE_SKIPPED(
            Kind.COUNTER,
            "covey_topic_tree_skipped_messages_total",
            "messages that the dashboard's topic tree did not count, because it had no space for their topics",
            "Delivery is not affected. The tree may use a sixteenth of the heap, up to 128 MiB.",
            "reason"),
    ORIGINS_FORGOTTEN(
            Kind.GAUGE,
            "mqtt_qos2_publishers_forgotten",
            "times that an owned partition evicted deduplication state: only that of sources,"
                    + " republish sinks and replays, or a REST message id that has failed for an hour",
            "Growing: retries may be delivered twice. See docs/internals/internal-limits.md."),
    LAST_SEEN_EVICTED(
            Kind.GAUGE,
            "mqtt_last_seen_evicted",
            "last connections of clients without a session that the owned partitions have evicted for lack of memory",
            "Growing: such clients are forgotten before mqtt.last-seen.retention. Raise mqtt.last-seen.bytes."),
    RESERVED_IDS_EVICTED(
            Kind.GAUGE,
            "mqtt_reserved_client_ids_evicted",
            "reservations of client ids without a session that the owned partitions have evicted for lack of memory",
            "Growing: clients connect with random ids, or a very large fleet shares one user. Give them fixed ids, and a user each."),
    STUCK_SESSIONS(
            Kind.GAUGE,
            "mqtt_stuck_sessions",
            "sessions on this node that have queued messages and a free window, but were sent nothing for"
                    + " `mqtt.session.stuck-after`",
            "The log and `covey explain` say what they wait for."),
    SESSIONS_KICKED(
            Kind.COUNTER,
            "mqtt_sessions_kicked_total",
            "times that a stuck session's queue was fetched again",
            "A few after a node failure are harmless. A steady rate means that delivery hints are lost; see"
                    + " covey_link_messages_dropped_total."),
    WILLS_PENDING(
            Kind.GAUGE,
            "covey_wills_pending",
            "Will Messages and Shared Subscription messages that are due but not yet confirmed by all target"
                    + " partitions",
            "Constantly above 0: a partition is not responding."),

    READY(
            Kind.GAUGE,
            "covey_ready",
            "1 while this node is ready to serve clients, as reported by /health/ready",
            "0: covey_condition and /health/ready name the unmet condition."),
    CONDITION(
            Kind.GAUGE,
            "covey_condition",
            "1 if the readiness condition is met",
            "/health/ready describes each condition.",
            "condition"),
    HEALTH_FINDINGS(
            Kind.GAUGE,
            "covey_health_findings",
            "1 for each finding of the cluster's health verdict; updated every 10 s once the node is scraped",
            "The subject is the responsible node or component. `covey status` shows the details and the remedy.",
            "kind",
            "severity",
            "subject",
            "cause"),
    OLDEST_PENDING_SECONDS(
            Kind.GAUGE,
            "covey_oldest_pending_seconds",
            "age of the oldest operation that has not completed: a disk write, sync, spill or read, a batch for a"
                    + " partition, or a task for a thread",
            "Histograms miss an operation that hangs. For batch, another node may be the cause; see `covey status`.",
            "operation"),
    EXCLUDED(
            Kind.GAUGE,
            "covey_excluded",
            "1 while the other nodes exclude this one because it is degraded",
            "Its other cluster metrics then describe only itself. `covey status` shows the cause."),
    EXCLUSIONS(
            Kind.COUNTER,
            "covey_exclusions_total",
            "exclusions of other, degraded nodes that this node has seen",
            "The log names each node and cause."),
    UNANSWERED_SECONDS(
            Kind.GAUGE,
            "covey_unanswered_seconds",
            "time for which this node's self-test (a CONNECT and a publish to itself) has had no response; 0"
                    + " while it passes",
            "A few seconds are normal during failover or overload. At 30 the node becomes not ready;"
                    + " /health/ready and the log name the stalled step."),
    CLOCK_OFFSET_SECONDS(
            Kind.GAUGE,
            "covey_clock_offset_seconds",
            "offset of the system clock from cluster time, which is used for expiry; negative if the system"
                    + " clock is behind",
            "Differing by seconds between nodes: a clock is wrong. Clients are not affected. Synchronize the"
                    + " clocks with NTP."),
    CONFIGURATION_VALID(
            Kind.GAUGE,
            "covey_configuration_valid",
            "1 while the node could start again with its configuration and files as they are now; checked every 30 s",
            "0: the log and `covey status` name the error. Correct it before you stop any node."),
    LEASE_HELD(
            Kind.GAUGE,
            "covey_lease_held",
            "1 while this node holds its lease, which a majority of members grants and which it needs to"
                    + " serve clients",
            "0: the node is isolated, or the cluster has no quorum."),
    CLUSTER_MEMBERS(
            Kind.GAUGE,
            "covey_cluster_members",
            "members that this node sees, including itself",
            "Different between nodes: there is a network partition."),
    CLUSTER_MEMBERS_NEEDED(
            Kind.GAUGE,
            "covey_cluster_members_needed",
            "the quorum: a majority of the agreed cluster size, and at least `cluster.minimum-members`",
            "Above covey_cluster_members: there is no quorum, and clients are refused."),
    FORMAT_VERSION(
            Kind.GAUGE,
            "covey_format_version",
            "the format version that the cluster writes; 0 while this node does not serve",
            ""),
    CLUSTER_SIZE(
            Kind.GAUGE,
            "covey_cluster_size",
            "with `cluster.stateful-set`, the agreed cluster size, which includes nodes that are down; 0 while unknown",
            "Above covey_cluster_size_wanted for long: a pod that was scaled away cannot be drained or removed."),
    CLUSTER_SIZE_WANTED(
            Kind.GAUGE,
            "covey_cluster_size_wanted",
            "with `cluster.stateful-set`, the replica count of the StatefulSet",
            "-1: the node cannot read it from the Kubernetes API."),
    ZONE_LOSS_RISK(
            Kind.GAUGE,
            "covey_zone_loss_risk",
            "zones whose loss would cost `data` (the zone holds all replicas of a partition) or the `quorum` (too few"
                    + " nodes would remain); 0 without `cluster.zone`",
            "Above 0 for long: start the missing nodes, or spread the nodes evenly over at least three zones.",
            "risk"),
    PARTITIONS(Kind.GAUGE, "covey_partitions", "partitions of the cluster", ""),
    PARTITIONS_OWNED(
            Kind.GAUGE,
            "covey_partitions_owned",
            "partitions that this node owns",
            "If the sum over nodes is below covey_partitions, some partitions have no owner."),
    PARTITIONS_UNDER_REPLICATED(
            Kind.GAUGE,
            "covey_partitions_under_replicated",
            "owned partitions with fewer in-sync backups than `cluster.backup-count`, or than the running nodes can hold if that is less; rechecked within seconds after a migration",
            "Above 0 for long: there are too few members or replication is failing. Publishes to these"
                    + " partitions may not be acknowledged."),
    REPLICAS_RECEIVED(
            Kind.COUNTER,
            "covey_replicas_received_total",
            "copies of partitions that this node has received: `small`; `snapshot`, which pauses its partition while it"
                    + " is sent; `prefetch` and `own_disk`, before a planned migration; `tail`, which completes those",
            "`snapshot` without a node failure: a backup has fallen behind, or a partition changed faster than it"
                    + " could be copied in advance.",
            "kind"),
    TAIL_BYTES(
            Kind.GAUGE,
            "covey_replica_tail_bytes",
            "disk space of the batches that this node keeps for nodes that are missing or joining; at most the size of its replicas in memory",
            ""),
    RESTARTS(
            Kind.COUNTER,
            "covey_node_restarts_total",
            "times that this process lost its lease, closed all connections and rejoined the cluster",
            "One is expected after a network partition or a process pause. Otherwise check the log."),
    BATCH_SECONDS(
            Kind.HISTOGRAM,
            "covey_batch_seconds",
            "latency from sending a batch of changes to its confirmation by the owner and all backups",
            "High: the cluster network, the partition threads or the disk are slow."),
    BATCH_COMMANDS(
            Kind.HISTOGRAM,
            "covey_batch_commands",
            "changes per confirmed batch",
            "Always 64 or more: the partitions are saturated or the nodes are far apart, and more partitions may help."),
    BATCH_REPEATS(
            Kind.COUNTER,
            "covey_batch_repeats_total",
            "batches retried because they were rejected or not confirmed",
            "Some are normal during membership changes. For a steady rate, check the log at DEBUG level."),
    HINTS_LOST(
            Kind.COUNTER,
            "covey_hints_lost_total",
            "times that a connection missed a delivery hint and fetched from its queue instead, including" + " retries",
            "This adds latency but loses no message. If frequent, see covey_hints_reconciled_total."),
    HINTS_RECONCILED(
            Kind.COUNTER,
            "covey_hints_reconciled_total",
            "messages fetched from a queue because their delivery hint was lost or late",
            "This adds latency but loses no message. If frequent, the cluster network drops packets or nodes"
                    + " are overloaded."),
    NODES_REFUSED(
            Kind.COUNTER,
            "covey_nodes_refused_total",
            "connections from other nodes that this node refused; a refused node retries every second",
            "`other_secret`, `no_secret`: the peer has a wrong `cluster.secret` or none; the log has its"
                    + " address. `other_encryption`: `cluster.encryption` is required on one node and disabled on the other."
                    + " `handshake_failed`: the peer sent invalid data, or did not finish the TLS handshake in 5 s."
                    + " `too_much`: the peer sent too much data before authenticating. `forbidden_class` counts"
                    + " packets that named a class outside the deserialization allow-list.",
            "reason"),
    LINK_DROPPED(
            Kind.COUNTER,
            "covey_link_messages_dropped_total",
            "dropped inter-node messages; they are resent or fetched later",
            "The event bus is overloaded, or a node is slow or down."),
    DELIVERY_BYTES(
            Kind.GAUGE,
            "covey_delivery_bytes",
            "unacknowledged messages in this node's replicas, of sessions with more than one in flight",
            "If it stays above half of covey_delivery_limit_bytes, look for consumers that do not acknowledge."),
    DELIVERY_LIMIT_BYTES(
            Kind.GAUGE, "covey_delivery_limit_bytes", "the delivery budget, an eighth of `mqtt.memory-limit`", ""),
    DELIVERY_THROTTLED(
            Kind.COUNTER,
            "covey_delivery_throttled_total",
            "times that the delivery budget delayed a dispatch (`window`) or a read from disk (`load`)",
            "Normal while a backlog is delivered. Nothing is dropped.",
            "reason"),
    MEMORY_BYTES(
            Kind.GAUGE,
            "covey_memory_bytes",
            "use of the node's memory account: sessions, subscriptions, retained, delayed, connections, queues,"
                    + " buffers or incoming",
            "`covey status` names the largest holders.",
            "kind"),
    MEMORY_LIMIT_BYTES(
            Kind.GAUGE, "covey_memory_limit_bytes", "size of the memory account, including the traffic reserve", ""),
    MEMORY_REJECTING(
            Kind.GAUGE,
            "covey_memory_rejecting",
            "1 while the memory account rejects more of a long-lived kind",
            "`covey status` names the remedy.",
            "kind"),
    MEMORY_DISCONNECTS(Kind.COUNTER, "covey_memory_disconnects_total", "consumers disconnected to free memory", ""),
    CONSUMERS_SILENT(
            Kind.GAUGE,
            "covey_consumers_silent",
            "connected clients that have unacknowledged messages, and have acknowledged nothing for 2 minutes",
            "`covey status` names some; see `covey explain`."),
    BUCKETS_BYTES(
            Kind.GAUGE,
            "covey_buckets_bytes",
            "estimated memory of all replicas on this node",
            "Near covey_buckets_limit_bytes: new data will be rejected. Add nodes or increase the heap."),
    BUCKETS_LIMIT_BYTES(
            Kind.GAUGE,
            "covey_buckets_limit_bytes",
            "replica memory above which new data is rejected (`mqtt.memory-limit`)",
            ""),
    BUCKETS_STATE_RATIO(
            Kind.GAUGE,
            "covey_buckets_state_ratio",
            "sessions, subscriptions and retained messages on this node, as a fraction of what they may take; that is less than `mqtt.memory-limit` in a cluster that can lose over a third of its nodes",
            "At 1, new sessions are rejected. Add nodes or increase the heap."),
    BUCKETS_FAILOVER_BYTES(
            Kind.GAUGE,
            "covey_buckets_failover_bytes",
            "estimated covey_buckets_bytes with one node missing, without messages that can spill; 0 if this node would get no more replicas",
            "Above covey_buckets_limit_bytes: a failover needs the failover reserve. Add nodes or increase the heap."),
    BUCKETS_RESERVE_BYTES(
            Kind.GAUGE,
            "covey_buckets_reserve_bytes",
            "the part of covey_buckets_bytes that is held for missing nodes and does not count towards the limit",
            "Above covey_buckets_reserve_limit_bytes: the heap may run out. Start or add a node."),
    BUCKETS_RESERVE_LIMIT_BYTES(
            Kind.GAUGE,
            "covey_buckets_reserve_limit_bytes",
            "size of the failover reserve: up to 75 % of the heap minus `mqtt.memory-limit`",
            ""),
    EVENT_LOOP_LAG_SECONDS(
            Kind.HISTOGRAM,
            "covey_event_loop_lag_seconds",
            "delay of an event loop's timers; sampled once a second",
            "Above 0.1: CPU saturation, long GC pauses or a frozen process.",
            "loop"),
    BROADCASTS_THROTTLED(
            Kind.COUNTER,
            "covey_broadcasts_throttled_total",
            "times that a publish waited for its publisher's earlier broadcasts",
            "Normal during a burst to many receivers. Only that publisher is slowed down."),
    SLOW_CONSUMER_WAITS(
            Kind.COUNTER,
            "covey_slow_consumer_waits_total",
            "times that a publish waited for the full queue of a transient session",
            "A subscriber on any node is too slow. It pauses its publishers for at most 2 s."),
    SLOW_CONSUMER_DISCONNECTS(
            Kind.COUNTER,
            "covey_slow_consumer_disconnects_total",
            "clients disconnected because the queue of their transient session was full",
            "The log names them. Make them consume faster, or give them persistent sessions."),
    EVENT_LOOP_OVERLOAD_SECONDS(
            Kind.COUNTER,
            "covey_event_loop_overload_seconds_total",
            "time for which an event loop throttled its publishers, because it or replication lagged",
            "A rate near 1: the load exceeds the cluster's CPU, disk or network. Add capacity, and rebalance.",
            "loop"),

    BACKUP_AGE_SECONDS(
            Kind.GAUGE,
            "covey_backup_age_seconds",
            "time since `covey backup` last completed an online backup; -1 if this node knows of none",
            "Above covey_backup_age_limit_seconds: check the job that takes the backups."),
    BACKUP_AGE_LIMIT_SECONDS(
            Kind.GAUGE, "covey_backup_age_limit_seconds", "storage.backup-max-age; 0 in a restore drill", ""),
    DRILL(Kind.GAUGE, "covey_drill", "1 if this node runs a restore drill (`node.drill`)", ""),
    STORAGE_LOG_BYTES(
            Kind.GAUGE,
            "covey_storage_log_bytes",
            "size of the write-ahead log on disk",
            "With a constant backlog, at most three times the live data."),
    STORAGE_SNAPSHOT_BYTES(
            Kind.GAUGE, "covey_storage_snapshot_bytes", "total size of the latest snapshot of each bucket", ""),
    STORAGE_SNAPSHOT_AGE_SECONDS(
            Kind.GAUGE,
            "covey_storage_snapshot_age_seconds",
            "age of the oldest snapshot in use",
            "An old snapshot is harmless: its bucket has changed little."),
    STORAGE_USABLE_BYTES(
            Kind.GAUGE,
            "covey_storage_usable_bytes",
            "free space on the disk of storage.directory",
            "At `storage.reserve`, publishes are rejected. Free disk space, and the node resumes" + " automatically."),
    STORAGE_RESERVE_BYTES(
            Kind.GAUGE,
            "covey_storage_reserve_bytes",
            "disk space reserved for the write-ahead log in case the disk fills up",
            "0 on a full disk: the reserve has been released. Free disk space."),
    STORAGE_FULL(
            Kind.GAUGE,
            "covey_storage_full",
            "1 while messages are rejected because the disk is full, replicas do not fit on it, or nothing may be"
                    + " evicted at storage.max-size",
            "Free disk space or shorten the queues, and the node resumes automatically."),
    STORAGE_WRITTEN_BYTES(
            Kind.COUNTER, "covey_storage_written_bytes_total", "bytes written to the write-ahead log", ""),
    STORAGE_WRITE_SECONDS(
            Kind.HISTOGRAM,
            "covey_storage_write_seconds",
            "duration of one write of the write-ahead log to the page cache",
            "Milliseconds: the kernel is throttling writes because the disk is too slow."),
    STORAGE_SYNC_SECONDS(
            Kind.HISTOGRAM,
            "covey_storage_sync_seconds",
            "duration of one fsync of the write-ahead log",
            "With `storage.durability=fsync`, every acknowledgement waits for it."),
    STORAGE_SNAPSHOT_SECONDS(
            Kind.HISTOGRAM, "covey_storage_snapshot_seconds", "time to write and sync one bucket's snapshot", ""),
    STORAGE_RENEWING(
            Kind.GAUGE,
            "covey_storage_renewing",
            "1 while acknowledgements are suspended after a failed fsync, until all buckets are rewritten",
            "Either this is brief or the node exits. Check the disk."),
    STORAGE_QUARANTINED(
            Kind.GAUGE,
            "covey_storage_quarantined",
            "directories that were set aside because they may hold the last copy of acknowledged messages",
            "Above 0: recover the messages or delete the directories. `covey doctor` lists them."),
    STORAGE_FAILURES(
            Kind.COUNTER,
            "covey_storage_failures_total",
            "storage failures by operation: write, sync, snapshot, spill (a write of queue files), corrupt or diverged",
            "Check the log and the disk. Failed writes are retried. `corrupt`: damaged queue files were found."
                    + " `diverged`: a replica with acknowledged changes that the cluster lacks was saved in `quarantine/`.",
            "operation"),
    STORAGE_SCRUB_TIMESTAMP_SECONDS(
            Kind.GAUGE,
            "covey_storage_scrub_timestamp_seconds",
            "Unix time at which the last complete scrub ended, or 0",
            ""),
    STORAGE_SCRUB_OVERDUE(
            Kind.GAUGE,
            "covey_storage_scrub_overdue",
            "1 if no scrub has completed for twice storage.scrub-interval plus an hour",
            "Check the log. A scrub reads at most 700 GB a day, so a large disk needs a longer interval."),
    STORAGE_SCRUB_ERRORS(
            Kind.COUNTER,
            "covey_storage_scrub_errors_total",
            "damaged log segments, snapshots and queue databases that the scrub has found",
            "The log names the files. Check the disk, even if they were repaired."),
    STORAGE_UNREPAIRED_PARTITIONS(
            Kind.GAUGE,
            "covey_storage_unrepaired_partitions",
            "partitions with damaged files that are not repaired yet",
            "`covey status` names them."),
    SPILL_MESSAGES(Kind.GAUGE, "covey_spill_messages", "queued messages on disk in owned partitions", ""),
    SPILL_BYTES(
            Kind.GAUGE,
            "covey_spill_bytes",
            "size of the queued messages on this node's disk, including backups",
            "From 75 % of it, the largest queues block their topics. `covey sessions --order queue` lists the largest queues."),
    SPILL_LIMIT_BYTES(Kind.GAUGE, "covey_spill_limit_bytes", "the effective storage.max-size", ""),
    SPILL_WARNING_BYTES(
            Kind.GAUGE,
            "covey_spill_warning_bytes",
            "the covey_spill_bytes from which this node is nearly full, or could not absorb the loss of another node",
            "Raise `storage.max-size` at run time, enlarge the volume, or add a node."),
    SPILL_FILE_BYTES(
            Kind.GAUGE,
            "covey_spill_file_bytes",
            "size of the queue files, including space that is not reclaimed yet",
            "Usually at most 1.5 times covey_spill_bytes."),
    SPILL_UNTIL_FULL_SECONDS(
            Kind.GAUGE,
            "covey_spill_until_full_seconds",
            "time until storage.max-size is reached at the recent rate; -1 if the queues are not growing",
            ""),
    QUEUE_UNTIL_BLOCKED_SECONDS(
            Kind.GAUGE,
            "covey_queue_until_blocked_seconds",
            "time until a large queue on this node blocks the publishes to its topics; 0 if one does; -1 if none is forecast to",
            ""),
    SPILL_MISSING_MESSAGES(
            Kind.GAUGE,
            "covey_spill_missing_messages",
            "queued messages that this node has yet to copy from other nodes",
            "Do not stop another node until it is 0."),
    SPILL_STALLED_PARTITIONS(
            Kind.GAUGE,
            "covey_spill_stalled_partitions",
            "partitions whose copy to this node makes no progress",
            "Start the nodes that are down, and check this node's disk."),
    SPILL_COPIED_BYTES(Kind.COUNTER, "covey_spill_copied_bytes_total", "bytes of queues copied to this node", ""),
    SPILL_FAILED_READS(
            Kind.COUNTER,
            "covey_spill_failed_reads_total",
            "reads of queued messages that no reachable node could serve",
            "Delivery from that queue waits. The log names it. Start the nodes that are down."),
    RECOVERY_PARTITIONS(
            Kind.GAUGE,
            "covey_recovery_partitions",
            "partitions found on disk at startup, by state: sound (intact), damaged or absent",
            "`damaged`: the log names the file. Another node's replica is used.",
            "state"),
    RECOVERY_WAITING(
            Kind.GAUGE,
            "covey_recovery_waiting",
            "1 while recovery is waiting for buckets from other nodes",
            "/health/ready names the missing nodes."),
    RECOVERY_LOST_PARTITIONS(
            Kind.GAUGE,
            "covey_recovery_lost_partitions",
            "partitions that this node knows to be unavailable because all nodes with a replica were down",
            "Start the nodes that are down; the log says how many are missing. Aggregate with max() over" + " nodes."),
    MANAGEMENT_CONNECTIONS_CLOSED(
            Kind.COUNTER,
            "covey_management_connections_closed_total",
            "management port connections closed to stay within the limit of 256",
            "A client is holding many connections open. Find its address.",
            "reason"),
    ADMIN_FAILURES(
            Kind.COUNTER,
            "covey_admin_failures_total",
            "failed requests for the stored users, bans and settings",
            "`limit`: they have reached their size limit. `unavailable`: partition 0 did not respond.",
            "reason"),
    MANAGEMENT_REFUSED(
            Kind.COUNTER,
            "covey_management_refused_total",
            "denied requests to the management port",
            "`wrong_credentials`: a client has an outdated password or is guessing. The log has its address. `body_size`"
                    + " and `memory`: split the request, or raise the heap. `recalls`: too many recalls are unfinished.",
            "reason"),
    PASSWORD_REHASHES(
            Kind.COUNTER,
            "covey_password_rehashes_total",
            "weak password hashes of stored users that were due to be replaced",
            "`queue_full`, `failed`: the user keeps the weak hash until a later connection.",
            "result"),
    BUILD_INFO(
            Kind.GAUGE, "covey_build_info", "always 1; the labels identify the build", "", "version", "commit", "java"),

    JVM_MEMORY_USED(
            Kind.JVM,
            "jvm_memory_used_bytes",
            "used memory by area",
            "If the heap after GC is near jvm_memory_max_bytes, increase the heap."),
    JVM_MEMORY_COMMITTED(Kind.JVM, "jvm_memory_committed_bytes", "committed memory by area", ""),
    JVM_MEMORY_MAX(Kind.JVM, "jvm_memory_max_bytes", "maximum memory by area; -1 if unlimited", ""),
    JVM_BUFFER_MEMORY(Kind.JVM, "jvm_buffer_memory_used_bytes", "memory in off-heap buffers", ""),
    JVM_GC_PAUSE(
            Kind.JVM,
            "jvm_gc_pause_seconds",
            "GC pauses by collector and cause",
            "Above a second: the node may lose its lease."),
    JVM_GC_ALLOCATED(Kind.JVM, "jvm_gc_memory_allocated_bytes_total", "bytes allocated on the heap", ""),
    JVM_GC_LIVE(Kind.JVM, "jvm_gc_live_data_size_bytes", "live heap data after the last major GC", ""),
    JVM_THREADS(Kind.JVM, "jvm_threads_live_threads", "live threads", ""),
    JVM_CLASSES(Kind.JVM, "jvm_classes_loaded_classes", "loaded classes", ""),
    PROCESS_CPU(Kind.JVM, "process_cpu_usage", "CPU usage of the process across all cores, 0 to 1", ""),
    SYSTEM_CPU(Kind.JVM, "system_cpu_usage", "CPU usage of the system across all cores, 0 to 1", ""),
    SYSTEM_CPUS(Kind.JVM, "system_cpus", "available CPU cores", ""),
    PROCESS_FILES_OPEN(Kind.JVM, "process_files_open_files", "open file descriptors, sockets included", ""),
    PROCESS_FILES_MAX(
            Kind.JVM,
            "process_files_max_files",
            "the file descriptor limit",
            "If it is below the expected number of connections, raise `ulimit -n`."),
    PROCESS_UPTIME(
            Kind.JVM,
            "process_uptime_seconds",
            "time since the process started",
            "A drop means that the node restarted.");

    /** The kind of a metric. */
    enum Kind {
        COUNTER,
        GAUGE,
        HISTOGRAM,
        /** A metric of the Java virtual machine or the process. Micrometer measures it, and sets its type and labels. */
        JVM
    }

    private final Kind kind;
    private final String id;
    private final String meaning;
    private final String advice;
    private final String labels;

    Metric(Kind kind, String id, String meaning, String advice, String... labels) {
        this.kind = kind;
        this.id = id;
        this.meaning = meaning;
        this.advice = advice;
        this.labels = String.join(",", labels);
    }

    Kind kind() {
        return kind;
    }

    /** Returns the Prometheus name. The name of a histogram has no {@code _bucket} suffix. */
    public String id() {
        return id;
    }

    String meaning() {
        return meaning;
    }

    /** Returns troubleshooting advice for the operator, or the empty string. */
    String advice() {
        return advice;
    }

    List<String> labels() {
        return labels.isEmpty() ? List.of() : List.of(labels.split(",", -1));
    }

    /** Returns the unit, which is the suffix of the name. */
    String unit() {
        String base = id.endsWith("_total") ? id.substring(0, id.length() - "_total".length()) : id;
        if (base.endsWith("_seconds")) {
            return "seconds";
        }
        return base.endsWith("_bytes") ? "bytes" : "";
    }
}
