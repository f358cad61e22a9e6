package io.covey.routing;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The topics of a subscription that the ACL has allowed at any time since the client subscribed (ADR 0047). A bucket
 * does not know the ACL, and uses this to queue nothing else. Filters have no tenant's prefix.
 *
 * @param grants sorted by filter, with each filter once
 * @param subject the {@code Credential.subject} with which any node can evaluate changed rules, or the empty string
 */
public record ReadScope(List<Grant> grants, String subject) {
    /** The scope of a subscription that was allowed all of its topics. */
    public static final ReadScope ALL = new ReadScope(List.of(new Grant("", List.of())), "");

    private static final int SCOPE_BYTES = 96;
    private static final int FILTER_BYTES = 64;

    /** Up to this many filters are compared one by one, and more are found by binary search. */
    private static final int SCANNED_MAX = 8;

    /** The topics of a filter, except those of the sorted {@code denied} filters. */
    public record Grant(String filter, List<String> denied) {
        public Grant {
            denied = denied.stream().sorted().distinct().toList();
        }

        private boolean allows(String topic) {
            return TopicFilters.matches(filter, topic)
                    && !anyCandidate(denied, Function.identity(), topic, each -> TopicFilters.matches(each, topic));
        }

        /** Joins two grants of one filter. A topic stays denied only if both deny it. */
        private Grant union(Grant other) {
            if (equals(other)) {
                return this;
            }
            List<String> both = denied.stream()
                    .flatMap(own -> other.denied.contains(own)
                            ? Stream.of(own)
                            : other.denied.stream().map(each -> TopicFilters.intersection(own, each)))
                    .filter(Objects::nonNull)
                    .toList();
            return new Grant(filter, both);
        }
    }

    /** Returns the scope of the topics that any of the grants allows. */
    public static ReadScope of(Collection<Grant> grants) {
        return new ReadScope(List.of(), "").plus(grants);
    }

    private ReadScope plus(Collection<Grant> added) {
        Map<String, Grant> byFilter = new TreeMap<>();
        grants.forEach(grant -> byFilter.put(grant.filter, grant));
        added.forEach(grant -> byFilter.merge(grant.filter, grant, Grant::union));
        return new ReadScope(List.copyOf(byFilter.values()), subject);
    }

    /** Returns whether some topics of the subscription are outside this scope. */
    public boolean isPartial() {
        return grants.size() != 1 || !grants.getFirst().filter.isEmpty();
    }

    /** Returns whether a topic that matches the subscription is within this scope. It may have a tenant's prefix. */
    public boolean allows(String topic) {
        if (!isPartial()) {
            return true;
        }
        String local = Namespace.local(topic);
        return anyCandidate(grants, Grant::filter, local, grant -> grant.allows(local));
    }

    /** Tests the items whose filter equals the topic, or shares all levels before its first wildcard with it. */
    private static <T> boolean anyCandidate(
            List<T> sorted, Function<T, String> filterOf, String topic, Predicate<T> test) {
        if (sorted.size() <= SCANNED_MAX) {
            return sorted.stream().anyMatch(test);
        }
        int exact = firstFrom(sorted, filterOf, topic);
        if (exact < sorted.size() && test.test(sorted.get(exact))) {
            return true;
        }
        String levels = topic + "/"; // "a/#" matches "a", too
        for (int end = 0; ; end = levels.indexOf('/', end) + 1) {
            for (String prefix : List.of(levels.substring(0, end) + "#", levels.substring(0, end) + "+")) {
                for (int i = firstFrom(sorted, filterOf, prefix);
                        i < sorted.size() && filterOf.apply(sorted.get(i)).startsWith(prefix);
                        i++) {
                    if (test.test(sorted.get(i))) {
                        return true;
                    }
                }
            }
            if (end == levels.length()) {
                return false;
            }
        }
    }

    private static <T> int firstFrom(List<T> sorted, Function<T, String> filterOf, String key) {
        int low = 0;
        for (int high = sorted.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (filterOf.apply(sorted.get(middle)).compareTo(key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Returns a scope with the topics of both, and the subject of the newer one. Null stands for a subscription that has
     * not been checked against the ACL, and adds nothing.
     */
    public static @Nullable ReadScope union(@Nullable ReadScope older, @Nullable ReadScope newer) {
        if (older == null || newer == null) {
            return older == null ? newer : older;
        }
        return older.isPartial() && newer.isPartial() ? newer.plus(older.grants) : ALL;
    }

    /** Returns this scope with a subject. One that cannot grow needs none. */
    public ReadScope withSubject(String client) {
        return isPartial() ? new ReadScope(grants, client) : this;
    }

    /** Returns the estimated heap size. Snapshots record the total, so the formula must not change. */
    public long bytes() {
        if (!isPartial()) {
            return 0;
        }
        long bytes = SCOPE_BYTES + 2L * subject.length();
        for (Grant grant : grants) {
            bytes += FILTER_BYTES + 2L * grant.filter.length();
            for (String denied : grant.denied) {
                bytes += FILTER_BYTES + 2L * denied.length();
            }
        }
        return bytes;
    }

    void write(ByteWriter out) {
        ListCodec.write(
                grants, (to, grant) -> ListCodec.write(grant.denied, ByteWriter::string, to.string(grant.filter)), out);
        out.string(subject);
    }

    static ReadScope read(ByteReader in) {
        return new ReadScope(
                ListCodec.read(in, from -> new Grant(from.string(), ListCodec.read(from, ByteReader::string))),
                in.string());
    }
}
