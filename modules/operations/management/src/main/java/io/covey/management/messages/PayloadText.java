package io.covey.management.messages;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A payload in a response.
 *
 * @param encoding {@code text} or {@code base64}
 */
public record PayloadText(String text, String encoding) {
    /** The maximum length of a UTF-8 character in bytes. */
    private static final int CHARACTER_BYTES_MAX = 4;

    /**
     * Returns the payload as text if it is UTF-8, even if truncation splits a character, and otherwise as Base64.
     *
     * @param wholeBytes the size of the payload, of which the array may have only the start
     */
    public static PayloadText of(byte[] payload, int wholeBytes, int bytesMax) {
        int length = Math.min(payload.length, bytesMax);
        int cut = length < wholeBytes ? CHARACTER_BYTES_MAX : 1;
        for (int less = 0; less < cut && less <= length; less++) {
            String text = decode(payload, length - less);
            if (text != null) {
                return new PayloadText(text, "text");
            }
        }
        return new PayloadText(Base64.getEncoder().encodeToString(Arrays.copyOf(payload, length)), "base64");
    }

    private static @Nullable String decode(byte[] payload, int length) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(payload, 0, length))
                    .toString();
            return text.chars().anyMatch(character -> character < ' ' && !Character.isWhitespace(character))
                    ? null
                    : text;
        } catch (CharacterCodingException otherBytes) {
            return null;
        }
    }
}
