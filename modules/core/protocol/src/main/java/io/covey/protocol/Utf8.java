package io.covey.protocol;

import java.nio.charset.StandardCharsets;

/** Checks and decodes UTF-8 Encoded Strings by the rules of MQTT [MQTT 5.0, 1.5.4]. */
public final class Utf8 {
    /** The most bytes that a UTF-8 Encoded String can have. */
    public static final int BYTES_MAX = 0xFFFF;

    private static final int ILL_FORMED = 0;

    /** The JDK decodes ill-formed bytes to this character, which a valid string may also contain. */
    private static final int REPLACEMENT = 0xFFFD;

    private Utf8() {}

    /**
     * Returns how many bytes the string takes in UTF-8; an unpaired surrogate counts one byte, as it is written as a
     * question mark.
     */
    static int length(String value) {
        int length = value.length();
        int bytes = length;
        for (int i = 0; i < length; i++) {
            char c = value.charAt(i);
            if (c < 0x80) {
                continue;
            }
            if (c < 0x800) {
                bytes++;
            } else if (!Character.isSurrogate(c)) {
                bytes += 2;
            } else if (startsPair(value, i)) {
                bytes += 2;
                i++;
            }
        }
        return bytes;
    }

    /** Returns whether a string can be sent: no unpaired surrogate, no U+0000 and at most 65,535 bytes. */
    public static boolean isSendable(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == 0) {
                return false; // [MQTT-1.5.4-2]
            }
            if (Character.isSurrogate(c)) {
                if (!startsPair(value, i)) {
                    return false; // [MQTT-1.5.4-1]
                }
                i++;
            }
        }
        return fits(value);
    }

    /** Returns whether a string has at most 65,535 bytes. */
    public static boolean fits(String value) {
        // A char needs at most three bytes, so most strings are short enough to skip the exact count.
        return value.length() <= BYTES_MAX / 3 || length(value) <= BYTES_MAX;
    }

    private static boolean startsPair(String value, int index) {
        return Character.isHighSurrogate(value.charAt(index))
                && index + 1 < value.length()
                && Character.isLowSurrogate(value.charAt(index + 1));
    }

    /**
     * Decodes a UTF-8 Encoded String.
     *
     * @throws ProtocolViolation if the bytes are not well formed or contain U+0000
     */
    public static String decode(byte[] bytes) {
        // A byte order mark is a character like any other and stays [MQTT-1.5.4-3].
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT) >= 0 || text.indexOf(0) >= 0) {
            checkWellFormed(bytes);
        }
        return text;
    }

    private static void checkWellFormed(byte[] bytes) {
        if (!isWellFormed(bytes)) {
            throw ProtocolViolation.malformed("MQTT-1.5.4-1", "ill-formed UTF-8"); // [MQTT-1.5.4-1]
        }
        for (byte b : bytes) {
            if (b == 0) {
                throw ProtocolViolation.malformed("MQTT-1.5.4-2", "U+0000 in a string"); // [MQTT-1.5.4-2]
            }
        }
    }

    /** Returns whether these bytes are well-formed UTF-8. U+0000 is allowed here, since payloads may have it. */
    public static boolean isWellFormed(byte[] bytes) {
        int i = 0;
        while (i < bytes.length) {
            int lead = bytes[i] & 0xFF;
            int length = lead < 0x80 ? 1 : sequenceLength(bytes, i, lead);
            if (length == ILL_FORMED) {
                return false;
            }
            for (int k = 2; k < length; k++) {
                if (i + k >= bytes.length || (bytes[i + k] & 0xC0) != 0x80) {
                    return false;
                }
            }
            i += length;
        }
        return true;
    }

    /**
     * Returns the length (2 to 4) of a multi-byte sequence from its lead byte, after validating its second byte
     * (Unicode, table 3-7).
     */
    private static int sequenceLength(byte[] bytes, int index, int lead) {
        if (lead < 0xC2 || lead > 0xF4 || index + 1 >= bytes.length) {
            return ILL_FORMED; // a continuation byte, an overlong form, above U+10FFFF, or truncated
        }
        int lowest = lead == 0xE0 ? 0xA0 : lead == 0xF0 ? 0x90 : 0x80; // lower values are overlong forms
        int highest =
                lead == 0xED ? 0x9F : lead == 0xF4 ? 0x8F : 0xBF; // higher values are surrogates or above U+10FFFF
        int second = bytes[index + 1] & 0xFF;
        if (second < lowest || second > highest) {
            return ILL_FORMED;
        }
        return lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : 4;
    }
}
