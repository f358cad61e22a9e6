package io.covey.bucket.memory;

/**
 * Tracks the large payloads that one bucket holds. Payloads are identified by their array. Called on the partition's
 * thread.
 */
public interface PayloadAccount {
    /** Reports a payload that the bucket did not hold before. */
    void add(byte[] payload);

    /** Reports that the bucket no longer holds a payload. */
    void remove(byte[] payload);
}
