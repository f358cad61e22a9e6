package io.covey.bridge.relay;

import io.covey.bridge.runtime.RemoteLink;
import io.covey.control.EventLoop;
import io.covey.wire.remote.RemoteOutput;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends one {@link Suspect} at a time, and decides whether the end of the connection was its fault or the link's.
 *
 * <p>A reset by the network looks like a broker that rejects a packet by closing the connection. They differ in their
 * timing: a broker closes immediately after the header, for the size, or after the last byte. So a suspect that has
 * failed alone is sent in stages with long pauses, and only a close in those two short windows counts against it. Owned
 * by the event loop.
 */
final class RejectionTrial {
    /** How often a packet may fail alone on a link that has shown no fault. */
    static final int FAILURES_MAX = 3;

    /** Each recent fault of the link demands one more failure in a row, up to this many. */
    private static final int LINK_FAULTS_MAX = 8;

    private static final long LINK_FAULT_MEMORY_MILLIS = 600_000;

    /** The connection must survive this many windows first, which makes a chance hit of one window unlikely. */
    private static final int CONTROL_WINDOWS = 32;

    /** The pause before the last byte, in windows, beyond the time that the packet took before. */
    private static final int HOLD_WINDOWS = 16;

    private static final long REACTION_MILLIS_MIN = 100;
    private static final long REACTION_MILLIS_MAX = 5_000;
    private static final long HEADER_REACTION_MILLIS_MAX = 500;

    private enum Stage {
        /** Sent in one piece. */
        WHOLE,
        CONTROL,
        HEADER,
        BODY,
        LAST_BYTE,
        /** The window after the last byte has passed. */
        LATE
    }

    /**
     * A packet to send.
     *
     * @param headerBytes the bytes from which a broker can detect that the packet is too large
     */
    record Packet(long bytes, long headerBytes, Runnable send) {}

    private final EventLoop loop;
    private @Nullable Suspect current;
    private Stage stage = Stage.WHOLE;
    private long sentMillis;
    private long roundTripMillis;
    private int linkFaults;
    private long linkFaultMillis;

    RejectionTrial(EventLoop loop) {
        this.loop = loop;
    }

    /** Sends the packet, now or later. The caller sends no other PUBLISH or SUBSCRIBE until it has a response. */
    void send(RemoteLink link, Suspect suspect, Packet packet) {
        current = suspect;
        if (suspect.staged) {
            stage = Stage.CONTROL;
            roundTripMillis = 0;
            control(link, packet, CONTROL_WINDOWS);
        } else {
            stage = Stage.WHOLE;
            sentMillis = loop.monotonicMillis();
            packet.send.run();
        }
    }

    private void control(RemoteLink link, Packet packet, int windows) {
        if (windows == 0) {
            sendHeader(link, packet);
            return;
        }
        long pingedMillis = loop.monotonicMillis();
        link.ping(() -> {
            long tookMillis = loop.monotonicMillis() - pingedMillis;
            roundTripMillis = windows == CONTROL_WINDOWS ? tookMillis : (3 * roundTripMillis + tookMillis) / 4;
            link.after((windowMillis() - tookMillis) * 1_000, () -> control(link, packet, windows - 1));
        });
    }

    /** Returns the time within which a close counts as the response to what was sent. */
    private long windowMillis() {
        long reactionMillis = 2 * Objects.requireNonNull(current).reactionMillis;
        return 2 * roundTripMillis + Math.min(REACTION_MILLIS_MAX, Math.max(REACTION_MILLIS_MIN, reactionMillis));
    }

    private void sendHeader(RemoteLink link, Packet packet) {
        Suspect suspect = Objects.requireNonNull(current);
        long windowMillis = windowMillis();
        long headerBytes = Math.min(packet.headerBytes, packet.bytes - 1);
        // No PINGREQ can be sent in the middle of a packet.
        long idleMillisMax =
                link.limits.keepAliveSeconds() == 0 ? Long.MAX_VALUE : link.limits.keepAliveSeconds() * 500L;
        long holdMillis = suspect.transferMillis
                + Math.min(idleMillisMax, suspect.transferMillis / 4 + HOLD_WINDOWS * windowMillis);
        link.expectSilence(windowMillis + holdMillis);
        stage = headerBytes == 0 ? Stage.BODY : Stage.HEADER;
        sentMillis = loop.monotonicMillis();
        link.output.allowBytes(headerBytes);
        packet.send.run();
        link.after(windowMillis * 1_000, () -> {
            enter(suspect, Stage.BODY);
            link.output.allowBytes(packet.bytes - 1 - headerBytes);
            link.after(holdMillis * 1_000, () -> {
                enter(suspect, Stage.LAST_BYTE);
                link.output.allowBytes(RemoteOutput.UNLIMITED);
                link.after(windowMillis * 1_000, () -> enter(suspect, Stage.LATE));
            });
        });
    }

    private void enter(Suspect suspect, Stage next) {
        if (current == suspect) {
            stage = next;
            sentMillis = next == Stage.LAST_BYTE ? loop.monotonicMillis() : sentMillis;
        }
    }

    /** Notes that the remote broker has responded to the packet. */
    void responded() {
        current = null;
    }

    /** Notes the end of the connection; returns whether it has shown the current suspect to be poison. */
    boolean lost(Rejections.DisconnectCause cause) {
        Suspect suspect = current;
        current = null;
        if (suspect == null) {
            return false;
        }
        if (cause == Rejections.DisconnectCause.NOT_A_MESSAGE) {
            suspect.staged = false; // the link may be too unstable for the pauses, but good enough for the packet
            return false;
        }
        long nowMillis = loop.monotonicMillis();
        linkFaults = nowMillis - linkFaultMillis > LINK_FAULT_MEMORY_MILLIS ? 0 : linkFaults;
        if (cause != Rejections.DisconnectCause.CLOSED) {
            if (stage != Stage.CONTROL) {
                suspect.staged = false;
                suspect.poison = cause == Rejections.DisconnectCause.A_MESSAGE || ++suspect.failures >= FAILURES_MAX;
            }
        } else if (stage == Stage.WHOLE) {
            suspect.failures = 1;
            suspect.staged = true;
            suspect.transferMillis = nowMillis - sentMillis;
        } else if (stage == Stage.HEADER || stage == Stage.LAST_BYTE) {
            suspect.poison = ++suspect.failures >= FAILURES_MAX + linkFaults;
        } else {
            blameLink(suspect, nowMillis);
        }
        return suspect.poison;
    }

    private void blameLink(Suspect suspect, long nowMillis) {
        // A slow broker needs wider windows. If it closed for the header, that took as long as in one piece.
        long millis = nowMillis - sentMillis;
        boolean repeated =
                millis < HEADER_REACTION_MILLIS_MAX && Math.abs(millis - suspect.transferMillis) <= millis / 4;
        boolean slow = stage == Stage.LATE || (stage == Stage.BODY && repeated);
        suspect.reactionMillis = slow && millis < REACTION_MILLIS_MAX ? millis : 0;
        suspect.failures = 0;
        suspect.staged = false;
        linkFaults = Math.min(LINK_FAULTS_MAX, linkFaults + 1);
        linkFaultMillis = nowMillis;
    }
}
