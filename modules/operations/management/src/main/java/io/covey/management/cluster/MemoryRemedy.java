package io.covey.management.cluster;

import io.covey.broker.memory.MemoryKind;
import io.covey.config.Configuration;
import io.covey.config.MqttKeys;
import io.covey.config.StorageKeys;
import java.util.Locale;

/** How an operator can reduce a kind of memory. The dashboard translates the remedies by their ids. */
public enum MemoryRemedy {
    SESSIONS("Delete abandoned sessions with `covey sessions`, or lower mqtt.session.expiry.max."
            + " Stored users also count as sessions: see `covey users list`"),
    SUBSCRIPTIONS(
            "Delete abandoned sessions with `covey sessions`, use wildcards, or set mqtt.subscriptions-per-client"),
    SUBSCRIPTIONS_LIMITED(
            "Delete abandoned sessions with `covey sessions`, use wildcards, or lower mqtt.subscriptions-per-client"),
    RETAINED("Delete stale retained messages, or set mqtt.retained.bytes"),
    RETAINED_LIMITED("Delete stale retained messages, or lower mqtt.retained.bytes"),
    DELAYED("Cancel delayed messages with `covey delayed`"),
    CONNECTIONS("Add a node, or set mqtt.connections"),
    CONNECTIONS_LIMITED("Add a node, or lower mqtt.connections"),
    QUEUES("Let the consumers catch up, or delete abandoned sessions with `covey sessions`"),
    QUEUES_WITHOUT_SPILL("Let the consumers catch up, or set storage.spill=true"),
    QUEUES_WITHOUT_DISK("Let the consumers catch up, or set storage.durability=fsync, since spilling needs a disk"),
    BUFFERS("Check the slow consumers with `covey explain`"),
    INCOMING("Check for overloaded nodes and blocked sources");

    private final String text;

    MemoryRemedy(String text) {
        this.text = text;
    }

    /** Returns the remedy for a node with these effective settings. It recommends none that is already set. */
    static MemoryRemedy of(MemoryKind kind, Configuration settings) {
        return switch (kind) {
            case SESSIONS -> SESSIONS;
            case SUBSCRIPTIONS ->
                settings.get(MqttKeys.SUBSCRIPTIONS_PER_CLIENT) > 0 ? SUBSCRIPTIONS_LIMITED : SUBSCRIPTIONS;
            case RETAINED -> settings.get(MqttKeys.RETAINED_BYTES) > 0 ? RETAINED_LIMITED : RETAINED;
            case DELAYED -> DELAYED;
            case CONNECTIONS -> settings.get(MqttKeys.CONNECTIONS) > 0 ? CONNECTIONS_LIMITED : CONNECTIONS;
            case QUEUES -> ofQueues(settings);
            case BUFFERS -> BUFFERS;
            case INCOMING -> INCOMING;
        };
    }

    private static MemoryRemedy ofQueues(Configuration settings) {
        if (settings.get(StorageKeys.DURABILITY).equals("memory")) {
            return QUEUES_WITHOUT_DISK;
        }
        return settings.get(StorageKeys.SPILL) ? QUEUES : QUEUES_WITHOUT_SPILL;
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    String text() {
        return text;
    }
}
