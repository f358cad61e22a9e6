package io.covey.payload;

import org.jspecify.annotations.Nullable;

/** A decoder of payloads. Immutable and thread-safe. */
public interface PayloadFormat {
    /**
     * Decodes a payload into maps with string keys, lists, strings, byte arrays, booleans, numbers and null. NaN and the
     * infinities become strings, because JSON and rules have no such numbers.
     *
     * @throws PayloadException if the payload is malformed
     */
    @Nullable
    Object decode(byte[] payload, DecodeBudget budget);

    /** Returns the decoder for another Protobuf message type, or throws a {@link PayloadException}. */
    default PayloadFormat ofType(String messageType) {
        throw new PayloadException("only a Protobuf schema has message types");
    }
}
