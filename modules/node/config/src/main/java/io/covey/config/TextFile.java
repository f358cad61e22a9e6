package io.covey.config;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/** Reads text files in UTF-8, with or without a byte-order mark, and with any line endings. */
public final class TextFile {
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final char ZERO_WIDTH_SPACE = '\u200B';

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
        List<String> lines = reader(new ByteArrayInputStream(bytes), StandardCharsets.UTF_8)
                .lines()
                .map(TextFile::withoutMarks)
                .toList();
        for (int i = 0; i < lines.size(); i++) {
            if (!isDecoded(lines.get(i))) {
                throw new FileSystemException(
                        file.toString(), null, "line " + (i + 1) + " is not UTF-8 text; save the file as UTF-8");
            }
        }
        return lines;
    }

    /**
     * Decodes a stream. Check each line with {@link #isDecoded}: invalid bytes become NUL, because the decoder's
     * exception would not identify the line.
     */
    public static BufferedReader reader(InputStream in, Charset charset) {
        return new BufferedReader(new InputStreamReader(
                in,
                charset.newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE)
                        .replaceWith("\0")));
    }

    /** Returns whether a line from {@link #reader} had only valid bytes, and no NUL, which no text file contains. */
    public static boolean isDecoded(String line) {
        return line.indexOf('\0') < 0;
    }

    /** Removes byte-order marks and end-of-file markers. In concatenated files they can occur on any line. */
    public static String withoutMarks(String line) {
        return StringUtils.stripEnd(StringUtils.stripStart(line, "\uFEFF"), "\u001A");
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
