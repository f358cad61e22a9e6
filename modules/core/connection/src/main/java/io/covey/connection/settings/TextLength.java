package io.covey.connection.settings;

import java.nio.charset.StandardCharsets;

/** Checks the UTF-8 length of strings. */
public final class TextLength {
    private static final int UTF8_BYTES_PER_CHAR_MAX = 3;

    private TextLength() {}

    /**
     * Returns whether the text is longer than {@code bytesMax} in UTF-8. Encodes it only if its character count is
     * inconclusive.
     */
    public static boolean exceeds(String text, int bytesMax) {
        return text.length() > bytesMax
                || text.length() * UTF8_BYTES_PER_CHAR_MAX > bytesMax
                        && text.getBytes(StandardCharsets.UTF_8).length > bytesMax;
    }
}
