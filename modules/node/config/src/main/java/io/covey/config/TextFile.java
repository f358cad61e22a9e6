package io.covey.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads text files in UTF-8 or UTF-16, with or without a byte-order mark, and with any line endings. */
public final class TextFile {
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final char ZERO_WIDTH_SPACE = '\u200B';

    /** The end-of-file marker (Ctrl-Z) that MS-DOS and some editors append. */
    private static final char SUBSTITUTE = '\u001A';

    private TextFile() {}

    /**
     * Returns the lines of a file, without line endings.
     *
     * @param bytesMax the maximum file size
     * @throws IOException if the file is unreadable or too large; {@link #reason} describes the cause
     */
    public static List<String> lines(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return lines(file, in, bytesMax);
        }
    }

    /** Returns the lines of an open file, without line endings. The caller closes the stream. */
    public static List<String> lines(Path file, InputStream in, int bytesMax) throws IOException {
        byte[] bytes = in.readNBytes(bytesMax + 1); // not Files.size, since devices such as /dev/stdin have no size
        if (bytes.length > bytesMax) {
            throw new FileSystemException(file.toString(), null, "it is larger than " + bytesMax + " bytes");
        }
        return decode(file, bytes).lines().map(TextFile::withoutMarks).toList();
    }

    private static String decode(Path file, byte[] bytes) throws IOException {
        Charset charset = charset(bytes);
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        CoderResult result = decoder.decode(in, out, true);
        String text = out.flip().toString();
        if (result.isError()) {
            long line = text.chars().filter(c -> c == '\n').count() + 1;
            throw new FileSystemException(
                    file.toString(),
                    null,
                    "line " + line + " is not valid " + charset + " (byte "
                            + String.format("0x%02X", bytes[in.position()]) + "); save the file as UTF-8");
        }
        return text;
    }

    /** Recognises UTF-16 by its byte-order mark, or by a zero in one of the first two bytes. */
    public static Charset charset(byte[] bytes) {
        int first = bytes.length < 2 ? -1 : bytes[0] & 0xFF;
        int second = bytes.length < 2 ? -1 : bytes[1] & 0xFF;
        if (first == 0xFF && second == 0xFE || first > 0 && second == 0) {
            return StandardCharsets.UTF_16LE;
        }
        return first == 0xFE && second == 0xFF || first == 0 && second > 0
                ? StandardCharsets.UTF_16BE
                : StandardCharsets.UTF_8;
    }

    /** Removes byte-order marks and end-of-file markers. In concatenated files they can occur on any line. */
    public static String withoutMarks(String line) {
        int begin = 0;
        int end = line.length();
        while (begin < end && line.charAt(begin) == BYTE_ORDER_MARK) {
            begin++;
        }
        while (end > begin && line.charAt(end - 1) == SUBSTITUTE) {
            end--;
        }
        return line.substring(begin, end);
    }

    /** Strips leading and trailing whitespace, including no-break and zero-width spaces. */
    public static String strip(String text) {
        int begin = 0;
        int end = text.length();
        while (begin < end && isBlank(text.charAt(begin))) {
            begin++;
        }
        while (end > begin && isBlank(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(begin, end);
    }

    static boolean isBlank(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == BYTE_ORDER_MARK || c == ZERO_WIDTH_SPACE;
    }

    /** Describes an I/O failure for an error message. */
    public static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "no such file";
        }
        if (e instanceof AccessDeniedException denied) {
            return "permission denied" + ownerOf(denied.getFile());
        }
        String reason = e instanceof FileSystemException fileError ? fileError.getReason() : e.getMessage();
        return "Is a directory".equals(reason)
                ? "it is a directory; Docker creates one if the source of a bind mount is missing"
                : String.valueOf(reason == null ? e.getMessage() : reason);
    }

    /**
     * Describes the owner and permissions of a file. Containers and services often run as a different user than the
     * file's author.
     */
    private static String ownerOf(@Nullable String file) {
        try {
            PosixFileAttributes attributes =
                    Files.readAttributes(Path.of(String.valueOf(file)), PosixFileAttributes.class);
            return "; it is owned by " + attributes.owner().getName() + ":"
                    + attributes.group().getName() + ", " + PosixFilePermissions.toString(attributes.permissions());
        } catch (IOException | UnsupportedOperationException unknown) {
            return "";
        }
    }
}
