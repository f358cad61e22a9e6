package io.covey.management.diagnosis;

import io.covey.config.Spelling;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Among Topic Filters that do not match a topic, identifies the one that was probably meant to match, and the mistake
 * in it.
 */
record FilterMismatch(Finding finding, String filter) {
    /** The maximum number of filters compared by edit distance, which is expensive and runs on an event loop. */
    private static final int COMPARED_MAX = 200;

    /** Longer filters are not compared by edit distance. */
    private static final int COMPARED_LENGTH_MAX = 200;

    /**
     * Finds the closest filter.
     *
     * @param filters at least one Topic Filter, without the {@code $share} prefix
     */
    static FilterMismatch of(List<String> filters, String topic) {
        FilterMismatch found = first(filters, Finding.FILTER_CASE, filter -> matchesIgnoringCase(filter, topic));
        found = found != null ? found : first(filters, Finding.FILTER_SLASH, filter -> matchesBare(filter, topic));
        found = found != null
                ? found
                : first(filters, Finding.FILTER_ONE_LEVEL, filter -> matchesWithMoreLevels(filter, topic));
        found = found != null ? found : first(filters, Finding.FILTER_DOLLAR, filter -> isOfDollar(filter, topic));
        if (found != null) {
            return found;
        }
        List<String> compared = filters.stream()
                .filter(filter -> filter.length() <= COMPARED_LENGTH_MAX)
                .limit(COMPARED_MAX)
                .toList();
        String nearest = compared.isEmpty() ? filters.get(0) : Spelling.nearest(topic, compared, Integer.MAX_VALUE);
        return new FilterMismatch(Finding.FILTER_OTHER, nearest);
    }

    private static @Nullable FilterMismatch first(List<String> filters, Finding finding, Predicate<String> differs) {
        for (String filter : filters) {
            if (differs.test(filter)) {
                return new FilterMismatch(finding, filter);
            }
        }
        return null;
    }

    private static boolean matchesIgnoringCase(String filter, String topic) {
        return TopicFilters.matches(lower(filter), lower(topic));
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    private static boolean matchesBare(String filter, String topic) {
        String bare = bare(topic);
        String bareFilter = bare(filter);
        return !bare.isEmpty() && !bareFilter.isEmpty() && TopicFilters.matches(bareFilter, bare);
    }

    private static String bare(String text) {
        int from = text.startsWith("/") ? 1 : 0;
        int to = text.endsWith("/") ? text.length() - 1 : text.length();
        return text.substring(from, Math.max(from, to));
    }

    private static boolean matchesWithMoreLevels(String filter, String topic) {
        return filter.endsWith("+")
                && levels(topic) > levels(filter)
                && TopicFilters.matches(filter.substring(0, filter.length() - 1) + "#", topic);
    }

    private static long levels(String text) {
        return text.chars().filter(character -> character == '/').count();
    }

    private static boolean isOfDollar(String filter, String topic) {
        return topic.startsWith("$") && TopicFilters.matches(filter, "x" + topic.substring(1));
    }
}
