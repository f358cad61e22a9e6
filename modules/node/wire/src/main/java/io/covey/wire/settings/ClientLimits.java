package io.covey.wire.settings;

import io.covey.protocol.ProtocolVersion;

/**
 * The configured limits per client and per source address. Many clients can share an address. {@link #NO_LIMIT}
 * disables a limit.
 *
 * @param addressConnectionsMax open connections per address
 * @param addressPerSecondMax new connections per address and second
 * @param addressFailuresMax authentication failures after which an address is blocked, for longer after each further
 *     failure
 * @param addressWaitSecondsMax the longest block; failures are also forgotten after this long without a new one
 * @param messagesPerSecond the publish rate limit per client
 * @param bytesPerSecond the limit on topic and payload bytes per client and second
 * @param tooFast the action for a client that exceeds a publish rate limit
 */
public record ClientLimits(
        int addressConnectionsMax,
        int addressPerSecondMax,
        int addressFailuresMax,
        int addressWaitSecondsMax,
        int messagesPerSecond,
        int bytesPerSecond,
        RateLimitAction tooFast) {
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    /**
     * With {@link RateLimitAction#REFUSE}, the transport reads up to this multiple of the rate limit, and the broker rejects
     * the excess.
     */
    private static final int REFUSED_FACTOR = 10;

    /** The action for a client that exceeds its publish rate limit. */
    public enum RateLimitAction {
        /** The node pauses reading from the client (back-pressure). */
        PAUSE,
        /** The client is disconnected. */
        DISCONNECT,
        /**
         * The broker rejects the excess publishes of MQTT 5.0 clients. MQTT 3 has no negative acknowledgement, so its
         * clients are paused instead.
         */
        REFUSE
    }

    public static final ClientLimits NONE = builder().build();

    /** Returns whether any per-address limit is set. */
    public boolean countAddresses() {
        return Math.min(addressConnectionsMax, Math.min(addressPerSecondMax, addressFailuresMax)) != NO_LIMIT;
    }

    /**
     * Returns the limits that the transport enforces for a protocol version. If the broker rejects excess publishes,
     * the transport allows a higher rate so that the client sees the rejections. That rate is still limited, because a
     * flood of rejected publishes would starve other clients.
     */
    public ClientLimits onWire(ProtocolVersion version) {
        return tooFast == RateLimitAction.REFUSE && version.isV5()
                ? new Builder(this)
                        .messagesPerSecond(withRefused(messagesPerSecond))
                        .bytesPerSecond(withRefused(bytesPerSecond))
                        .build()
                : this;
    }

    private static int withRefused(int perSecond) {
        return (int) Math.min(NO_LIMIT, (long) REFUSED_FACTOR * perSecond);
    }

    /** Returns whether any publish rate limit is set. */
    public boolean countPublishes() {
        return Math.min(messagesPerSecond, bytesPerSecond) != NO_LIMIT;
    }

    /** Returns a builder with the values of {@link #NONE}. */
    public static Builder builder() {
        return new Builder();
    }

    /** Sets the components by name. */
    public static final class Builder {
        private int addressConnectionsMax = NO_LIMIT;
        private int addressPerSecondMax = NO_LIMIT;
        private int addressFailuresMax = NO_LIMIT;
        private int addressWaitSecondsMax = 300;
        private int messagesPerSecond = NO_LIMIT;
        private int bytesPerSecond = NO_LIMIT;
        private RateLimitAction tooFast = RateLimitAction.PAUSE;

        private Builder() {}

        private Builder(ClientLimits from) {
            addressConnectionsMax = from.addressConnectionsMax;
            addressPerSecondMax = from.addressPerSecondMax;
            addressFailuresMax = from.addressFailuresMax;
            addressWaitSecondsMax = from.addressWaitSecondsMax;
            messagesPerSecond = from.messagesPerSecond;
            bytesPerSecond = from.bytesPerSecond;
            tooFast = from.tooFast;
        }

        public Builder addressConnectionsMax(int value) {
            addressConnectionsMax = value;
            return this;
        }

        public Builder addressPerSecondMax(int value) {
            addressPerSecondMax = value;
            return this;
        }

        public Builder addressFailuresMax(int value) {
            addressFailuresMax = value;
            return this;
        }

        public Builder addressWaitSecondsMax(int value) {
            addressWaitSecondsMax = value;
            return this;
        }

        public Builder messagesPerSecond(int value) {
            messagesPerSecond = value;
            return this;
        }

        public Builder bytesPerSecond(int value) {
            bytesPerSecond = value;
            return this;
        }

        public Builder tooFast(RateLimitAction value) {
            tooFast = value;
            return this;
        }

        public ClientLimits build() {
            return new ClientLimits(
                    addressConnectionsMax,
                    addressPerSecondMax,
                    addressFailuresMax,
                    addressWaitSecondsMax,
                    messagesPerSecond,
                    bytesPerSecond,
                    tooFast);
        }
    }
}
