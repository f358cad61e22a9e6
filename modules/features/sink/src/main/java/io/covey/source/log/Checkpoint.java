package io.covey.source.log;

import java.util.HexFormat;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a source commits for a partition: the next offset, and as its metadata the generation under which receivers
 * deduplicate the records. A consumer that takes over after a crash finds the generation and continues it. A tool that
 * resets the offset does not write such metadata, so the records get a new generation and are delivered again.
 *
 * @param topicId changes when the topic is recreated
 * @param generation a random number, which is committed before the first of its records is published
 */
public record Checkpoint(long offset, String topicId, long generation) {

    private static final Pattern METADATA =
            Pattern.compile("covey1 (\\d{1,18}) (\\S+) (\\p{XDigit}{16})(?: (\\S+) \\d+)?");

    /** Returns the checkpoint in the metadata of a committed offset, or null if no source has written it. */
    public static @Nullable Checkpoint parse(String metadata) {
        Matcher parts = METADATA.matcher(metadata);
        return parts.matches()
                ? new Checkpoint(
                        Long.parseLong(parts.group(1)), parts.group(2), HexFormat.fromHexDigitsToLong(parts.group(3)))
                : null;
    }

    /** Returns the id of the cluster that has committed this metadata, or the empty string if it has none. */
    public static String clusterOf(String metadata) {
        Matcher parts = METADATA.matcher(metadata);
        return parts.matches() ? Objects.requireNonNullElse(parts.group(4), "") : "";
    }

    /**
     * Returns where to continue after a committed offset. Commit the result before publishing any record.
     *
     * @param topicId the current id of the topic
     * @param random supplies a new generation
     */
    public static Checkpoint resume(long offset, String metadata, String topicId, LongSupplier random) {
        Checkpoint stored = parse(metadata);

        // Some tools keep the metadata when they move an offset.
        return stored != null && stored.offset == offset && stored.topicId.equals(topicId)
                ? stored
                : new Checkpoint(offset, topicId, random.getAsLong());
    }

    /** Returns the checkpoint of the same generation at another offset. */
    public Checkpoint at(long other) {
        return new Checkpoint(other, topicId, generation);
    }

    /** Returns the metadata to commit with the offset. */
    public String metadata() {
        return "covey1 " + offset + " " + topicId + " " + HexFormat.of().toHexDigits(generation);
    }
}
