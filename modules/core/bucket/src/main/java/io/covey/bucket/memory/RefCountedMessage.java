package io.covey.bucket.memory;

import io.covey.protocol.Message;

/**
 * A reference-counted message shared by several queues, so that the bucket stores, accounts for and serializes it once.
 */
public final class RefCountedMessage {
    private final Message message;
    private final int sizeBytes;
    private int references;

    /** How many of the references are entries that a spill can move to disk. */
    private int waiting;

    /** The message's index within the snapshot numbered {@link #snapshotPass}. */
    private int snapshotIndex = -1;

    private long snapshotPass = -1;

    public RefCountedMessage(Message message) {
        this.message = message;
        this.sizeBytes = message.sizeBytes();
    }

    /** Returns the message of one waiting entry that the memory account already includes. */
    public static RefCountedMessage accounted(Message message) {
        RefCountedMessage held = new RefCountedMessage(message);
        held.references = 1;
        held.waiting = 1;
        return held;
    }

    public Message message() {
        return message;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    public int references() {
        return references;
    }

    /** Counts an entry that can be spilled. Returns the message's size for the first such entry, and otherwise 0. */
    public int startWaiting() {
        return waiting++ == 0 ? sizeBytes : 0;
    }

    /** Reverts {@link #startWaiting}. Returns the message's size for the last entry, and otherwise 0. */
    public int stopWaiting() {
        return --waiting == 0 ? sizeBytes : 0;
    }

    /** Adds a reference. The first reference charges the message's size to the memory account. */
    public void retain(MemoryAccount memoryAccount) {
        memoryAccount.countReferences(1);
        if (references++ == 0) {
            memoryAccount.countQueuedMessage(this, 1);
            memoryAccount.add(sizeBytes);
            memoryAccount.holdPayload(message);
        }
    }

    /** Removes a reference. Removing the last one releases the message's size from the memory account. */
    public void release(MemoryAccount memoryAccount) {
        memoryAccount.countReferences(-1);
        if (--references == 0) {
            memoryAccount.countQueuedMessage(this, -1);
            memoryAccount.add(-sizeBytes);
            memoryAccount.releasePayload(message);
        }
    }

    /**
     * Returns the message's index in the snapshot with this number, or -1 when that snapshot does not contain the
     * message yet.
     */
    public int snapshotIndex(long pass) {
        return snapshotPass == pass ? snapshotIndex : -1;
    }

    public void indexInSnapshot(long pass, int index) {
        snapshotPass = pass;
        snapshotIndex = index;
    }
}
