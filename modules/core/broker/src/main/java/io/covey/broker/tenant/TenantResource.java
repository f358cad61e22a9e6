package io.covey.broker.tenant;

import java.util.Locale;

/** What a tenant has a quota of. The ordinals are sent between nodes, so only append to this list. */
public enum TenantResource {
    CONNECTIONS,
    SESSIONS,
    SUBSCRIPTIONS,
    RETAINED_BYTES,
    QUEUED_BYTES,
    MESSAGE_RATE,
    BYTE_RATE;

    /** Returns the name of the quota's configuration key, which is also its metric label. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    int bit() {
        return 1 << ordinal();
    }
}
