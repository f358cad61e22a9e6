package io.covey.bucket;

import io.covey.protocol.Message;

/** A message that the entries of several queues share, so that the bucket keeps, counts and writes it once. */
final class HeldMessage {
    private final Message message;
    private final int sizeBytes;
    private int holders;

    /** The message's index in the snapshot {@link #snapshotPass}. */
    private int snapshotIndex = -1;

    private long snapshotPass = -1;

    HeldMessage(Message message) {
        this.message = message;
        this.sizeBytes = message.sizeBytes();
    }

    Message message() {
        return message;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    /** Counts one more entry with this message. The first one adds the message's bytes to the ledger. */
    void hold(MemoryAccount memoryAccount) {
        if (holders++ == 0) {
            memoryAccount.add(sizeBytes);
            memoryAccount.holdPayload(message);
        }
    }

    /** Counts one entry less. The last one takes the message's bytes out of the ledger. */
    void letGo(MemoryAccount memoryAccount) {
        if (--holders == 0) {
            memoryAccount.add(-sizeBytes);
            memoryAccount.releasePayload(message);
        }
    }

    /** The message's index in the snapshot with this number, or -1 when that snapshot does not contain the message yet. */
    int snapshotIndex(long pass) {
        return snapshotPass == pass ? snapshotIndex : -1;
    }

    void indexInSnapshot(long pass, int index) {
        snapshotPass = pass;
        snapshotIndex = index;
    }
}
