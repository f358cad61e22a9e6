package io.covey.protocol;

import java.util.ArrayList;
import java.util.List;

/**
 * Decodes large payloads, and resolves back-references to earlier ones ({@link PayloadReferences}). Not thread-safe.
 */
public final class PayloadReader {
    private final Interner interner;
    private final List<byte[]> payloads = new ArrayList<>(0);

    /** Supplies the array for a decoded payload. */
    public interface Interner {
        /**
         * Returns an array with the bytes from {@code from} to {@code to}: a copy, or an equal payload that is in
         * memory already.
         */
        byte[] intern(byte[] source, int from, int to);
    }

    public PayloadReader(Interner interner) {
        this.interner = interner;
    }

    /** Adds a payload that was transferred separately. References count it as if it had been read. */
    public void add(byte[] payload) {
        payloads.add(payload);
    }

    /** Returns whether no large payload has been read. */
    public boolean isEmpty() {
        return payloads.isEmpty();
    }

    byte[] read(byte[] source, int from, int to) {
        byte[] payload = interner.intern(source, from, to);
        payloads.add(payload);
        return payload;
    }

    byte[] resolve(int index) {
        return payloads.get(index);
    }
}
