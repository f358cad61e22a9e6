package io.covey.broker.spi;

/** Counts one tenant's messages for billing. */
public interface TenantTraffic {
    /** Counts a publish to one of its topics that was accepted, or else a delivery to one of its clients. */
    void count(boolean received, int payloadBytes);
}
