package io.covey.bucket.tenant;

import io.covey.bucket.model.SessionKind;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.HashSet;
import java.util.Set;

/**
 * The messages of tenants in a queue that belongs to none of them: that of a backend, a group, a bridge or a sink.
 *
 * @param consumer the client id of the session, or the filter of the group
 * @param messages the length of the queue, including messages without a tenant and a group's other parts
 */
public record SharedBacklog(String consumer, TenantSizes tenants, Level messages, Level bytes, boolean dropsOldest) {
    public static final String DEFERRED_PREFIX = SessionKind.SINK_QUEUE.clientId("$tenant:");
    private static final String DEFERRED_SUFFIX = "/deferred";

    /** How much of a limit is used. */
    public record Level(long used, long limit) {
        private Level max(Level other) {
            return new Level(Math.max(used, other.used), Math.max(limit, other.limit));
        }
    }

    /** Returns the client id of the queue in which the broker's own publishers leave what a tenant has no capacity for. */
    public static String deferredQueue(String tenant) {
        return DEFERRED_PREFIX + tenant + DEFERRED_SUFFIX;
    }

    /** Returns the tenant whose {@link #deferredQueue} has this client id, or the empty string. */
    public static String tenantOfDeferred(String clientId) {
        return clientId.startsWith(DEFERRED_PREFIX) && clientId.endsWith(DEFERRED_SUFFIX)
                ? clientId.substring(DEFERRED_PREFIX.length(), clientId.length() - DEFERRED_SUFFIX.length())
                : "";
    }

    /** Returns the sum of two parts of one group. */
    public SharedBacklog plus(SharedBacklog other) {
        TenantSizes sum = new TenantSizes();
        sum.addAll(tenants, 1);
        sum.addAll(other.tenants, 1);
        return new SharedBacklog(consumer, sum, messages.max(other.messages), bytes.max(other.bytes), dropsOldest);
    }

    /** Returns the tenants that must stop adding to this queue. A ring buffer with only one tenant's messages stops nobody. */
    public Set<String> aboveFairShare() {
        Set<String> above = new HashSet<>();
        if (!dropsOldest || tenants.names().size() > 1) {
            above.addAll(FairShare.exceeding(tenants.names(), tenants::messages, messages.used, messages.limit));
            above.addAll(FairShare.exceeding(tenants.names(), tenants::bytes, bytes.used, bytes.limit));
        }
        return above;
    }

    public static void write(ByteWriter out, SharedBacklog backlog) {
        backlog.tenants.write(out.string(backlog.consumer));
        out.varLong(backlog.messages.used).varLong(backlog.messages.limit);
        out.varLong(backlog.bytes.used).varLong(backlog.bytes.limit).bool(backlog.dropsOldest);
    }

    public static SharedBacklog read(ByteReader in) {
        return new SharedBacklog(
                in.string(),
                TenantSizes.read(in),
                new Level(in.varLong(), in.varLong()),
                new Level(in.varLong(), in.varLong()),
                in.bool());
    }
}
