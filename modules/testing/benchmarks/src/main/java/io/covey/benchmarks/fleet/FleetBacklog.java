package io.covey.benchmarks.fleet;

import java.nio.ByteBuffer;

/**
 * The messages that were queued for the registered devices, and how many each device has received. Every device gets
 * the same sequence of broadcasts and commands. Used by one thread at a time.
 */
final class FleetBacklog {
    static final int PAYLOAD_BYTES = 9;

    /** The addressee of a broadcast. */
    static final int EVERYONE = -1;

    private final int[] received;
    private int queued;

    FleetBacklog(int devices) {
        received = new int[devices];
    }

    /** Returns the payload of the message with this position in the sequence. */
    static byte[] payload(int position, int addressee) {
        return ByteBuffer.allocate(PAYLOAD_BYTES)
                .putInt(position)
                .putInt(addressee)
                .array();
    }

    int devices() {
        return received.length;
    }

    /** Returns how many messages were acknowledged for every device, which is also the next position. */
    int queued() {
        return queued;
    }

    void addQueued(int messages) {
        queued += messages;
    }

    int received(int device) {
        return received[device];
    }

    boolean hasAll(int device) {
        return received[device] >= queued;
    }

    /**
     * Records a delivery, and returns whether it is the device's next message or a permitted redelivery.
     *
     * @param redeliverable the number of the first messages that may arrive again
     */
    boolean receive(int device, ByteBuffer in, int payloadAt, int redeliverable) {
        int position = in.getInt(payloadAt);
        int addressee = in.getInt(payloadAt + Integer.BYTES);
        if (addressee != device && addressee != EVERYONE) {
            return false;
        }
        if (position == received[device]) {
            received[device]++;
            return true;
        }
        return position < redeliverable;
    }
}
