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
 * @param rule the fingerprint of the rule that numbers the generation's rows, or empty if it is not recorded
 */
public record Checkpoint(long offset, String topicId, long generation, String rule) {

    private static final Pattern METADATA =
            Pattern.compile("covey1 (\\d{1,18}) (\\S+) (\\p{XDigit}{16})(?: (?:(\\p{XDigit}{16})@)?(?:(\\S+) \\d+)?)?");

    /** Creates a checkpoint without a rule. */
    public Checkpoint(long offset, String topicId, long generation) {
        this(offset, topicId, generation, "");
    }

    /** Returns the checkpoint in the metadata of a committed offset, or null if no source has written it. */
    public static @Nullable Checkpoint parse(String metadata) {
        Matcher parts = METADATA.matcher(metadata);
        return parts.matches()
                ? new Checkpoint(
                        Long.parseLong(parts.group(1)),
                        parts.group(2),
                        HexFormat.fromHexDigitsToLong(parts.group(3)),
                        Objects.requireNonNullElse(parts.group(4), ""))
                : null;
    }

    /** Returns the id of the cluster that has committed this metadata, or the empty string if it has none. */
    public static String clusterOf(String metadata) {
        Matcher parts = METADATA.matcher(metadata);
        return parts.matches() ? Objects.requireNonNullElse(parts.group(5), "") : "";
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
        return new Checkpoint(other, topicId, generation, rule);
    }

    /**
     * Returns the checkpoint for a reader with this rule. Another rule can give a number to another row, which
     * receivers would drop as a duplicate, so it starts a new generation. Commit that before publishing any record.
     */
    public Checkpoint forRule(String current, LongSupplier random) {
        boolean continues = rule.isEmpty() || rule.equals(current);
        return new Checkpoint(offset, topicId, continues ? generation : random.getAsLong(), current);
    }

    /**
     * Returns the metadata to commit with the offset. The rule shares a word with the cluster's id.
     *
     * @param signature a space, the cluster's id, a space and the time; or the empty string
     */
    public String metadata(String signature) {
        String position =
                "covey1 " + offset + " " + topicId + " " + HexFormat.of().toHexDigits(generation);
        return rule.isEmpty() ? position + signature : position + " " + rule + "@" + signature.strip();
    }
}
