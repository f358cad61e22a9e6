package io.covey.bucket.tenant;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts queued messages and their bytes by the tenant of their topic. It has no entry for a tenant without messages. */
public final class TenantSizes {
    /** Is empty, and cannot be modified. */
    public static final TenantSizes NONE = new TenantSizes(Map.of());

    private static final Size ZERO = new Size();

    private final Map<String, Size> tenants;

    private static final class Size {
        private long messages;
        private long bytes;
    }

    public TenantSizes() {
        this(new TreeMap<>());
    }

    private TenantSizes(Map<String, Size> tenants) {
        this.tenants = tenants;
    }

    /** Adjusts a tenant's counts, but not below 0. Does nothing for the empty string. */
    public void add(String tenant, long messages, long bytes) {
        if (!tenant.isEmpty()) {
            Size size = tenants.computeIfAbsent(tenant, first -> new Size());
            size.messages += messages;
            size.bytes += bytes;
            if (size.messages <= 0 || size.bytes <= 0) {
                tenants.remove(tenant);
            }
        }
    }

    /** Adds other counts, or with a sign of -1 subtracts them. */
    public void addAll(TenantSizes other, int sign) {
        other.tenants.forEach((tenant, size) -> add(tenant, sign * size.messages, sign * size.bytes));
    }

    /** Returns the current counts, which must not be modified. */
    public TenantSizes copy() {
        return isEmpty() ? NONE : new TenantSizes().with(this);
    }

    private TenantSizes with(TenantSizes other) {
        addAll(other, 1);
        return this;
    }

    public boolean isEmpty() {
        return tenants.isEmpty();
    }

    /** Returns the tenants, sorted by name. */
    public Set<String> names() {
        return tenants.keySet();
    }

    public long messages(String tenant) {
        return tenants.getOrDefault(tenant, ZERO).messages;
    }

    public long bytes(String tenant) {
        return tenants.getOrDefault(tenant, ZERO).bytes;
    }

    public long totalBytes() {
        return tenants.values().stream().mapToLong(size -> size.bytes).sum();
    }

    public void write(ByteWriter out) {
        out.varInt(tenants.size());
        tenants.forEach(
                (tenant, size) -> out.string(tenant).varLong(size.messages).varLong(size.bytes));
    }

    public static TenantSizes read(ByteReader in) {
        TenantSizes sizes = new TenantSizes();
        for (int i = ListCodec.count(in); i > 0; i--) {
            sizes.add(in.string(), in.varLong(), in.varLong());
        }
        return sizes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TenantSizes that
                && names().equals(that.names())
                && names().stream()
                        .allMatch(each -> messages(each) == that.messages(each) && bytes(each) == that.bytes(each));
    }

    @Override
    public int hashCode() {
        return names().stream()
                .mapToInt(each -> Objects.hash(each, messages(each), bytes(each)))
                .reduce(1, (hash, next) -> hash * 1_000_003 + next);
    }

    @Override
    public String toString() {
        return names().stream()
                .map(each -> each + "=" + messages(each) + "/" + bytes(each))
                .toList()
                .toString();
    }
}
