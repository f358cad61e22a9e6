package io.covey.bucket.numbering;

import java.util.List;

/**
 * A further fact about a publish, which is recorded under a source derived from that of its {@link Issuer}. A client id
 * may end with any text, so never build or look up a suffix on the source of a {@link Issuer#CLIENT}.
 */
public enum Derivation {
    /** The publish has reached the sinks. It may also arrive in the same bucket for subscribers. */
    SINK("s", ""),
    CHOSEN_DIRECT("d=", ""),
    CHOSEN_DEFERRED("d>", ""),
    REJECTED_FOR_DEFERRAL("d-", ""),
    QUEUED_AS_DEFERRED("d+", ""),
    /** The first attempt of a QoS 2 publish was invalid, so its retries are dead letters too. */
    CHOSEN_INVALID("v=", ""),
    /** The ACL denied the first attempt of a QoS 2 publish, so its retries are dead letters of its user too. */
    CHOSEN_DENIED("v~", ""),
    /** The publish is a dead letter, because it is invalid or denied. */
    STORED_AS_INVALID("v+", ""),
    /** The bucket has rejected the publish or transfer, and must reject its retries. */
    REJECTION("", "!"),
    /** An outcome says that the publish was dropped. The same bucket may also have queued it. */
    LOSS("", "?"),
    DEAD_LETTER("", "/dead-letters");

    /** What a bucket records about a publish that may be deferred. */
    public static final List<Derivation> DEFERRALS =
            List.of(CHOSEN_DIRECT, CHOSEN_DEFERRED, REJECTED_FOR_DEFERRAL, QUEUED_AS_DEFERRED);

    /** What buckets record about an invalid or denied publish. */
    public static final List<Derivation> INVALID = List.of(CHOSEN_INVALID, CHOSEN_DENIED, STORED_AS_INVALID);

    private static final String FORMER_COUNT = "m";

    private final String prefix;
    private final String suffix;

    Derivation(String prefix, String suffix) {
        this.prefix = prefix;
        this.suffix = suffix;
    }

    public String of(String source) {
        return prefix + source + suffix;
    }

    /** Returns whether a source has this affix. For a suffix, that may also be the end of a client id. */
    public boolean matches(String source) {
        return source.startsWith(prefix) && source.endsWith(suffix);
    }

    /** Returns the index after this prefix if the source has it at the given index, and otherwise that index. */
    public int skip(String source, int index) {
        return source.startsWith(prefix, index) ? index + prefix.length() : index;
    }

    /** Returns the index after the prefix of {@link #SINK} or one of {@link #INVALID}, or 0 if the source has none. */
    public static int skipQueuePrefix(String source) {
        int index = SINK.skip(source, 0);
        for (int i = 0; index == 0 && i < INVALID.size(); i++) {
            index = INVALID.get(i).skip(source, 0);
        }
        return index;
    }

    /** Returns a shard's key for one group. It is neither stored nor sent. No filter contains U+0000 [MQTT-4.7.3-2]. */
    public static String forGroup(String source, String filter) {
        return source + '\0' + filter;
    }

    /** Returns the source of a record from before a change of the partition count. */
    public static String withFormerCount(int count, String source) {
        return FORMER_COUNT + count + ":" + source;
    }

    /** Returns the former partition count in a source, or 0 if it has none. */
    public static int formerCount(String source) {
        boolean former = source.startsWith(FORMER_COUNT) && source.length() > 1 && Character.isDigit(source.charAt(1));
        return former ? Integer.parseInt(source, FORMER_COUNT.length(), source.indexOf(':'), 10) : 0;
    }

    public static String withoutFormerCount(String source) {
        return formerCount(source) == 0 ? source : source.substring(source.indexOf(':') + 1);
    }
}
