package io.covey.config;

import java.util.Collection;
import java.util.Locale;
import org.apache.commons.text.similarity.LevenshteinDistance;

/** Suggests a known name for a misspelled one. */
public final class Spelling {
    /** Only this many characters are compared, which bounds the cost for long input. */
    private static final int TYPED_MAX = 100;

    private Spelling() {}

    /**
     * Returns the known name with the smallest edit distance, or the empty string if that exceeds {@code changesMax}.
     */
    public static String nearest(String typed, Collection<String> known, int changesMax) {
        String lower = typed.substring(0, Math.min(TYPED_MAX, typed.length())).toLowerCase(Locale.ROOT);
        String nearest = "";
        int least = changesMax;
        for (String candidate : known) {
            int changes = LevenshteinDistance.getDefaultInstance().apply(lower, candidate.toLowerCase(Locale.ROOT));
            if (changes < least || changes == least && nearest.isEmpty()) {
                least = changes;
                nearest = candidate;
            }
        }
        return nearest;
    }
}
