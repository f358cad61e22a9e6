package io.covey.protocol;

import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The large payloads that an encoder has written so far, numbered in order, so that a repeated one can be encoded as a
 * back-reference. {@link PayloadReader} is the decoder's counterpart. Payloads are compared by identity. Not
 * thread-safe.
 */
public final class PayloadReferences {
    private final IdentityHashMap<byte[], Integer> indexes = new IdentityHashMap<>(2);
    private final @Nullable List<byte[]> external;

    /** Creates an empty reference table. */
    public PayloadReferences() {
        this.external = null;
    }

    /**
     * Creates references that write no payload at all. The decoder must get the payloads in another way.
     *
     * @param external receives each distinct payload, in the order of the references
     */
    public PayloadReferences(List<byte[]> external) {
        this.external = external;
    }

    /** Returns the index to refer to, or -1 if the caller must write the payload in full. */
    int referenceTo(byte[] payload) {
        Integer index = indexes.putIfAbsent(payload, indexes.size());
        if (index != null) {
            return index;
        }
        if (external == null) {
            return -1;
        }
        external.add(payload);
        return indexes.size() - 1;
    }

    /** Returns whether the payload has been written. */
    public boolean contains(byte[] payload) {
        return indexes.containsKey(payload);
    }
}
