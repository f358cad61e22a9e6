package io.covey.payload;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;

/** Text in a character set. Invalid bytes are an error, and are never replaced. */
public record TextFormat(Charset charset) implements PayloadFormat {
    /** Returns the format of a character set, or throws a {@link PayloadException}. */
    public static TextFormat named(String name) {
        try {
            return new TextFormat(Charset.forName(name));
        } catch (IllegalArgumentException unknown) {
            throw new PayloadException("unknown character set '" + name + "'; expected a name such as GBK or UTF-16LE");
        }
    }

    @Override
    public String decode(byte[] payload, DecodeBudget budget) {
        budget.chargeBytes(4L * payload.length);
        try {
            String text = charset.newDecoder().decode(ByteBuffer.wrap(payload)).toString();
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (CharacterCodingException malformed) {
            throw new PayloadException("invalid " + charset.name() + " text");
        }
    }
}
