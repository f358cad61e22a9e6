package io.covey.bridge;

import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.ConnectVariant;
import io.covey.protocol.pacing.Backoff;
import io.covey.wire.remote.RemoteAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Decides the address, the protocol version and the pause of a bridge's next connection attempt. */
final class ReconnectPolicy {
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final int LIMITED_DOUBLINGS = 2;

    /** How often a variant must get no CONNACK to count as unsupported. Fewer closes may be network faults. */
    private static final int CLOSES_IF_UNSUPPORTED = 5;

    private final BridgeSettings.Remote remote;
    private final LongSupplier random;
    private final Backoff backoff;

    /** How often each variant was closed without a CONNACK since it was last accepted. */
    private final Map<ConnectVariant, Integer> closes = new HashMap<>();

    private boolean retriesVariant;
    private List<ConnectVariant> variants;
    private int address;
    private int failures;
    private @Nullable ConnectVariant accepted;

    ReconnectPolicy(BridgeSettings.Remote remote, LongSupplier random) {
        this.remote = remote;
        this.random = random;
        backoff =
                new Backoff(remote.retrySecondsMin() * MICROS_PER_SECOND, remote.retrySecondsMax() * MICROS_PER_SECOND);
        variants = ConnectVariant.all(remote.version());
    }

    RemoteAddress address() {
        return remote.addresses().get(address);
    }

    ConnectVariant variant() {
        return variants.get(0);
    }

    /** Records that the remote broker accepted the current {@link ConnectVariant}. */
    void accepted() {
        accepted = variant();
        closes.remove(variant());
        retriesVariant = false;
    }

    /** Returns whether the current variant was closed without a CONNACK since it was last accepted. */
    boolean wasClosed() {
        return closes.containsKey(variant());
    }

    /** Returns whether the remote broker may have begun a session unnoticed, given how the current attempt ended. */
    boolean mayHaveBegunSession(RemoteSession.CloseStage end) {
        return end == RemoteSession.CloseStage.CLOSED
                ? !isExpectedToFail()
                : end == RemoteSession.CloseStage.NO_CONNACK || retriesVariant;
    }

    /** Records how an attempt ended, and returns whether to retry its variant to confirm that it is unsupported. */
    boolean retryVariant(RemoteSession.CloseStage end) {
        retriesVariant = end == RemoteSession.CloseStage.CLOSED
                && closes.merge(variant(), 1, Integer::sum) < CLOSES_IF_UNSUPPORTED
                && isExpectedToFail();
        return retriesVariant;
    }

    /**
     * Returns whether the current variant is expected to fail, because the remote broker previously accepted only a
     * later one.
     */
    private boolean isExpectedToFail() {
        return accepted != null && variants.indexOf(accepted) > 0;
    }

    /**
     * Falls back to the next variant if the remote broker may not support the current one. A previously accepted
     * variant must be refused explicitly: otherwise a network fault could downgrade the protocol and lose reason codes
     * or the RETAIN flag.
     */
    boolean fallBack(RemoteSession.CloseStage end) {
        boolean next = variants.size() > 1
                && (end == RemoteSession.CloseStage.NOT_UNDERSTOOD
                        || (end == RemoteSession.CloseStage.CLOSED && !variant().equals(accepted)));
        variants = next ? variants.subList(1, variants.size()) : ConnectVariant.all(remote.version());
        return next;
    }

    /**
     * Limits the next pause to four times the minimum, after a failure that the remote broker did not cause. A long pause
     * would stall both directions after this cluster has recovered.
     */
    void limitBackoff() {
        failures = Math.min(failures, LIMITED_DOUBLINGS);
    }

    /**
     * Selects the next address and returns the pause before it is tried.
     *
     * @param connected whether the remote broker had accepted the connection
     * @param useful whether the connection made progress; only that resets the backoff
     * @param lastedMillis how long it was connected, which counts towards the backoff
     */
    long pauseMicros(boolean connected, boolean useful, long lastedMillis) {
        address = connected && !remote.roundRobin()
                ? 0
                : (address + 1) % remote.addresses().size();
        failures = useful ? 1 : failures + 1;
        if (address != 0 && !connected) {
            return 0; // the other addresses are tried immediately
        }
        long micros = backoffMicros(failures);
        return Math.max(micros - lastedMillis * 1_000, Math.min(micros, backoff.first()));
    }

    /** Returns an exponential backoff with jitter, which spares a restarting remote broker a reconnect storm. */
    long backoffMicros(int failed) {
        return backoff.delayWithJitter(failed, random.getAsLong());
    }
}
