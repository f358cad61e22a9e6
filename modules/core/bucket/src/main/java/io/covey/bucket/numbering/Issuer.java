package io.covey.bucket.numbering;

import io.covey.bucket.tenant.SharedBacklog;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What has numbered a publish. The source of its deduplication id is the issuer's prefix and a name. A prefix that
 * extends another is declared first, and its parent's names never come from a client.
 */
public enum Issuer {
    CLIENT("c:"),
    MESSAGE_ID("i:"),
    LOCK("a:"),
    OUTBOX("o:"),
    RECEIPT("e:r"),
    EVENT("e:"),
    KAFKA("k:"),
    /** A Kafka record that a sink has written, possibly for a client event. */
    REPUBLISHED_KAFKA("r:k:"),
    /** A {@link #REPUBLISH} from a tenant's deferred queue. */
    DEFERRED("r:" + SharedBacklog.DEFERRED_PREFIX),
    REPUBLISH("r:"),
    /** A queue whose entries are copied to or from dead letters. */
    QUEUE("q:"),
    GROUP_UPDATE("g:"),
    GROUP_SIZE("p:"),
    DEFERRAL_FENCE("d#"),
    /** The result of parsing a source that starts with a {@link Derivation}. */
    NONE("");

    private static final Issuer[][] BY_INITIAL = IntStream.range(0, 128)
            .mapToObj(initial -> Stream.of(values())
                    .filter(each -> each.prefix.indexOf(initial) == 0)
                    .toArray(Issuer[]::new))
            .toArray(Issuer[][]::new);

    private final String prefix;

    Issuer(String prefix) {
        this.prefix = prefix;
    }

    public String source(String name) {
        return prefix + name;
    }

    public String source(int number) {
        return prefix + number;
    }

    /** Returns the source of one part of a group. The filter starts with {@code $}, which ends the number. */
    public String source(int part, String filter) {
        return prefix + part + filter;
    }

    /** Parses the issuer whose prefix is at this index of a source, without allocating. */
    public static Issuer at(String source, int index) {
        if (index < source.length() && source.charAt(index) < BY_INITIAL.length) {
            for (Issuer each : BY_INITIAL[source.charAt(index)]) {
                if (source.startsWith(each.prefix, index)) {
                    return each;
                }
            }
        }
        return NONE;
    }

    /** Parses the issuer of a source that may be derived with {@link Derivation#SINK}. */
    public static Issuer ignoringSink(String source) {
        return at(source, Derivation.SINK.skip(source, 0));
    }

    /** Returns the client that has published under a source with any derivations, or null for another issuer. */
    public static @Nullable String clientIdOf(String source) {
        String plain = Derivation.withoutFormerCount(source);
        int index = 0;
        for (Derivation derivation : Derivation.values()) {
            index = derivation.skip(plain, index);
        }
        return at(plain, index) == CLIENT ? plain.substring(index + CLIENT.prefix.length()) : null;
    }

    public boolean isEvent() {
        return this == EVENT || this == RECEIPT;
    }

    /** Returns whether the publishes are outbox entries, such as wills or events. */
    public boolean isOutbox() {
        return this == OUTBOX || isEvent();
    }

    public boolean isRepublished() {
        return this == REPUBLISH || this == DEFERRED || this == REPUBLISHED_KAFKA;
    }

    /** Returns whether the publishes are client events, or republished messages, which a rule may have made of one. */
    public boolean mayStemFromEvent() {
        return isEvent() || isRepublished();
    }
}
